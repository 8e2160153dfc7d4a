package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import scripts.lib.checks.verdict.Check;
import scripts.lib.checks.verdict.CheckResult;
import scripts.lib.checks.verdict.Count;
import scripts.lib.checks.verdict.RunResult;
import scripts.lib.core.events.Event;

/**
 * Collects what a run's verdict depends on besides its checks: the objectives, unchecked records and mixed clusters.
 */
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
    private final Set<String> clusterIds = new HashSet<>();

    /** Two are enough to show that the events don't belong together. */
    void addCluster(String id) {
        if (clusterIds.size() < 2) {
            clusterIds.add(id);
        }
    }

    void addObjective(Event event) {
        Severity known = event.denies("met") ? Severity.FAIL : Severity.PASS;
        Severity severity = event.has("met") ? known : Severity.INCOMPLETE;
        if (objectives.stream().filter(line -> line.severity() == severity).count() < MAX_OBJECTIVES) {
            objectives.add(new StatusLine(severity, event.text("text")));
        }
    }

    void addAcknowledgement(Event event) {
        boolean isNamed = event.text("source", "").equals(LEDGER_WRITER);
        Writer writer = new Writer(event.text("topic"), isNamed ? event.text("producer", "") : "");
        if (acknowledged.size() < MAX_WRITERS || acknowledged.containsKey(writer)) {
            acknowledged.merge(writer, event.whole("records", 1), Long::sum);
        }
    }

    void addLoadSummary(Event event) {
        if (!Boolean.TRUE.equals(event.value("steady"))) {
            loadRecordsByTime.put(event.time(), event.whole("records", 0));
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

    /** Returns the worst first. The lab checks all of its records, so only a user's pipeline can have others. */
    List<StatusLine> lines(RunResult result, boolean isLab, ReportTranslator translator) {
        List<StatusLine> lines = new ArrayList<>(objectives);
        long unchecked = isLab || result.checks().isEmpty() ? 0 : countUnchecked(result);
        if (unchecked > 0) {
            lines.add(new StatusLine(Severity.INCOMPLETE, translator.translate("check.not-all-checked", unchecked)));
        }
        if (!isLab && clusterIds.size() > 1) {
            lines.add(0, new StatusLine(Severity.INCOMPLETE, translator.translate("check.several-clusters")));
        }
        lines.sort(Comparator.comparing(StatusLine::severity));
        return lines;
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
