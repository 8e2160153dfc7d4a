package scripts.lib.teaching.grade;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.outage.OutageAnalysis;
import scripts.lib.checks.stored.ResultReader;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.Event;
import scripts.lib.teaching.mystery.MysteryAnswers;
import scripts.lib.teaching.mystery.MysteryAnswers.GradedAnswer;

/**
 * The result of reading and checking one submitted run.
 *
 * @param setup the run's settings, such as the student and the scenario
 * @param mystery the seed and the level of a mystery, or no fields if the run didn't record them
 * @param result empty if the run has no verdict, or an unknown one
 * @param unfinishedStep the number of the first unfinished step, counted from 1, or 0 if all steps finished
 * @param answers the answers to mystery questions, followed by the guesses
 * @param busyMs how long the machine had no idle core
 */
record GradedRun(
        Event setup,
        Event mystery,
        String language,
        Optional<Result> result,
        int unfinishedStep,
        List<GradedAnswer> answers,
        List<FaultCost> faultCosts,
        long busyMs,
        List<Remark> remarks,
        RunContent content) {
    private static final int MAX_VERDICT_BYTES = 10_000_000;
    private static final int NO_STEP = 0;
    private static final Event NO_FIELDS = new Event(Map.of());

    /** Returns a placeholder for a submission that couldn't be read. */
    static GradedRun rejected(Remark reason, RunContent content) {
        return new GradedRun(
                NO_FIELDS, NO_FIELDS, "", Optional.empty(), NO_STEP, List.of(), List.of(), 0, List.of(reason), content);
    }

    /** Returns a placeholder that can still be recognized as a copy, so that damaging one file doesn't hide it. */
    static GradedRun unreadable(Path directory, Remark reason) {
        try {
            EventSummary events =
                    EventSummary.read(directory.resolve(RunFiles.EVENTS)).orElseGet(EventSummary::new);
            RunContent content = RunContent.read(directory, events.fingerprints);
            return new GradedRun(
                    events.setup,
                    NO_FIELDS,
                    "",
                    Optional.empty(),
                    NO_STEP,
                    List.of(),
                    List.of(),
                    0,
                    List.of(reason),
                    content);
        } catch (IOException | RuntimeException e) {
            return rejected(reason, RunContent.of(FileSignature.NONE));
        }
    }

    static GradedRun read(Path directory) throws IOException {
        Path eventsFile = directory.resolve(RunFiles.EVENTS);
        Optional<Event> verdictJson = readVerdictJson(directory.resolve(RunFiles.VERDICT));
        Optional<EventSummary> summary = EventSummary.read(eventsFile);
        EventSummary events = summary.orElseGet(EventSummary::new);

        // If the student ran the standalone scripts instead of the lab command, there are no steps and no verdict.json.
        boolean isManualRun = summary.isPresent() && events.steps.isEmpty();

        List<Remark> remarks = new ArrayList<>();
        if (verdictJson.isEmpty()) {
            remarks.add(isManualRun ? Remark.note("by-hand") : Remark.missing("file", RunFiles.VERDICT));
        }
        if (summary.isEmpty()) {
            remarks.add(Remark.missing("file", RunFiles.EVENTS));
        }
        if (events.damagedLines > 0) {
            remarks.add(Remark.missing("damaged", RunFiles.EVENTS, events.damagedLines));
        }
        if (events.busyMs > 0) {
            remarks.add(Remark.note("busy", events.busyMs / 1e3));
        }

        List<GradedAnswer> answers =
                new ArrayList<>(verdictJson.map(GradedRun::storedAnswers).orElse(List.of()));
        List<FaultCost> faultCosts = List.of();
        if (summary.isPresent()) {
            verdictJson.ifPresent(json -> remarks.addAll(VerdictConsistencyCheck.run(json, events)));
            remarks.addAll(FileConsistencyCheck.run(directory, events, verdictJson));
            remarks.addAll(checkStoredAnswers(answers, events));
            faultCosts = analyzeFaults(eventsFile, events);
            answers.addAll(solvedGuesses(eventsFile));
        }

        return new GradedRun(
                chooseSetup(verdictJson, events),
                events.mystery,
                events.language,
                chooseVerdict(verdictJson, events, isManualRun),
                findUnfinishedStep(verdictJson, events),
                answers,
                faultCosts,
                events.busyMs,
                remarks,
                RunContent.read(directory, events.fingerprints));
    }

    /** Returns the result as a word, or an empty string. */
    String verdict() {
        return result.map(Result::word).orElse("");
    }

    boolean hasPassed() {
        return result.equals(Optional.of(Result.PASS));
    }

    /** Returns false for a placeholder, which is the only kind of run without a language. */
    boolean isReadable() {
        return !language.isEmpty();
    }

    boolean has(Remark.Kind kind) {
        return remarks.stream().anyMatch(remark -> remark.kind() == kind);
    }

    /** Returns true if the events no longer have the checksum that the run recorded. */
    boolean hasChangedEvents() {
        return remarks.stream().anyMatch(remark -> remark.key().equals("changed") && remark.isAbout(RunFiles.EVENTS));
    }

    /** Returns false if a stall didn't end during the run, so that the longest stall is only a lower bound. */
    boolean haveStallsEnded() {
        return faultCosts.stream().allMatch(FaultCost::hasEnded);
    }

    boolean hasUnfinishedStep() {
        return unfinishedStep != NO_STEP;
    }

    long correctAnswerCount() {
        return answers.stream()
                .filter(answer -> answer.isGraded() && answer.isRight())
                .count();
    }

    /** If a mystery ended before its checks, some answers are neither right nor wrong. */
    long gradedAnswerCount() {
        return answers.stream().filter(GradedAnswer::isGraded).count();
    }

    /** Returns the longest write stall that a fault caused on any partition, or 0 if writes never stalled. */
    double longestStallSeconds() {
        return faultCosts.stream().mapToDouble(FaultCost::seconds).max().orElse(0);
    }

    private static Optional<Event> readVerdictJson(Path file) throws IOException {
        if (!RunFiles.isRegularFile(file)) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(file)) {
            return Optional.of(new Event(JSON.std.mapFrom(in.readNBytes(MAX_VERDICT_BYTES))));
        }
    }

    private static List<FaultCost> analyzeFaults(Path eventsFile, EventSummary events) throws IOException {
        List<Outage> outages = OutageAnalysis.of(eventsFile.toFile()).outages();
        return outages.stream().map(outage -> FaultCost.of(outage, events)).toList();
    }

    private static Event chooseSetup(Optional<Event> verdictJson, EventSummary events) {
        if (events.setup.fields().isEmpty() && verdictJson.isPresent()) {
            return new Event(verdictJson.get().scalars());
        }
        return events.setup;
    }

    /**
     * A check in the event stream overrides a better verdict in verdict.json. It doesn't override a worse one, because
     * a run can fail for other reasons. Without verdict.json, only a manual run has a verdict.
     */
    private static Optional<Result> chooseVerdict(
            Optional<Event> verdictJson, EventSummary events, boolean isManualRun) {
        Optional<Result> checked = events.worstCheck();
        if (verdictJson.isEmpty()) {
            return isManualRun ? checked : Optional.empty();
        }

        Optional<Result> reported = ResultReader.verdictOf(verdictJson.get());
        boolean haveChecksPassed = checked.equals(Optional.of(Result.PASS));
        boolean useReported = checked.isEmpty()
                || (haveChecksPassed && verdictJson.get().has("verdict"))
                || reported.equals(Optional.of(Result.FAIL));
        return useReported ? reported : checked;
    }

    private static int findUnfinishedStep(Optional<Event> verdictJson, EventSummary events) {
        List<Event> reportedSteps =
                verdictJson.map(json -> json.objects("steps")).orElse(List.of());
        for (int i = 0; i < reportedSteps.size(); i++) {
            if (reportedSteps.get(i).denies("complete")) {
                return i + 1;
            }
        }

        for (int i = 0; i < events.steps.size(); i++) {
            if (!events.steps.get(i).isFinished()) {
                return i + 1;
            }
        }
        return NO_STEP;
    }

    private static List<GradedAnswer> storedAnswers(Event verdictJson) {
        return verdictJson.objects("answers").stream()
                .map(answer -> new GradedAnswer(
                        answer.text("question"),
                        answer.text("answer", ""),
                        Boolean.TRUE.equals(answer.value("right")),
                        answer.text("solution", ""),
                        answer.text("reason", "")))
                .toList();
    }

    /** Returns the guesses whose solution is known from the run. */
    private static List<GradedAnswer> solvedGuesses(Path eventsFile) throws IOException {
        return Guesses.gradeAll(eventsFile.toFile()).stream()
                .filter(GradedAnswer::isGraded)
                .toList();
    }

    /** Regrades the mystery answers from the faults in the event stream, and reports results that differ. */
    private static List<Remark> checkStoredAnswers(List<GradedAnswer> storedAnswers, EventSummary events) {
        if (storedAnswers.isEmpty()) {
            return List.of();
        }

        Messages messages = Messages.of(events.language.equals("ru") ? "ru" : "en", "mystery-messages");
        long lostRecords = events.allChecks().stream()
                .mapToLong(check -> check.whole("lost", 0))
                .sum();
        List<Map<String, Object>> faults =
                events.faults.stream().map(Event::fields).toList();
        List<GradedAnswer> regradedAnswers = new MysteryAnswers(messages)
                .regrade(storedAnswers, faults, lostRecords)
                .orElse(storedAnswers);

        List<Remark> remarks = new ArrayList<>();
        for (int i = 0; i < storedAnswers.size(); i++) {
            GradedAnswer stored = storedAnswers.get(i);
            GradedAnswer regraded = regradedAnswers.get(i);
            if (stored.isRight() != regraded.isRight() || !stored.hasSameSolutionAs(regraded)) {
                remarks.add(Remark.disagrees("answer", stored.question(), regraded.solution()));
            }
        }
        return remarks;
    }
}
