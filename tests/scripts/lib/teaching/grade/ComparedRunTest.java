package scripts.lib.teaching.grade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.events.Event;

/** Tests the detection of copied runs, and of runs that name another student. */
class ComparedRunTest {
    private static GradedRun run(String student, long firstFingerprint, long endFingerprint) {
        Set<Long> fingerprints =
                LongStream.range(firstFingerprint, endFingerprint).boxed().collect(Collectors.toSet());
        Event setup = new Event(Map.of("student", student));
        RunContent content = new RunContent(RunFiles.ALL, FileSignature.NONE, fingerprints, "checksum of " + student);
        return new GradedRun(
                setup,
                new Event(Map.of()),
                "en",
                Optional.of(Result.PASS),
                0,
                List.of(),
                List.of(),
                0,
                List.of(),
                content);
    }

    /** Returns a run whose events no longer match the checksum that the unedited run recorded. */
    private static GradedRun edited(GradedRun run, String student) {
        Event setup = new Event(Map.of("student", student));
        List<Remark> remarks = List.of(Remark.disagrees("changed", RunFiles.EVENTS));
        return new GradedRun(
                setup,
                new Event(Map.of()),
                "en",
                Optional.of(Result.PASS),
                0,
                List.of(),
                List.of(),
                0,
                remarks,
                run.content());
    }

    private static List<List<Remark>> detect(List<String> names, GradedRun... runs) {
        List<Submitter> submitters = IntStream.range(0, names.size())
                .mapToObj(i -> new Submitter(i, names.get(i), "", Optional.empty(), false))
                .toList();
        return ComparedRun.compare(names, submitters, List.of(runs));
    }

    private static List<List<String>> remarkKeys(List<String> names, GradedRun... runs) {
        return detect(names, runs).stream()
                .map(remarks -> remarks.stream().map(Remark::key).toList())
                .toList();
    }

    private static List<List<Remark.Kind>> remarkKinds(List<String> names, GradedRun... runs) {
        return detect(names, runs).stream()
                .map(remarks -> remarks.stream().map(Remark::kind).toList())
                .toList();
    }

    @Test
    void ignoresRunsWithFewSharedFingerprints() {
        assertEquals(
                List.of(List.of(), List.of()),
                remarkKeys(List.of("Ann", "Ben"), run("Ann", 0, 1000), run("Ben", 900, 2000)));
    }

    @Test
    void detectsCopyThatSharesHalfOfItsFingerprints() {
        assertEquals(
                List.of(List.of("copy"), List.of(), List.of("copy")),
                remarkKeys(List.of("Ann", "Ben", "Cleo"), run("", 0, 1000), run("", 5000, 6000), run("", 500, 1500)));
    }

    @Test
    void doesNotMatchStudentNameInsideLongerName() {
        assertEquals(
                List.of(List.of(), List.of()),
                remarkKeys(List.of("run-1", "Olivia"), run("Li", 0, 1000), run("Olivia", 2000, 3000)));
    }

    /** Two students can share a name, and a directory can spell it in another alphabet. */
    @Test
    void reportsMatchingNameWithoutCopyAsNote() {
        List<String> names =
                List.of("Anna Smith", "\u0410\u043d\u043d\u0430 \u041f\u0435\u0442\u0440\u043e\u0432\u0430");

        assertEquals(
                List.of(List.of(), List.of(Remark.Kind.NOTE)),
                remarkKinds(names, run("Anna Smith", 0, 1000), run("Anna", 2000, 3000)));
    }

    @Test
    void flagsExactCopyEvenIfAnEditedCopyComesFirst() {
        GradedRun run = run("B Student", 0, 1000);

        assertEquals(
                List.of(List.of("copy-of", "renamed"), List.of("copied"), List.of("copy-of", "student")),
                remarkKeys(List.of("studenta", "studentb", "studentc"), edited(run, "A Student"), run, run));
    }

    @Test
    void namesNoSourceIfNoRunNamesItsSubmitter() {
        GradedRun run = run("", 0, 1000);

        assertEquals(
                List.of(List.of("copy"), List.of("copy"), List.of("copy")),
                remarkKeys(List.of("student-a", "student-b", "student-c"), edited(run, ""), run, run));
    }

    /** The author edited their own results, and the other student renamed an earlier copy and renewed its checksums. */
    @Test
    void doesNotTakeAnIntactCopyForTheSource() {
        GradedRun author = edited(run("student-a", 0, 1000), "student-a");

        assertEquals(
                List.of(List.of("copy"), List.of("copy")),
                remarkKeys(List.of("student-a", "student-b"), author, run("student-b", 0, 1000)));
    }

    @Test
    void identifiesCopyByOriginalStudentName() {
        List<String> names = List.of("Ann Lee", "Ben");
        GradedRun run = run("Ann Lee", 0, 1000);

        assertEquals(List.of(List.of("copied"), List.of("copy-of", "student")), remarkKeys(names, run, run));

        Remark.Kind disagrees = Remark.Kind.DISAGREES;

        assertEquals(List.of(List.of(Remark.Kind.NOTE), List.of(disagrees, disagrees)), remarkKinds(names, run, run));
    }
}
