package scripts.lib.analysis.report;

import static scripts.lib.analysis.report.Verdicts.Check.*;

import java.util.*;
import java.util.stream.Stream;
import scripts.lib.checks.delivery.ConsumerAnomaly;
import scripts.lib.checks.processing.ProcessingAnomaly;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.clients.group.ProcessingMode;
import scripts.lib.core.events.Event;

/** What checks of consumer groups found, in sentences: a witness knows what was delivered, not what was processed. */
final class ConsumerResults {
    /** What follows for a group from the loss of what it had processed. */
    private static final List<String> AFTER_A_LOSS = List.of("backwards", "phantoms", "out of order", "lost since");

    /** The verdicts of each check of groups. */
    private final Verdicts verdicts;

    private final ReportTranslator words;

    ConsumerResults(Verdicts verdicts, ReportTranslator words) {
        this.verdicts = verdicts;
        this.words = words;
    }

    // ---- What failed ----

    /** @param isLossFound what follows from the loss of a record is not said beside it */
    List<String> failures(boolean isLossFound) {
        if (verdicts.with("fail", PROCESSING, CONSUMERS).isEmpty()) {
            return List.of();
        }
        List<String> failures = Stream.of(PROCESSING, CONSUMERS)
                .map(check -> findings(verdicts.with("fail", check), isLossFound))
                .filter(findings -> !findings.isEmpty())
                .map(findings -> words.say("The consumers {0}.", words.list(findings)))
                .distinct()
                .toList();
        return failures.isEmpty() && !isLossFound ? List.of(words.say("The consumers failed their check.")) : failures;
    }

    private List<String> findings(List<Event> failed, boolean isLossFound) {
        Map<String, Long> counts = new LinkedHashMap<>();
        for (Event group : failed) {
            failing(group)
                    .filter(kind -> group.whole(kind.field(), 0) > 0)
                    .filter(kind -> !isLossFound || !AFTER_A_LOSS.contains(kind.words()))
                    .forEach(kind -> counts.merge(kind.words(), group.whole(kind.field()), Long::sum));
        }
        return counts.entrySet().stream()
                .map(finding -> inWords(finding.getKey(), finding.getValue()))
                .toList();
    }

    /** Returns what fails the check of a group: what its mode promises not to happen, or what a witness may not see. */
    private static Stream<? extends Findings.Kind> failing(Event group) {
        if (!group.has("processed")) {
            return Stream.of(ConsumerAnomaly.values()).filter(anomaly -> anomaly.fails);
        }
        Stream<ProcessingMode> modes = Stream.of(ProcessingMode.values());
        Optional<ProcessingMode> mode = modes.filter(known -> known.toString().equals(group.value("mode")))
                .findFirst();
        return Stream.of(ProcessingAnomaly.values())
                .filter(anomaly -> mode.map(anomaly::fails).orElse(true));
    }

    /** @param finding as the checks name it */
    private String inWords(String finding, long count) {
        return switch (finding) {
            case "skipped" -> words.say("skipped {0} {0|record|records}", count);
            case "processed twice" -> words.say("processed {0} {0|record|records} twice", count);
            case "out of order" -> words.say("processed {0} {0|record|records} out of order", count);
            case "committed early" -> words.say("committed {0} {0|record|records} before processing", count);
            case "backwards" -> words.say("committed backwards {0} {0|time|times}", count);
            case "phantoms" -> words.say("processed {0} {0|record that is|records that are} not in the log", count);
            case "without output" -> words.say("left {0} {0|record|records} without output", count);
            case "output twice" -> words.say("wrote the output of {0} {0|record|records} twice", count);
            case "aborted outputs" -> words.say("left {0} aborted {0|output|outputs}", count);
            case "ahead of the log" -> words.say("committed {0} {0|offset|offsets} beyond the log", count);
            default -> words.say("have {0} {1}", count, finding);
        };
    }

    // ---- What is not proved ----

    List<String> doubts() {
        List<Event> open = verdicts.with("incomplete", PROCESSING, CONSUMERS);
        if (open.isEmpty()) {
            return List.of();
        }
        List<String> doubts = new ArrayList<>(List.of(words.say("Not all that the consumers did could be judged.")));
        doubts.addAll(ReportTranslator.reasons(open.stream().flatMap(group -> group.list("incomplete").stream())));
        return doubts;
    }

    // ---- What is as it should be ----

    List<String> remarks() {
        if (verdicts.with("pass", PROCESSING, CONSUMERS).size()
                < verdicts.of(PROCESSING, CONSUMERS).size()) {
            return List.of();
        }
        List<String> remarks = new ArrayList<>();
        if (!verdicts.of(PROCESSING).isEmpty()) {
            remarks.add(ofProcessed(verdicts.of(PROCESSING)));
        }
        if (!verdicts.of(CONSUMERS).isEmpty()) {
            remarks.add(ofWitnessed(verdicts.of(CONSUMERS)));
        }
        return remarks;
    }

    private String ofProcessed(List<Event> groups) {
        List<String> modes = groups.stream()
                .filter(group -> Verdicts.count(List.of(group), "skipped", "processedTwice") > 0)
                .map(group -> group.text("mode", ""))
                .distinct()
                .toList();
        if (modes.isEmpty()) {
            return words.say("The consumers skipped none, and processed none twice.");
        }
        return words.say(
                "The consumers skipped {0}, and processed {1} twice, as {2} {3|permits|permit}.",
                orNone(Verdicts.count(groups, "skipped")),
                orNone(Verdicts.count(groups, "processedTwice")),
                words.list(modes),
                modes.size());
    }

    private String ofWitnessed(List<Event> groups) {
        long twice = Verdicts.count(groups, ConsumerAnomaly.TWICE.field());
        String delivered = twice == 0
                ? words.say("No record was delivered to the consumers twice")
                : words.say("{0} {0|record was|records were} delivered to the consumers more than once", twice);
        return delivered + words.say(", and they committed none that was not delivered.");
    }

    private String orNone(long count) {
        return count == 0 ? words.say("none") : words.number(count);
    }
}
