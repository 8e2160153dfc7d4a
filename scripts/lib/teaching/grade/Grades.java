//RESOURCES grade-messages*.properties

package scripts.lib.teaching.grade;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.EventFields;
import scripts.lib.teaching.mystery.MysteryAnswers;

/** The graded runs of a class, sorted by submission name. */
public final class Grades {
    /**
     * One run and the name under which it was submitted.
     *
     * @param remarks the remarks about duplicates, followed by the remarks about the run's files
     */
    record Entry(String name, GradedRun run, List<Remark> remarks) {
        boolean has(Remark.Kind kind) {
            return remarks.stream().anyMatch(remark -> remark.kind() == kind);
        }

        /** Returns a field of the run's setup, or an empty string if the field is absent. */
        String setting(String field) {
            return run.setup().text(field, "");
        }

        List<String> describeRemarks(Remark.Kind kind, Messages messages) {
            return remarks.stream()
                    .filter(remark -> remark.kind() == kind)
                    .map(remark -> remark.describe(messages))
                    .toList();
        }
    }

    /** Grades each run as it is found, because a run from a zip file is deleted after the callback. */
    private static final class RunCollector implements Submissions.Visitor {
        private final List<List<String>> paths = new ArrayList<>();
        private final List<GradedRun> runs = new ArrayList<>();

        @Override
        public void onRun(List<String> path, Path directory) {
            try {
                add(path, GradedRun.read(directory));
            } catch (IOException | RuntimeException e) {
                // One unreadable run must not prevent the remaining runs from being graded.
                onRejected(path, Remark.missing("unreadable", Cli.printable(Cli.reason(e))));
            }
        }

        @Override
        public void onRejected(List<String> path, Remark reason) {
            add(path, GradedRun.rejected(reason));
        }

        private void add(List<String> path, GradedRun run) {
            paths.add(path);
            runs.add(run);
        }
    }

    final List<Entry> entries;

    private Grades(List<Entry> entries) {
        this.entries = entries;
    }

    /** Returns the messages for grades, including the messages for mystery answers and outages. */
    public static Messages messages(String language) {
        return Messages.of(language, "grade-messages", "mystery-messages", Outage.MESSAGES);
    }

    /** Finds and grades all runs in the given directories and zip files. */
    public static Grades read(List<Path> submissions) {
        return read(submissions, SafeZipExtractor.DEFAULT_MAX_BYTES);
    }

    static Grades read(List<Path> submissions, long maxExtractedBytes) {
        RunCollector collector = new RunCollector();
        for (Path submission : submissions) {
            new Submissions(collector, maxExtractedBytes).scan(submission);
        }

        List<GradedRun> runs = collector.runs;
        List<String> names = RunNames.derive(collector.paths);
        List<List<Remark>> duplicateRemarks = DuplicateDetector.detect(names, runs);

        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < runs.size(); i++) {
            List<Remark> remarks = new ArrayList<>(duplicateRemarks.get(i));
            remarks.addAll(runs.get(i).remarks());
            entries.add(new Entry(names.get(i), runs.get(i), remarks));
        }
        entries.sort(Comparator.comparing(Entry::name, String.CASE_INSENSITIVE_ORDER));
        return new Grades(List.copyOf(entries));
    }

    long countRunsWith(Remark.Kind kind) {
        return entries.stream().filter(entry -> entry.has(kind)).count();
    }

    public int exitCode() {
        if (countRunsWith(Remark.Kind.DISAGREES) > 0) {
            return Cli.ANOMALY;
        }
        boolean allFinished = entries.stream().noneMatch(entry -> entry.run.hasUnfinishedStep());
        return allFinished && countRunsWith(Remark.Kind.MISSING) == 0 ? Cli.OK : Cli.INCOMPLETE;
    }

    /** Returns Russian if all readable runs are in Russian, and English otherwise. */
    public String language() {
        List<String> languages = entries.stream()
                .map(entry -> entry.run.language())
                .filter(language -> !language.isEmpty())
                .distinct()
                .toList();
        return languages.equals(List.of("ru")) ? "ru" : "en";
    }

    /** Emits one event per run. The remarks in events are always in English. */
    public void emitTo(Consumer<EventFields> events) {
        Messages english = messages("en");
        for (Entry entry : entries) {
            GradedRun run = entry.run;
            EventFields fields = new EventFields()
                    .with("name", entry.name)
                    .with("student", run.setup().value("student"))
                    .with("run", run.setup().value("run"))
                    .with("verdict", run.verdict())
                    .with("agrees", !entry.has(Remark.Kind.DISAGREES) && !entry.has(Remark.Kind.MISSING))
                    .with("disagreements", entry.describeRemarks(Remark.Kind.DISAGREES, english))
                    .with("missing", entry.describeRemarks(Remark.Kind.MISSING, english))
                    .with("notes", entry.describeRemarks(Remark.Kind.NOTE, english))
                    .with("openStep", run.hasUnfinishedStep() ? run.unfinishedStep() : null)
                    .with("longestMs", Math.round(run.longestStallSeconds() * 1000));

            List<Map<String, Object>> answers = run.answers().stream()
                    .map(MysteryAnswers.GradedAnswer::fields)
                    .toList();
            events.accept(answers.isEmpty() ? fields : fields.with("answers", answers));
        }
    }
}
