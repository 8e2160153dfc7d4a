package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import scripts.lib.checks.verdict.Check;
import scripts.lib.checks.verdict.CheckResult;
import scripts.lib.checks.verdict.Count;
import scripts.lib.checks.verdict.RunResult;
import scripts.lib.core.events.Event;
import scripts.lib.core.parsed.RunEvent;

/** Collects what a run's verdict depends on besides its checks: the objectives, and the unchecked records. */
final class PipelineResults {
    private static final int MAX_OBJECTIVES = 20;
    private static final int MAX_WRITERS = 10_000;
    private static final String LEDGER_WRITER = "resilient-producer";

    /** The producer is empty unless a verdict would name it. */
    private record Writer(String topic, String producer) {}

    private final Set<StatusLine> objectives = new LinkedHashSet<>();
    private final Map<Writer, Long> acknowledged = new HashMap<>();
    private final Set<Writer> checked = new HashSet<>();
    private final Map<Long, Long> loadRecordsByTime = new HashMap<>();

    /** When outages last compared the faults with their SLOs. */
    Optional<Long> gatedAt = Optional.empty();

    void addObjective(RunEvent.Objective objective) {
        if (objective.source().equals("outages")) {
            gatedAt = Optional.of(Math.max(gatedAt.orElse(0L), objective.at()));
        }

        Severity severity = objective
                .isMet()
                .map(isMet -> isMet ? Severity.PASS : Severity.FAIL)
                .orElse(Severity.INCOMPLETE);
        if (objectives.stream().filter(line -> line.severity() == severity).count() < MAX_OBJECTIVES) {
            objectives.add(new StatusLine(severity, objective.text()));
        }
    }

    boolean hasObjectives() {
        return !objectives.isEmpty();
    }

    void addAcknowledgement(RunEvent.Ack ack) {
        RunEvent.Send send = ack.send();
        Writer writer =
                new Writer(send.partition().topic(), send.source().equals(LEDGER_WRITER) ? send.producer() : "");
        if (acknowledged.size() < MAX_WRITERS || acknowledged.containsKey(writer)) {
            acknowledged.merge(writer, ack.records(), Long::sum);
        }
    }

    void addLoadSummary(RunEvent.LoadSummary summary) {
        if (!summary.isSteady()) {
            loadRecordsByTime.put(summary.at(), summary.records());
        }
    }

    /** A verdict names its producers as RUN/PRODUCER. One that names none covers its whole topic. */
    void addDeliveryVerdict(Event event) {
        String topic = event.text("topic", "");
        checked.add(new Writer(topic, ""));
        if (event.list("producers").isEmpty()) {
            checked.add(new Writer(topic, null));
        }
        event.list("producers")
                .forEach(name -> checked.add(new Writer(topic, name.toString().replaceFirst(".*/", ""))));
    }

    /**
     * Returns the worst first.
     *
     * @param doubts the reasons why the events may hide a result
     */
    List<StatusLine> lines(List<String> doubts) {
        List<StatusLine> lines = new ArrayList<>(objectives);
        doubts.forEach(text -> lines.add(new StatusLine(Severity.INCOMPLETE, text)));
        lines.sort(Comparator.comparing(StatusLine::severity));
        return lines;
    }

    Optional<String> describeUnchecked(List<String> writtenTopics, RunResult result, ReportTranslator translator) {
        long records = result.checks().isEmpty() ? 0 : countUnchecked(result);
        if (records > 0) {
            return Optional.of(translator.translate("check.not-all-checked", records));
        }

        List<CheckResult> deliveries = result.of(Check.DELIVERY, Check.LOAD);
        List<String> topics = new ArrayList<>(writtenTopics);
        deliveries.forEach(verdict -> topics.removeIf(
                topic -> List.of(topic, "").contains(verdict.subject().topic())));
        return deliveries.isEmpty() || topics.isEmpty()
                ? Optional.empty()
                : Optional.of(translator.translate("check.topics-unchecked", translator.list(topics)));
    }

    /** If no producer was checked at all, the checks' own results already say so. */
    private long countUnchecked(RunResult result) {
        long ofProducers = acknowledged.entrySet().stream()
                .filter(entry -> !checked.isEmpty()
                        && !checked.contains(entry.getKey())
                        && !checked.contains(new Writer(entry.getKey().topic, null)))
                .mapToLong(Map.Entry::getValue)
                .sum();
        long loaded =
                loadRecordsByTime.values().stream().mapToLong(Long::longValue).sum();
        return ofProducers + Math.max(0, loaded - CheckResult.sum(result.of(Check.LOAD), Count.ACKNOWLEDGED));
    }
}
