package scripts.lib.analysis.report;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import scripts.lib.analysis.outage.Gap;

/** Renders the report's "Where the time went" section, which divides the wait after each fault into phases. */
final class IncidentBars {
    private final ReportTranslator translator;
    private final String headingTag;

    /** The wait that a full-width bar represents. All runs share this scale, so that their bars are comparable. */
    private final double fullWidthSeconds;

    IncidentBars(List<RunSummary> allRuns, ReportTranslator translator) {
        this.translator = translator;
        headingTag = allRuns.size() == 1 ? "h2" : "h4";
        fullWidthSeconds = allRuns.stream()
                .flatMap(run -> run.incidents().stream())
                .mapToDouble(Incident::seconds)
                .max()
                .orElse(0);
    }

    Html render(RunSummary run) {
        Html heading = Html.of(headingTag, translator.translate("header.time-spent") + " ");
        if (fullWidthSeconds > 0) {
            heading.add(Html.of("small", translator.translate("bars.worst-partition")));
        }

        List<Incident> shown = Incident.worst(run.incidents());
        Html list = Html.of("ol").with("class", "incidents");
        for (Incident incident : shown) {
            list.add(renderIncident(incident));
        }

        Html section = Html.of("section").add(heading).add(list).add(renderLegend(shown));
        if (shown.size() < run.incidents().size()) {
            section.add(Html.of("p", describeOmitted(run.incidents(), shown)).with("class", "of"));
        }
        return section;
    }

    private Html renderIncident(Incident incident) {
        Html timelineLink = Html.of("a", incident.title())
                .with("href", "#timeline")
                .with("data-at", incident.atSeconds())
                .with("data-seconds", incident.seconds());
        Html caption = Html.of("p")
                .add(Html.of("b", incident.isFault() ? String.valueOf(incident.number()) : "?"))
                .text(" ")
                .add(timelineLink)
                .text(" ");
        if (incident.phases().isEmpty()) {
            return Html.of("li")
                    .add(caption)
                    .add(Html.of("p", incident.noWaitRemark()).with("class", "of"));
        }

        caption.add(Html.of("span", describeTotal(incident)).with("class", "of"));

        Html bar = Html.of("ul")
                .with("class", "bar")
                .with("style", "--length: " + Html.ratio(incident.seconds(), fullWidthSeconds));
        for (Incident.Phase phase : incident.phases()) {
            bar.add(renderPhase(phase, incident.seconds()));
        }
        return Html.of("li").add(caption).add(bar);
    }

    private String describeTotal(Incident incident) {
        String duration = translator.duration(incident.seconds());
        if (incident.isLowerBound()) {
            return translator.translate("web.bars.at-least", duration);
        }
        return incident.isProvisional() ? translator.translate("pending.so-far", duration) : duration;
    }

    private Html renderPhase(Incident.Phase phase, double totalSeconds) {
        String duration = translator.duration(phase.seconds());
        return Html.of("li")
                .with("class", phase.kind().toString())
                .with("style", "--share: " + Html.ratio(phase.seconds(), totalSeconds))
                .with("title", duration + " " + phase.description())
                .add(Html.of("b", duration))
                .text(" ")
                .add(Html.of("span", phase.description()));
    }

    /** The legend identifies phases that are too narrow for a label. It stays empty if only one kind occurs. */
    private Html renderLegend(List<Incident> shown) {
        Map<Gap.Phase, Incident.Phase> shownKinds = new EnumMap<>(Gap.Phase.class);
        shown.forEach(incident -> incident.phases().forEach(phase -> shownKinds.putIfAbsent(phase.kind(), phase)));
        Html legend = Html.of("p").with("class", "meanings of").with("aria-hidden", "true");
        if (shownKinds.size() < 2) {
            return legend;
        }

        for (Incident.Phase phase : shownKinds.values()) {
            Html entry = Html.of("span", phase.name(translator))
                    .with("class", phase.kind().toString());
            legend.add(entry).text(" ");
        }
        return legend;
    }

    private String describeOmitted(List<Incident> all, List<Incident> shown) {
        String selection = translator.translate(
                "bars.limit",
                shown.stream()
                        .filter(Incident::isFault)
                        .map(Incident::number)
                        .distinct()
                        .count(),
                all.stream()
                        .filter(Incident::isFault)
                        .map(Incident::number)
                        .distinct()
                        .count());
        if (all.stream().anyMatch(incident -> incident.isProvisional() && !shown.contains(incident))) {
            return selection + " " + translator.translate("pending.other-faults");
        }

        double longestOmittedSeconds = all.stream()
                .filter(incident -> !shown.contains(incident))
                .mapToDouble(Incident::seconds)
                .max()
                .orElse(0);
        String omitted = longestOmittedSeconds == 0
                ? translator.translate("bars.others-no-stalls")
                : translator.translate("bars.others-shorter", translator.duration(longestOmittedSeconds));
        return selection + " " + omitted;
    }
}
