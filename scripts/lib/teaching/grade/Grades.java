//RESOURCES grade-messages*.properties

package scripts.lib.teaching.grade;

import java.io.IOException;
import java.nio.file.Path;
import java.util.*;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.EventFields;
import scripts.lib.teaching.mystery.MysteryAnswers;

/** The runs of a class, each under the name that it was handed in with. */
public final class Grades {
    /** A run and its name. @param remarks those on its files, and on the other runs */
    record Entry(String name, GradedRun run, List<Remark> remarks) {
        boolean has(Remark.Kind kind) {
            return remarks.stream().anyMatch(remark -> remark.kind() == kind);
        }

        String student() {
            return run.setup().text("student", "");
        }

        String setting(String field) {
            return run.setup().text(field, "");
        }
    }

    final List<Entry> entries;

    private Grades(List<Entry> entries) {
        this.entries = entries;
    }

    /** Returns the texts of grade, and of what it shows. */
    public static Messages messages(String language) {
        return Messages.of(language, "grade-messages", "mystery-messages", Outage.MESSAGES);
    }

    /** Reads what was handed in. */
    public static Grades read(List<Path> named) {
        return read(named, SafeZipExtractor.MOST_BYTES);
    }

    static Grades read(List<Path> named, long mostBytes) {
        List<List<String>> names = new ArrayList<>();
        List<GradedRun> runs = new ArrayList<>();
        Submissions.Reader reader = new Submissions.Reader() {
            @Override
            public void read(List<String> path, Path run) {
                add(path, gradedOrRefused(run));
            }

            @Override
            public void refuse(List<String> path, Remark why) {
                add(path, GradedRun.refused(why));
            }

            private void add(List<String> path, GradedRun run) {
                names.add(path);
                runs.add(run);
            }
        };
        for (Path path : named) {
            new Submissions(reader, mostBytes).read(path);
        }
        List<String> unique = RunNames.of(names);
        List<List<Remark>> others = DuplicateDetector.among(unique, runs);
        return new Grades(IntStream.range(0, runs.size())
                .mapToObj(i ->
                        new Entry(unique.get(i), runs.get(i), joined(runs.get(i).remarks(), others.get(i))))
                .sorted(Comparator.comparing(Entry::name, String.CASE_INSENSITIVE_ORDER))
                .toList());
    }

    /** One that cannot be read keeps nobody from the others. */
    private static GradedRun gradedOrRefused(Path run) {
        try {
            return GradedRun.of(run);
        } catch (IOException | RuntimeException e) {
            return GradedRun.refused(Remark.missing("unreadable", Cli.printable(Cli.reason(e))));
        }
    }

    private static List<Remark> joined(List<Remark> some, List<Remark> more) {
        List<Remark> all = new ArrayList<>(more);
        all.addAll(some);
        return all;
    }

    // ---- What it comes to ----

    /** Returns how many runs have remarks of a kind. */
    long count(Remark.Kind kind) {
        return entries.stream().filter(entry -> entry.has(kind)).count();
    }

    public int exitCode() {
        if (count(Remark.Kind.DISAGREES) > 0) {
            return Cli.ANOMALY;
        }
        boolean isWhole = entries.stream().allMatch(entry -> entry.run.openStep() == 0);
        return isWhole && count(Remark.Kind.MISSING) == 0 ? Cli.OK : Cli.INCOMPLETE;
    }

    /** Returns the language that all runs have; English, if they differ. */
    public String language() {
        boolean areRussian = entries.stream()
                .map(entry -> entry.run.language())
                .filter(language -> !language.isEmpty())
                .allMatch("ru"::equals);
        return areRussian
                        && entries.stream()
                                .anyMatch(entry -> entry.run.language().equals("ru"))
                ? "ru"
                : "en";
    }

    /** Emits an event for each run, in English. */
    public void emitTo(Consumer<EventFields> events) {
        Messages english = messages("en");
        for (Entry entry : entries) {
            EventFields fields = new EventFields()
                    .with("name", entry.name)
                    .with("student", entry.run.setup().value("student"))
                    .with("run", entry.run.setup().value("run"))
                    .with("verdict", entry.run.verdict())
                    .with("agrees", !entry.has(Remark.Kind.DISAGREES) && !entry.has(Remark.Kind.MISSING))
                    .with("disagreements", texts(entry, Remark.Kind.DISAGREES, english))
                    .with("missing", texts(entry, Remark.Kind.MISSING, english))
                    .with("notes", texts(entry, Remark.Kind.NOTE, english))
                    .with("openStep", entry.run.openStep() == 0 ? null : entry.run.openStep())
                    .with("longestMs", Math.round(entry.run.longestSeconds() * 1000));
            List<Map<String, Object>> answers = entry.run.answers().stream()
                    .map(MysteryAnswers.GradedAnswer::fields)
                    .toList();
            events.accept(answers.isEmpty() ? fields : fields.with("answers", answers));
        }
    }

    static List<String> texts(Entry entry, Remark.Kind kind, Messages words) {
        return entry.remarks.stream()
                .filter(remark -> remark.kind() == kind)
                .map(remark -> remark.in(words))
                .toList();
    }
}
