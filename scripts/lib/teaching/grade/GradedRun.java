package scripts.lib.teaching.grade;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.*;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.outage.OutageAnalysis;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.Event;
import scripts.lib.teaching.mystery.MysteryAnswers;

/**
 * What is known of a run that was handed in.
 *
 * @param verdict by the checks in the stream; by verdict.json, where these are missing; empty: neither is there
 * @param openStep the number of the step that did not end; 0: all did
 * @param outages what each fault cost
 * @param marks of its stream, by which copies are known
 */
record GradedRun(
        Event setup,
        String language,
        String verdict,
        int openStep,
        List<MysteryAnswers.GradedAnswer> answers,
        List<FaultCost> outages,
        long busyMs,
        List<Remark> remarks,
        Set<Long> marks) {
    private static final int MOST_BYTES = 10_000_000;

    /** Returns one that could not be read. */
    static GradedRun refused(Remark why) {
        return new GradedRun(new Event(Map.of()), "", "", 0, List.of(), List.of(), 0, List.of(why), Set.of());
    }

    static GradedRun of(Path folder) throws IOException {
        Optional<Event> verdict = json(folder.resolve(RunFiles.VERDICT));
        Optional<EventSummary> read = EventSummary.read(folder.resolve(RunFiles.EVENTS));
        List<Remark> remarks = new ArrayList<>();
        boolean isByHand = read.isPresent() && read.get().steps.isEmpty();
        if (verdict.isEmpty()) {
            remarks.add(isByHand ? Remark.note("by-hand") : Remark.missing("file", RunFiles.VERDICT));
        }
        if (read.isEmpty()) {
            remarks.add(Remark.missing("file", RunFiles.EVENTS));
        }
        EventSummary stream = read.orElseGet(EventSummary::new);
        if (stream.damaged > 0) {
            remarks.add(Remark.missing("damaged", RunFiles.EVENTS, stream.damaged));
        }
        List<MysteryAnswers.GradedAnswer> answers =
                new ArrayList<>(verdict.map(GradedRun::answers).orElse(List.of()));
        List<FaultCost> outages = List.of();
        if (read.isPresent()) {
            verdict.ifPresent(json -> remarks.addAll(VerdictConsistencyCheck.of(json, stream)));
            remarks.addAll(FileConsistencyCheck.of(folder, stream, verdict));
            remarks.addAll(answersAgain(answers, stream));
            List<Outage> found =
                    OutageAnalysis.of(folder.resolve(RunFiles.EVENTS).toFile()).outages();
            outages = found.stream().map(outage -> FaultCost.of(outage, stream)).toList();
            answers.addAll(guesses(folder));
        }
        String checked = VerdictConsistencyCheck.worst(stream);
        int open = openStep(verdict, stream);
        String said = verdict.map(json -> json.text("verdict", "")).orElse("");
        boolean isSaid = checked.isEmpty() || checked.equals("pass") && !said.isEmpty();
        return new GradedRun(
                stream.setup.fields().isEmpty() && verdict.isPresent()
                        ? new Event(verdict.get().scalars())
                        : stream.setup,
                stream.language,
                isSaid || verdict.isEmpty() && !isByHand ? said : checked,
                open,
                answers,
                outages,
                stream.busyMs,
                remarks,
                stream.marks);
    }

    private static Optional<Event> json(Path file) throws IOException {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(file)) {
            return Optional.of(new Event(JSON.std.mapFrom(in.readNBytes(MOST_BYTES))));
        }
    }

    private static int openStep(Optional<Event> verdict, EventSummary stream) {
        List<Event> steps = verdict.map(json -> json.objects("steps")).orElse(List.of());
        for (int i = 0; i < steps.size(); i++) {
            if (steps.get(i).denies("complete")) {
                return i + 1;
            }
        }
        for (int i = 0; i < stream.steps.size(); i++) {
            if (stream.steps.get(i).ms() < 0) {
                return i + 1;
            }
        }
        return 0;
    }

    // ---- Answers ----

    private static List<MysteryAnswers.GradedAnswer> answers(Event verdict) {
        return verdict.objects("answers").stream()
                .map(answer -> new MysteryAnswers.GradedAnswer(
                        answer.text("question"),
                        answer.text("answer", ""),
                        Boolean.TRUE.equals(answer.value("right")),
                        answer.text("solution", ""),
                        answer.text("reason", "")))
                .toList();
    }

    /** Returns the guesses that the run has answered. */
    private static List<MysteryAnswers.GradedAnswer> guesses(Path folder) throws IOException {
        return Guesses.judge(folder.resolve(RunFiles.EVENTS).toFile()).stream()
                .filter(guess -> !guess.solution().isEmpty())
                .toList();
    }

    /** Returns what was judged otherwise than the faults in the stream have it. */
    private static List<Remark> answersAgain(List<MysteryAnswers.GradedAnswer> stored, EventSummary stream) {
        if (stored.isEmpty()) {
            return List.of();
        }
        Messages words = Messages.of(stream.language.equals("ru") ? "ru" : "en", "mystery-messages");
        long lost = stream.checks.values().stream()
                .flatMap(List::stream)
                .mapToLong(check -> check.whole("lost", 0))
                .sum();
        List<Map<String, Object>> faults =
                stream.faults.stream().map(Event::fields).toList();
        List<MysteryAnswers.GradedAnswer> again =
                new MysteryAnswers(words).judgeAgain(stored, faults, lost).orElse(stored);
        List<Remark> remarks = new ArrayList<>();
        for (int i = 0; i < stored.size(); i++) {
            MysteryAnswers.GradedAnswer then = stored.get(i), now = again.get(i);
            boolean isSame = then.isRight() == now.isRight() && then.solution().equals(now.solution());
            if (!isSame) {
                remarks.add(Remark.disagrees("answer", then.question(), now.solution()));
            }
        }
        return remarks;
    }

    long rightAnswers() {
        return answers.stream().filter(MysteryAnswers.GradedAnswer::isRight).count();
    }

    // ---- In short ----

    boolean has(Remark.Kind kind) {
        return remarks.stream().anyMatch(remark -> remark.kind() == kind);
    }

    /** Returns the longest wait of a partition because of a fault; 0: there was none. */
    double longestSeconds() {
        return outages.stream().mapToDouble(FaultCost::seconds).max().orElse(0);
    }
}
