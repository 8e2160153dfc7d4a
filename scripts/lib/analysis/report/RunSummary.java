package scripts.lib.analysis.report;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import scripts.lib.analysis.events.Doubt;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.Event;

/**
 * The facts about one run that appear in the report's header.
 *
 * @param time the formatted start time and duration; empty if the run has no events
 * @param origin the student, run ID and machine; empty if the events don't identify the run
 * @param currentStep the lab's current step; empty if the run has ended or no step is running
 * @param incidents the faults of nodes, links and consumers, in chronological order
 */
record RunSummary(
        String name,
        String time,
        String origin,
        boolean isRunning,
        String currentStep,
        boolean aborted,
        List<RunSetting> settings,
        Map<String, String> brokerSettings,
        Map<String, Map<String, String>> clientSettings,
        Optional<Map<String, String>> topicSettings,
        Headline headline,
        List<KeyFigure> figures,
        List<Incident> incidents,
        List<GivenAnswer> answers,
        List<Event> tables) {
    private static final int LENGTH_UP_TO_MINUTES = "yyyy-MM-ddTHH:mm".length();

    static RunSummary of(
            String name,
            RunModel run,
            Optional<VerdictFile> verdictFile,
            RunProgress progress,
            ReportTranslator translator) {
        boolean isRunning = progress == RunProgress.RUNNING;
        Headline headline = isRunning ? Headline.pending(run, translator) : Headline.of(run, verdictFile, translator);
        List<StatusLine> results = run.pipeline.lines(doubts(run, verdictFile, translator));
        headline = isRunning ? headline : headline.with(results);

        List<Incident> incidents = Incidents.of(run, progress, translator);
        List<String> impact = new ImpactSummary(
                        incidents, !run.analysis().findings.unattributed().isEmpty(), translator)
                .sentences();
        List<StatusLine> extraLines = extraStatusLines(run, translator);
        boolean hasUnfinishedStep = run.steps.stream().anyMatch(step -> step.to() == null);

        return new RunSummary(
                name,
                describeTime(run, verdictFile, translator),
                describeOrigin(new Event(run.setup), translator),
                isRunning,
                isRunning ? describeCurrentStep(run, translator) : "",
                verdictFile.map(VerdictFile::isAborted).orElse(hasUnfinishedStep && !isRunning),
                RunSetting.of(run, verdictFile, translator),
                run.brokerSettings,
                run.clientSettings,
                run.topicSettings,
                headline.withDetails(impact, extraLines),
                KeyFigure.of(run, translator),
                incidents,
                verdictFile.map(VerdictFile::answers).orElse(List.of()),
                List.copyOf(run.tables.values()));
    }

    /** Returns false if no fault caused a wait and all faults share one remark, which the headline already covers. */
    boolean hasIncidentDetails() {
        return (isRunning() && !incidents.isEmpty())
                || incidents.stream().anyMatch(incident -> !incident.phases().isEmpty())
                || incidents.stream().map(Incident::noWaitRemark).distinct().count() > 1;
    }

    /** The lab checks all of its records, so only a user's pipeline can have others. */
    private static List<String> doubts(RunModel run, Optional<VerdictFile> verdictFile, ReportTranslator translator) {
        List<String> doubts = new ArrayList<>();
        if (run.setup.isEmpty() && run.evidence.clusterIds.size() > 1) {
            doubts.add(translator.translate("check.several-clusters"));
        }
        if (run.setup.isEmpty()) {
            run.pipeline
                    .describeUnchecked(run.analysis().writes.topics(), run.result(verdictFile), translator)
                    .ifPresent(doubts::add);
        }

        if (verdictFile.isEmpty() && run.lacksObjectiveResults()) {
            doubts.add(translator.translate("check.objectives-missing"));
        }
        run.pipeline
                .gatedAt
                .filter(at -> run.outages().stream()
                        .anyMatch(outage -> outage.fault().first().at() > at))
                .ifPresent(_ -> doubts.add(translator.translate("check.fault-after-gate")));

        // A verdict file doesn't depend on the events, and a writer that still runs hides no result.
        Messages messages = Messages.of(translator.language, Outage.MESSAGES);
        run.analysis().findings.doubts().stream()
                .filter(doubt -> verdictFile.isEmpty() && doubt != Doubt.UNFINISHED_WRITER)
                .forEach(doubt -> doubts.add(messages.text(doubt.key)));
        return doubts;
    }

    /** Returns the status lines that don't come from a check. */
    private static List<StatusLine> extraStatusLines(RunModel run, ReportTranslator translator) {
        List<StatusLine> lines = new ArrayList<>();
        if (!run.isChecked() && run.acks.count() > 0) {
            String label = translator.translate("figure.acknowledged", run.acks.count());
            lines.add(new StatusLine(Severity.NONE, translator.number(run.acks.count()) + " " + label));
        }

        new FaultSummary(run, translator).statusLine().ifPresent(lines::add);
        lines.addAll(new LoadTestResults(run, translator).statusLines());
        run.unchecked.forEach(sentence -> lines.add(new StatusLine(Severity.NONE, sentence)));

        if (run.busyMs > 0) {
            String duration = translator.duration(run.busyMs / 1000);
            String text = translator.translate("impact.overloaded", duration);
            lines.add(new StatusLine(Severity.INCOMPLETE, text));
        }
        return lines;
    }

    private static String describeCurrentStep(RunModel run, ReportTranslator translator) {
        int number = run.steps.size();
        if (number == 0 || run.steps.get(number - 1).to() != null) {
            return "";
        }

        String title = run.steps.get(number - 1).name();
        return number <= run.plannedSteps
                ? translator.translate("pending.step-of", number, run.plannedSteps, title)
                : translator.translate("pending.step", number, title);
    }

    private static String describeOrigin(Event setup, ReportTranslator translator) {
        if (!setup.has("run")) {
            return "";
        }

        String runAndMachine = translator.translate("compare.run-on", setup.text("run"), setup.text("machine", "?"));
        return setup.has("student") ? setup.text("student") + ": " + runAndMachine : runAndMachine;
    }

    /** Prefers the duration in the verdict file, because the events continue until the lab has stopped its nodes. */
    private static String describeTime(RunModel run, Optional<VerdictFile> verdictFile, ReportTranslator translator) {
        if (run.events == 0) {
            return "";
        }

        String isoStart = Instant.ofEpochSecond(run.from / 1_000_000).toString();
        String start = isoStart.substring(0, LENGTH_UP_TO_MINUTES).replace('T', ' ');
        double seconds = verdictFile.flatMap(VerdictFile::durationSeconds).orElse((run.to - run.from) / 1e6);
        return start + " UTC \u00b7 " + translator.duration(seconds);
    }
}
