//RESOURCES grade-messages*.properties

package scripts.lib.teaching.grade;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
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
     * @param remarks the remarks about duplicates, the run's files and the assignment, in that order
     */
    record Entry(String name, Submitter submitter, GradedRun run, List<Remark> remarks) {
        Optional<Remark> find(String key) {
            return remarks.stream().filter(remark -> remark.key().equals(key)).findFirst();
        }

        boolean needsLook() {
            return has(Remark.Kind.DISAGREES) || has(Remark.Kind.MISSING) || run.hasUnfinishedStep();
        }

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

    /** One student, who has at least one entry. */
    record Student(Submitter submitter, List<Entry> entries, List<WrittenReason> reasons) {
        boolean needsLook() {
            return entries.stream().anyMatch(Entry::needsLook);
        }

        /** Identifies what the student handed in. The first letter keeps a spreadsheet from reading it as a number. */
        String checksum() {
            List<String> signatures = entries.stream()
                    .map(entry -> entry.run().content().signature())
                    .toList();
            return "s" + Integer.toHexString(FileSignature.combine(signatures).hashCode());
        }
    }

    /** A run before it has been compared with the others. */
    private record Row(List<String> path, Submitter submitter, GradedRun run, List<Remark> notes) {}

    private static final int MAX_LISTED_FILES = 3;

    final List<Entry> entries;
    final List<Student> students;

    private Grades(List<Entry> entries, List<Student> students) {
        this.entries = entries;
        this.students = students;
    }

    /** Returns the messages for grades, including the messages for mystery answers and outages. */
    public static Messages messages(String language) {
        return Messages.of(language, "grade-messages", "mystery-messages", Outage.MESSAGES);
    }

    /** Finds and grades all submissions in the given files, directories and archives. */
    public static Grades read(List<Path> arguments, Assignment assignment) {
        return of(new Submissions(GradedRun::read, Submissions.DEFAULT_MAX_BYTES).scan(arguments), assignment);
    }

    static Grades of(List<Finding> arguments, Assignment assignment) {
        List<Roster.Submission> submissions = Roster.of(arguments);
        List<Row> rows = submissions.stream()
                .flatMap(submission -> rows(submission).stream())
                .toList();
        List<Entry> entries = compare(rows, assignment);

        List<Student> students = new ArrayList<>();
        for (Roster.Submission submission : submissions) {
            List<Entry> own = entries.stream()
                    .filter(entry -> entry.submitter().equals(submission.submitter()))
                    .toList();
            students.add(new Student(submission.submitter(), own, reasons(submission)));
        }
        students.sort(Comparator.comparing(student -> student.submitter().name(), String.CASE_INSENSITIVE_ORDER));
        return new Grades(entries, List.copyOf(students));
    }

    /** Returns a row for each run, or a single row that lists the files if the student didn't hand in a run. */
    private static List<Row> rows(Roster.Submission submission) {
        List<Finding> findings = submission.findings();
        List<Finding> otherFiles =
                findings.stream().flatMap(Finding::otherFiles).toList();
        List<Remark> notes = otherFiles.isEmpty() ? List.of() : List.of(Remark.note("other-files", list(otherFiles)));

        List<Row> rows = new ArrayList<>();
        for (Finding finding : findings.stream().flatMap(Finding::flatten).toList()) {
            finding.run().ifPresent(run -> rows.add(new Row(finding.path(), submission.submitter(), run, notes)));
        }
        if (!rows.isEmpty()) {
            return rows;
        }

        List<Finding> files = findings.stream()
                .flatMap(Finding::flatten)
                .filter(finding -> finding.kind() != Finding.Kind.CONTAINER)
                .toList();
        Remark reason = files.isEmpty() ? Remark.missing("empty") : Remark.missing("no-run", list(files));
        String signature =
                FileSignature.combine(files.stream().map(Finding::signature).toList());
        GradedRun placeholder = GradedRun.rejected(reason, RunContent.of(signature));
        return List.of(new Row(findings.get(0).path(), submission.submitter(), placeholder, List.of()));
    }

    /** Lists the first files by the names under which they were uploaded. */
    private static String list(List<Finding> files) {
        String names = files.stream()
                .limit(MAX_LISTED_FILES)
                .map(file -> CourseSystem.parseFlat(file.name())
                        .map(CourseSystem.Label::fileName)
                        .orElse(file.name()))
                .collect(Collectors.joining(", "));
        return Cli.printable(files.size() > MAX_LISTED_FILES ? names + ", ..." : names);
    }

    /** A submission can include unused copies of the lab's notebooks, whose empty prompts must not be counted. */
    private static List<WrittenReason> reasons(Roster.Submission submission) {
        List<List<WrittenReason>> byFile = submission.findings().stream()
                .flatMap(Finding::flatten)
                .map(Finding::reasons)
                .filter(reasons -> !reasons.isEmpty())
                .distinct()
                .toList();
        boolean hasWritten = byFile.stream().flatMap(List::stream).anyMatch(WrittenReason::isWritten);

        List<WrittenReason> kept = new ArrayList<>();
        for (List<WrittenReason> reasons : byFile) {
            boolean isUnused = reasons.stream()
                    .allMatch(reason -> reason.kind() == WrittenReason.Kind.PROMPTED && !reason.isWritten());
            if (!isUnused || (!hasWritten && kept.isEmpty())) {
                kept.addAll(reasons);
            }
        }
        return kept;
    }

    private static List<Entry> compare(List<Row> rows, Assignment assignment) {
        List<String> names = RunNames.derive(rows.stream().map(Row::path).toList());
        List<List<Remark>> duplicateRemarks = ComparedRun.compare(
                names,
                rows.stream().map(Row::submitter).toList(),
                rows.stream().map(Row::run).toList());

        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < rows.size(); i++) {
            Row row = rows.get(i);
            List<Remark> remarks = new ArrayList<>(duplicateRemarks.get(i));
            remarks.addAll(row.run().remarks());
            remarks.addAll(assignment.check(row.run()));
            remarks.addAll(row.notes());
            entries.add(new Entry(names.get(i), row.submitter(), row.run(), remarks));
        }
        entries.sort(Comparator.comparing(Entry::name, String.CASE_INSENSITIVE_ORDER));
        return List.copyOf(entries);
    }

    public int countStudents() {
        return students.size();
    }

    long countRunsWith(Remark.Kind kind) {
        return entries.stream().filter(entry -> entry.has(kind)).count();
    }

    public int exitCode() {
        if (countRunsWith(Remark.Kind.DISAGREES) > 0) {
            return Cli.ANOMALY;
        }
        return entries.stream().anyMatch(Entry::needsLook) ? Cli.INCOMPLETE : Cli.OK;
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
                    .with("longestMs", Math.round(run.longestStallSeconds() * 1000))
                    .with("stallsEnded", run.haveStallsEnded())
                    .with("submitter", entry.submitter.name())
                    .with("submitterId", entry.submitter.id().isEmpty() ? null : entry.submitter.id());

            List<Map<String, Object>> answers = run.answers().stream()
                    .map(MysteryAnswers.GradedAnswer::fields)
                    .toList();
            events.accept(answers.isEmpty() ? fields : fields.with("answers", answers));
        }
    }
}
