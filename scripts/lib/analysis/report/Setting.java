package scripts.lib.analysis.report;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import scripts.lib.core.events.Event;

/**
 * Something that a run was done with.
 *
 * @param name by which runs are compared
 * @param value as it stands behind its name
 * @param words as it stands alone; empty for what only a comparison needs
 */
record Setting(String name, String value, String words) {
    /** Returns the settings as the stream has them; of earlier runs, what else is known. */
    static List<Setting> of(RunModel run, Optional<VerdictFile> end, ReportTranslator words) {
        Event setup = new Event(run.setup);
        String nodes = nodes(run, setup, words);
        String scenario = setup.text("scenario", end.map(VerdictFile::scenario).orElse(""));
        String kafka = setup.text("kafka", "");
        String timeouts = setup.text("timeouts", "");
        String acks =
                run.producers.acks().isEmpty() ? end.map(VerdictFile::acks).orElse("") : run.producers.acks();
        String minInSync = setup.text("minInSync", "");
        return Stream.of(
                        new Setting(words.say("scenario"), scenario, words.say("scenario {0}", scenario)),
                        new Setting(words.say("nodes"), nodes, nodes),
                        new Setting("Kafka", kafka, "Kafka " + kafka),
                        new Setting(words.say("timeouts"), timeouts, words.say("{0} timeouts", timeouts)),
                        new Setting("acks", acks, "acks=" + acks),
                        new Setting("min ISR", minInSync, "min ISR " + minInSync),
                        new Setting(words.say("load"), load(run, words), ""),
                        new Setting(words.say("rate"), rate(setup, words), ""))
                .filter(setting -> !setting.value.isEmpty())
                .toList();
    }

    private static String nodes(RunModel run, Event setup, ReportTranslator words) {
        long controllers = setup.has("controllers") ? setup.whole("controllers") : run.controllersOnly.size();
        long all = setup.has("nodes") ? setup.whole("nodes") : run.nodes.size();
        if (all == 0) {
            return "";
        }
        return controllers == 0
                ? words.say("{0} {0|node|nodes}", all)
                : words.say(
                        "{0} {0|broker|brokers} and {1} {1|controller|controllers}", all - controllers, controllers);
    }

    private static String rate(Event setup, ReportTranslator words) {
        return setup.value("rate") instanceof Number rate ? words.say("{0}/s", rate) : "";
    }

    private static String load(RunModel run, ReportTranslator words) {
        List<Event> checked = run.verdicts.of(Verdicts.Check.LOAD);
        long sent = run.loadSummaries.stream()
                .map(summary -> summary.get("records"))
                .filter(Number.class::isInstance)
                .mapToLong(records -> ((Number) records).longValue())
                .max()
                .orElse(0);
        long records = checked.isEmpty() ? sent : Verdicts.count(checked, "acknowledged");
        return records == 0 ? "" : words.say("{0} {0|record|records}", records);
    }
}
