package scripts.lib.analysis.report;

import java.util.Comparator;
import java.util.List;

/**
 * Something that was done to the cluster or to the consumers, and how long that kept clients waiting: what the page and
 * the terminal draw a bar of.
 *
 * @param number of the fault, as outages has it; those of consumers follow. 0: a wait that no fault explains
 * @param state how the cluster, or the group, was then, such as "when 1 of 3 nodes was down"
 * @param at in seconds of the run
 * @param remark what to say if nobody had to wait
 */
public record Incident(int number, String what, String state, double at, Wait longest, String remark) {
    /** The kinds of phases, in their order. */
    static final List<String> KINDS = List.of("before", "quorum", "elect", "lead", "ack", "owner", "open");

    private static final int MOST_SHOWN = 5;

    /** A part of a wait. @param kind as the page's style has it */
    public record Phase(String kind, double seconds, String words) {}

    /** The longest wait of a partition, divided into its phases in their order. @param from in seconds of the run */
    record Wait(double from, List<Phase> phases) {
        double seconds() {
            return phases.stream().mapToDouble(Phase::seconds).sum();
        }
    }

    static String nameOf(String kind, ReportTranslator words) {
        return switch (kind) {
            case "before" -> words.say("before the fault");
            case "quorum" -> words.say("no quorum");
            case "elect" -> words.say("election");
            case "lead" -> words.say("new leaders");
            case "ack" -> words.say("first acknowledgement");
            case "owner" -> words.say("records wait for a consumer");
            default -> words.say("not over");
        };
    }

    /** Returns those that kept clients waiting for longest, in their order. */
    public static List<Incident> worst(List<Incident> all) {
        List<Incident> worst = all.stream()
                .sorted(Comparator.comparingDouble(Incident::seconds).reversed())
                .limit(MOST_SHOWN)
                .toList();
        return all.stream().filter(worst::contains).toList();
    }

    public boolean isFault() {
        return number > 0;
    }

    public List<Phase> phases() {
        return longest.phases;
    }

    public double seconds() {
        return longest.seconds();
    }

    public boolean isOver() {
        return !has("open");
    }

    /** Returns whether records waited for a consumer, and not for an acknowledgement. */
    public boolean isOfConsumers() {
        return has("owner");
    }

    public boolean has(String kind) {
        return longest.phases.stream().anyMatch(phase -> phase.kind.equals(kind));
    }
}
