package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import scripts.lib.analysis.outage.Gap;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.report.Incident.Phase;
import scripts.lib.analysis.report.Incident.Wait;
import scripts.lib.core.events.Event;

/** Answers what each fault of a run cost, whether it was done to a node, a link or a consumer. */
final class Incidents {
    /** Faults of the same kind that are at most so far apart are one. */
    private static final double TOGETHER_SECONDS = 1;
    /** What no fault explains is worth a word from here on: a busy machine has shorter waits. */
    private static final double UNEXPLAINED_SECONDS = 5;

    private final RunModel run;
    private final ReportTranslator words;
    /** In seconds of the run. */
    private final Optional<Double> lastAck;

    private final List<Incident> all = new ArrayList<>();

    private Incidents(RunModel run, ReportTranslator words) {
        this.run = run;
        this.words = words;
        lastAck = run.acks.last().map(run::seconds);
    }

    /** Returns them in the order of time. */
    static List<Incident> of(RunModel run, ReportTranslator words) {
        Incidents incidents = new Incidents(run, words);
        run.costs.outages().forEach(incidents::addOutage);
        run.costs.unexplained().ifPresent(incidents::addUnexplained);
        incidents.addMembers();
        incidents.all.sort(Comparator.comparingDouble(Incident::at));
        return incidents.all;
    }

    // ---- Faults of nodes and links ----

    private void addOutage(Outage outage) {
        String mode = FaultCosts.modeOf(outage.fault());
        double at = run.seconds(Event.micros(outage.fault().applied()));
        Gap worst = outage.worst();
        Wait longest = worst == null
                ? openSince(at, outage)
                : new Wait(run.seconds(Event.micros(worst.from())), phasesOf(outage, worst, mode));
        String what = FaultCosts.nameOf(outage.fault(), words);
        String state = new FaultSummary(run, words).stateAfter(outage.fault());
        all.add(new Incident(outage.number(), what, state, at, longest, remarkOn(outage, at)));
    }

    /** Returns the wait that began with a fault, of a producer that has not ended; without phases, if there is none. */
    private Wait openSince(double fault, Outage outage) {
        double silence = run.producers.silence(run.to) / 1e6;
        String open = outage.hasRemark(Outage.Note.NO_QUORUM)
                ? words.say("without a quorum, and not over")
                : words.say("and no write is acknowledged yet");
        return lastAck.filter(last -> silence > 1 && Math.abs(last - fault) < TOGETHER_SECONDS)
                .map(last -> new Wait(last, List.of(new Phase("open", silence, open))))
                .orElse(new Wait(fault, List.of()));
    }

    private List<Phase> phasesOf(Outage outage, Gap gap, String mode) {
        List<Phase> phases = new ArrayList<>();
        gap.phases().ms().forEach((phase, ms) -> {
            if (ms > 0) {
                phases.add(new Phase(phase.toString(), ms / 1000, wordsFor(phase, outage, mode)));
            }
        });
        return phases.isEmpty() && gap.ms() > 0 ? List.of(new Phase("lead", gap.ms() / 1000, "")) : phases;
    }

    private String wordsFor(Gap.Phase phase, Outage outage, String mode) {
        return switch (phase) {
            case BEFORE -> words.say("before the fault");
            case QUORUM ->
                mode.startsWith("cut")
                        ? words.say("without a quorum, until the links were healed")
                        : words.say("without a quorum, until a node was back");
            case ELECT -> words.say("to elect a controller");
            case LEAD -> untilLed(outage.moments(), mode);
            case ACK ->
                outage.isWorstALaterWait()
                        ? words.say("once more, after writes had gone on again")
                        : words.say("until the first acknowledgement");
            default ->
                outage.hasRemark(Outage.Note.NO_QUORUM)
                        ? words.say("without a quorum, and not over")
                        : words.say("and not over");
        };
    }

    /** Unless the old leader said goodbye, or is back, others lead only when the controller takes it for dead. */
    private String untilLed(Outage.Moments moments, String mode) {
        boolean isBack = moments.restored() != null
                && moments.firstAck() != null
                && moments.restored().isBefore(moments.firstAck());
        if (isBack) {
            return mode.equals("cut")
                    ? words.say("until the links were healed")
                    : words.say("until partitions had leaders again");
        }
        return switch (mode) {
            case "cut" -> words.say("until the replicas behind the cut had left the ISRs");
            case "kill", RunModel.POWER_CUT -> words.say("until the dead broker was fenced");
            case "pause", "disconnect", "cut off" -> words.say("until the silent broker was fenced");
            default -> words.say("until partitions had other leaders");
        };
    }

    private String remarkOn(Outage outage, double at) {
        if (lastAck.isEmpty()) {
            return words.say("no producer was there to notice");
        }
        if (lastAck.get() < at) {
            return words.say("no write was acknowledged after it");
        }
        return outage.hasRemark("note.only-back")
                ? words.say("no write had to wait before it was back")
                : words.say("no write had to wait");
    }

    /** Adds a wait that is longer than that of any fault: it is the one that the verdict names. */
    private void addUnexplained(Gap wait) {
        double seconds = wait.ms() / 1000;
        if (seconds < UNEXPLAINED_SECONDS || all.stream().anyMatch(fault -> fault.seconds() >= seconds)) {
            return;
        }
        double from = run.seconds(Event.micros(wait.from()));
        Phase only = wait.ended()
                ? new Phase("ack", seconds, words.say("until the first acknowledgement"))
                : new Phase("open", seconds, words.say("and not over"));
        String state = words.say("for no known reason");
        all.add(new Incident(0, wait.name() + ", " + state, state, from, new Wait(from, List.of(only)), ""));
    }

    // ---- Members of consumer groups ----

    /** Adds what was done to members, with the longest time that records then waited to be processed. */
    private void addMembers() {
        List<List<ConsumerGroups.Fault>> together = together(run.consumers.faults());
        int number = run.costs.outages().size();
        for (int i = 0; i < together.size(); i++) {
            ConsumerGroups.Fault first = together.get(i).get(0);
            long next = i + 1 < together.size() ? together.get(i + 1).get(0).time() : Long.MAX_VALUE;
            String names = words.list(
                    together.get(i).stream().map(ConsumerGroups.Fault::member).toList());
            String mode = first.state().equals("killed") ? "kill" : "pause";
            String what = mode.equals("kill") ? words.say("kill {0}", names) : words.say("pause {0}", names);
            Optional<LongestGaps.Gap> stall = stall(first.time(), next);
            Wait longest = stall.map(gap -> new Wait(run.seconds(gap.from()), phasesOf(gap, first.time(), next)))
                    .orElse(new Wait(run.seconds(first.time()), List.of()));
            int broken = together.get(i).size()
                    + stall.map(gap -> countFaults(gap.from(), first)).orElse(0);
            String state = FaultSummary.stateOfMembers(broken, mode, words);
            String remark = first.time() > run.consumers.processedUntil()
                    ? words.say("not every partition had records processed after it")
                    : words.say("no record waited for a second");
            all.add(new Incident(++number, what, state, run.seconds(first.time()), longest, remark));
        }
    }

    /** Returns the longest stall that is nearer to a fault than to the next one. */
    private Optional<LongestGaps.Gap> stall(long at, long next) {
        return run.consumers
                .stalls()
                .filter(stall -> stall.to() > at && stall.from() - at < next - stall.from())
                .max(Comparator.comparingLong(stall -> stall.to() - Math.max(stall.from(), at)));
    }

    /** Returns to how many members the same was done before a fault, since a stall began. */
    private int countFaults(long from, ConsumerGroups.Fault last) {
        return (int) run.consumers.faults().stream()
                .filter(fault -> fault.state().equals(last.state()) && fault.time() < last.time())
                .filter(fault -> fault.time() >= from - TOGETHER_SECONDS * 1e6)
                .count();
    }

    /** Joins what was done at once. */
    private static List<List<ConsumerGroups.Fault>> together(List<ConsumerGroups.Fault> faults) {
        List<List<ConsumerGroups.Fault>> all = new ArrayList<>();
        for (ConsumerGroups.Fault fault : faults) {
            ConsumerGroups.Fault first =
                    all.isEmpty() ? null : all.get(all.size() - 1).get(0);
            boolean isTogether = first != null
                    && fault.state().equals(first.state())
                    && fault.time() - first.time() <= TOGETHER_SECONDS * 1e6;
            if (!isTogether) {
                all.add(new ArrayList<>());
            }
            all.get(all.size() - 1).add(fault);
        }
        return all;
    }

    /**
     * Divides a stall, which may have begun before the fault: of a member that dies, one hears later. What goes on for
     * long after the next fault is the cost of that one.
     */
    private List<Phase> phasesOf(LongestGaps.Gap stall, long fault, long next) {
        double before = Math.max(0, fault - stall.from()) / 1e6;
        boolean goesOn = (stall.to() - next) / 1e6 > TOGETHER_SECONDS;
        Phase owner = goesOn
                ? new Phase("owner", (next - stall.from()) / 1e6 - before, words.say("until the next fault"))
                : new Phase("owner", stall.length() / 1e6 - before, words.say("until its records were processed"));
        return before == 0
                ? List.of(owner)
                : List.of(new Phase("before", before, words.say("before the fault")), owner);
    }
}
