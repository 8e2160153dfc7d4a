package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Renders the summary at the top of the report. Each run gets a headline, a placeholder for the overview chart, its
 * status lines, its settings, and the bars of its incidents. Several runs appear side by side below a comparison.
 */
final class ReportHeader {
    private static final String SEPARATOR = " \u00b7 ";

    private final List<RunSummary> runs;
    private final ReportTranslator translator;

    ReportHeader(List<RunSummary> runs, ReportTranslator translator) {
        this.runs = runs;
        this.translator = translator;
    }

    String html() {
        List<Html> sections = new ArrayList<>();
        for (int i = 0; i < runs.size(); i++) {
            sections.add(renderRun(i));
        }
        if (runs.size() == 1) {
            return sections.get(0).toString();
        }

        Html columns = Html.of("div")
                .with("class", "columns")
                .with("style", "--columns: " + runs.size())
                .addAll(sections);
        return Html.join(List.of(renderComparison(), columns));
    }

    private Html renderComparison() {
        Comparison comparison = new Comparison(runs, translator);
        Html summary = Html.of("div").with("class", "verdict").add(Html.of("h1", comparison.headline()));
        for (String sentence : comparison.details()) {
            summary.add(Html.of("p", sentence));
        }
        comparison
                .describeBrokerSettings()
                .ifPresent(sentence -> summary.add(Html.of("p", sentence).with("class", "of")));
        return summary;
    }

    private Html renderRun(int runIndex) {
        RunSummary run = runs.get(runIndex);
        Html section = Html.of("section").with("class", "head");
        if (runs.size() > 1) {
            section.add(Html.of("h2", run.name()));
        }

        if (run.isRunning()) {
            section.add(Html.of("p", run.currentStep()).with("class", "step"));
        }
        section.add(renderHeadline(run, runIndex));
        run.tables().forEach(table -> section.add(EvidenceSection.render(table, translator)));
        section.add(Html.of("div").with("class", "story"));
        section.add(renderStatusLines(run.headline().statusLines()));
        section.add(Html.of("p", describeSettingsAndTime(run)).with("class", "of"));

        if (!run.origin().isEmpty()) {
            section.add(Html.of("p", run.origin()).with("class", "of"));
        }
        addSettings(section, translator.translate("setting.broker-settings"), run.brokerSettings());
        addSettings(
                section,
                translator.translate("setting.producer-settings"),
                run.clientSettings().getOrDefault("producer", Map.of()));
        addSettings(
                section,
                translator.translate("setting.consumer-settings"),
                run.clientSettings().getOrDefault("consumer", Map.of()));
        if (!run.answers().isEmpty()) {
            section.add(GivenAnswer.renderSection(run.answers(), translator));
        }
        if (run.hasIncidentDetails()) {
            section.add(new IncidentBars(runs, translator).render(run));
        }
        return section;
    }

    private static void addSettings(Html section, String title, Map<String, String> settings) {
        List<String> entries = settings.entrySet().stream()
                .map(setting -> setting.getKey() + "=" + setting.getValue())
                .toList();
        if (!entries.isEmpty()) {
            section.add(Html.of("details")
                    .with("class", "of")
                    .add(Html.of("summary", title))
                    .add(Html.of("p", String.join(", ", entries))));
        }
    }

    /** While a run is in progress, now.js fills in the headline with the run's current state. */
    private Html renderHeadline(RunSummary run, int runIndex) {
        Headline headline = run.headline();
        String headingTag = runs.size() == 1 ? "h1" : "h3";
        if (run.isRunning()) {
            return Html.of("div")
                    .with("class", "verdict none")
                    .with("data-now", runIndex)
                    .add(Html.of(headingTag, ""))
                    .add(Html.of("p", ""));
        }

        Html verdict = Html.of("div")
                .with("class", "verdict " + headline.severity())
                .add(Html.of(headingTag, headline.sentence()));
        List<String> missed =
                run.tables().stream().flatMap(EvidenceSection::missedFaults).toList();
        if (missed.isEmpty()) {
            return verdict.add(Html.of("p").textWithCode(ReportTranslator.paragraph(headline.explanation())));
        }

        // Each sentence of a drill's explanation is a paragraph about one cause.
        verdict.add(Html.of("p", translator.translate("headline.missed-faults", String.join("; ", missed))));
        headline.explanation().forEach(cause -> verdict.add(Html.of("p").textWithCode(cause)));
        return verdict;
    }

    private static Html renderStatusLines(List<StatusLine> lines) {
        Html list = Html.of("ul").with("class", "checks");
        for (StatusLine line : lines) {
            list.add(Html.of("li").textWithCode(line.withoutPeriod()).with("class", line.severity()));
        }
        return list;
    }

    private String describeSettingsAndTime(RunSummary run) {
        List<String> parts = new ArrayList<>();
        for (RunSetting setting : run.settings()) {
            if (!setting.description().isEmpty()) {
                parts.add(setting.description());
            }
        }

        if (parts.isEmpty() && runs.size() == 1) {
            parts.add(run.name());
        }
        if (!run.time().isEmpty()) {
            parts.add(run.time());
        }
        return String.join(SEPARATOR, parts);
    }
}
