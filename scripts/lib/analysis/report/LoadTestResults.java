package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import scripts.lib.core.events.Event;

/**
 * Describes the throughput and latency of a run's load tests. The figures come from the {@code perf-summary} events
 * rather than the latency histograms, so they match the summary that {@code perf} printed.
 */
final class LoadTestResults {
    /** One event file can hold many load tests, which would push the rest of the header off the screen. */
    private static final int MAX_LISTED_TESTS = 3;

    private static final List<String> REQUIRED_FIELDS =
            List.of("records", "recordsPerSec", "mbPerSec", "avgMs", "p99Ms", "failed");

    private final List<Event> summaries = new ArrayList<>();
    private final ReportTranslator translator;

    LoadTestResults(RunModel run, ReportTranslator translator) {
        this.translator = translator;

        for (Map<String, Object> fields : run.loadSummaries) {
            if (!hasRequiredFields(new Event(fields))) {
                continue;
            }

            if (Boolean.TRUE.equals(fields.get("steady")) && !summaries.isEmpty()) {
                // This summary follows that of the whole test, whose failed sends still count.
                Map<String, Object> steady = new HashMap<>(fields);
                steady.put("failed", summaries.removeLast().value("failed"));
                summaries.add(new Event(steady));
            } else {
                summaries.add(new Event(fields));
            }
        }
    }

    /** Returns one line for each load test, in the order of their events. */
    List<StatusLine> statusLines() {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < Math.min(summaries.size(), MAX_LISTED_TESTS); i++) {
            String name = summaries.size() == 1
                    ? translator.translate("web.load.title")
                    : translator.translate("load-test.title", i + 1);
            lines.add(name + ": " + describe(summaries.get(i)));
        }

        if (summaries.size() > MAX_LISTED_TESTS) {
            lines.add(translator.translate("load-test.limit", MAX_LISTED_TESTS));
        }
        return lines.stream().map(line -> new StatusLine(Severity.NONE, line)).toList();
    }

    private static boolean hasRequiredFields(Event summary) {
        return REQUIRED_FIELDS.stream().allMatch(field -> summary.value(field) instanceof Number);
    }

    private String describe(Event summary) {
        if (summary.number("records") == 0) {
            return translator.translate("load-test.no-acks");
        }

        String figures = translator.translate(
                "load-test.result",
                translator.decimal(summary.number("recordsPerSec"), 0),
                translator.decimal(summary.number("mbPerSec"), 2),
                translator.decimal(summary.number("avgMs"), 2),
                translator.decimal(summary.number("p99Ms"), 0));

        if (Boolean.TRUE.equals(summary.value("steady"))) {
            figures += translator.translate("web.load.steady");
        }

        long failed = Math.round(summary.number("failed"));
        if (failed > 0) {
            figures += "; " + translator.translate("load-test.failed", failed);
        }

        long outstanding = summary.value("outstanding") instanceof Number count ? count.longValue() : 0;
        if (outstanding > 0) {
            figures += "; " + translator.translate("load-test.unanswered", outstanding);
        }
        return figures;
    }
}
