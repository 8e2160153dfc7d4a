package scripts.lib.analysis.report;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import scripts.lib.core.events.Event;

/**
 * What the top of the page says of a run.
 *
 * @param origin which run it is, whose, and where it was made; empty where the stream does not say it
 * @param incidents what was done to nodes, links and consumers, in the order of time
 */
record RunSummary(
        String name,
        String time,
        String origin,
        boolean brokeOff,
        List<Setting> settings,
        Headline headline,
        List<KeyFigure> figures,
        List<Incident> incidents,
        List<GivenAnswer> answers) {
    static RunSummary of(String name, RunModel run, Optional<VerdictFile> end, ReportTranslator words) {
        List<Incident> incidents = Incidents.of(run, words);
        List<KeyFigure> figures = KeyFigure.of(run, words);
        List<StatusLine> others = new ArrayList<>();
        if (!run.isChecked() && run.acks.count() > 0) {
            others.add(figures.get(0).asCheck());
        }
        new FaultSummary(run, words).check().ifPresent(others::add);
        if (run.busyMs > 0) {
            others.add(busy(run, words));
        }
        boolean hasOpenStep = run.steps.stream().anyMatch(step -> step.to() == null);
        return new RunSummary(
                name,
                time(run, end, words),
                origin(new Event(run.setup), words),
                end.map(VerdictFile::brokeOff).orElse(hasOpenStep),
                Setting.of(run, end, words),
                Headline.of(run, end, words).with(new ImpactSummary(incidents, words).sentences(), others),
                figures,
                incidents,
                end.map(VerdictFile::answers).orElse(List.of()));
    }

    private static String origin(Event setup, ReportTranslator words) {
        if (!setup.has("run")) {
            return "";
        }
        String run = words.say("run {0} on {1}", setup.text("run"), setup.text("machine", "?"));
        return setup.has("student") ? setup.text("student") + ": " + run : run;
    }

    private static StatusLine busy(RunModel run, ReportTranslator words) {
        String time = words.duration(run.busyMs / 1000);
        return new StatusLine(
                Severity.INCOMPLETE, words.say("no free core for {0}: what was measured then took longer", time));
    }

    /** Returns whether there is more to say of the faults than that nobody had to wait. */
    boolean hasWaits() {
        return incidents.stream().anyMatch(incident -> !incident.phases().isEmpty())
                || incidents.stream().map(Incident::remark).distinct().count() > 1;
    }

    /** Returns when it began, and how long it took: as the lab says, whose events go on until its nodes are down. */
    private static String time(RunModel run, Optional<VerdictFile> end, ReportTranslator words) {
        if (run.events == 0) {
            return "";
        }
        String began = Instant.ofEpochSecond(run.from / 1_000_000).toString();
        double seconds = end.flatMap(VerdictFile::seconds).orElse((run.to - run.from) / 1e6);
        return began.substring(0, 16).replace('T', ' ') + " UTC \u00b7 " + words.duration(seconds);
    }
}
