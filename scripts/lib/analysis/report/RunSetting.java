package scripts.lib.analysis.report;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import scripts.lib.checks.verdict.Check;
import scripts.lib.checks.verdict.CheckResult;
import scripts.lib.checks.verdict.Count;
import scripts.lib.core.events.Event;

/**
 * One setting of a run, formatted for display.
 *
 * @param name identifies the setting when runs are compared
 * @param value follows the name in a comparison
 * @param description combines the name and value, such as "acks=all"; empty if only comparisons show the setting
 */
record RunSetting(String name, String value, String description) {
    private static final String FAILOVER_TIMEOUTS =
            "(controller:)?(broker\\.session|controller\\.quorum\\.fetch)\\.timeout\\.ms";

    /**
     * Returns the known settings of a run. Runs from earlier releases lack some of them in their {@code experiment}
     * event, so the other events and the verdict file serve as a fallback.
     */
    static List<RunSetting> of(RunModel run, Optional<VerdictFile> verdictFile, ReportTranslator translator) {
        Event setup = new Event(run.setup);
        String nodes = describeNodes(run, setup, translator);
        String scenario =
                setup.text("scenario", verdictFile.map(VerdictFile::scenario).orElse(""));
        String kafkaVersion = setup.text("kafka", "");
        String timeouts = setup.text("timeouts", String.join(", ", run.timeouts));
        boolean hasOwnTimeouts = timeouts.equals("default")
                && run.brokerSettings.keySet().stream().anyMatch(name -> name.matches(FAILOVER_TIMEOUTS));
        String acks = run.producerAcks(verdictFile);
        String minIsr = setup.text("minInSync", "");

        return Stream.of(
                        new RunSetting(
                                translator.translate("setting.scenario"),
                                scenario,
                                translator.translate("setting.scenario-value", scenario)),
                        new RunSetting(translator.translate("setting.cluster-size"), nodes, nodes),
                        new RunSetting("Kafka", kafkaVersion, "Kafka " + kafkaVersion),
                        new RunSetting(
                                translator.translate("setting.timeouts"),
                                hasOwnTimeouts ? translator.translate("setting.own") : timeouts,
                                hasOwnTimeouts
                                        ? translator.translate("setting.own-timeouts")
                                        : translator.translate("setting.timeouts-value", timeouts)),
                        new RunSetting("acks", acks, "acks=" + acks),
                        new RunSetting("min ISR", minIsr, "min ISR " + minIsr),
                        new RunSetting(
                                translator.translate("compare.batched-replication"),
                                describeBatching(run, translator),
                                ""),
                        new RunSetting(translator.translate("setting.load-size"), describeLoad(run, translator), ""),
                        new RunSetting(translator.translate("setting.rate"), describeRate(setup, translator), ""))
                .filter(setting -> !setting.value.isEmpty())
                .toList();
    }

    private static String describeNodes(RunModel run, Event setup, ReportTranslator translator) {
        long controllers = setup.has("controllers") ? setup.whole("controllers") : run.controllersOnly.size();
        long nodes = setup.has("nodes") ? setup.whole("nodes") : run.nodes.size();
        if (nodes == 0) {
            return "";
        }
        if (controllers == 0) {
            return translator.translate("setting.nodes", nodes);
        }

        long brokers = nodes - controllers;
        return translator.translate("setting.brokers-and-controllers", brokers, controllers);
    }

    private static String describeBatching(RunModel run, ReportTranslator translator) {
        if (run.brokerSettings.isEmpty()) {
            return "";
        }

        boolean isBatched = run.brokerSettings.containsKey("replica.fetch.min.bytes");
        return isBatched ? translator.translate("compare.on") : translator.translate("compare.off");
    }

    private static String describeRate(Event setup, ReportTranslator translator) {
        return setup.value("rate") instanceof Number rate ? translator.translate("setting.per-second", rate) : "";
    }

    private static String describeLoad(RunModel run, ReportTranslator translator) {
        long sent = run.loadSummaries.stream()
                .map(summary -> summary.get("records"))
                .filter(Number.class::isInstance)
                .mapToLong(records -> ((Number) records).longValue())
                .max()
                .orElse(0);

        List<CheckResult> verdicts = run.result(Optional.empty()).of(Check.LOAD);
        long records = verdicts.isEmpty() ? sent : CheckResult.sum(verdicts, Count.ACKNOWLEDGED);

        // Outside the lab, the count is often a result, because the load test has run for a fixed time.
        return records == 0 || run.setup.isEmpty() ? "" : translator.translate("web.setting.records", records);
    }
}
