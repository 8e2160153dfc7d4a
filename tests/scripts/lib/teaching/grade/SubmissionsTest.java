package scripts.lib.teaching.grade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static scripts.lib.teaching.grade.TestArchives.bytes;
import static scripts.lib.teaching.grade.TestArchives.zip;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;

/** Tests that runs are found in any layout of directories and zip files, and that extraction is safe. */
class SubmissionsTest {
    private static final int ONE_MB = 1 << 20;
    private static final byte[] VERDICT = "{\"verdict\":\"pass\"}".getBytes(StandardCharsets.UTF_8);

    @TempDir
    Path directory;

    private Path writeFile(String name, byte[] bytes) throws IOException {
        return Files.write(directory.resolve(name), bytes);
    }

    private static List<String> names(Grades grades) {
        return grades.entries.stream().map(Grades.Entry::name).toList();
    }

    private static String missingRemarks(Grades grades) {
        return grades.entries.stream()
                .map(entry -> entry.describeRemarks(Remark.Kind.MISSING, Grades.messages("en")))
                .toList()
                .toString();
    }

    @Test
    void findsRunsInMoodleArchive() throws Exception {
        byte[] classZip = zip(Map.of(
                "Ann Lee_12_assignsubmission_file_/run.zip", zip(Map.of("20261222-1000/verdict.json", VERDICT)),
                "Ben_13_assignsubmission_file_/verdict.json", VERDICT,
                "Cleo_14_assignsubmission_file_/essay.pdf", VERDICT,
                "__MACOSX/Ben_13_assignsubmission_file_/._verdict.json", VERDICT));

        Grades grades = Graded.read(List.of(writeFile("class.zip", classZip)));

        assertEquals(List.of("Ann Lee", "Ben", "Cleo"), names(grades));
        assertTrue(missingRemarks(grades).contains("doesn't contain a run"), missingRemarks(grades));
    }

    @Test
    void namesRunsAfterTheirArguments() throws Exception {
        Path ann = writeFile("ann.zip", zip(Map.of("runs/1/verdict.json", VERDICT)));
        Path ben = writeFile("ben.zip", zip(Map.of("runs/1/verdict.json", VERDICT, "runs/2/verdict.json", VERDICT)));

        assertEquals(
                List.of("ann", "ben (" + ben + "/runs/1)", "ben (" + ben + "/runs/2)"),
                names(Graded.read(List.of(ann, ben))));
    }

    @Test
    void preventsPathTraversal() throws Exception {
        Path inner = Files.createDirectory(directory.resolve("inner"));
        byte[] traversalZip = zip(Map.of("../../escaped/verdict.json", VERDICT, "/tmp/escaped/verdict.json", VERDICT));

        Grades grades = Graded.read(List.of(Files.write(inner.resolve("evil.zip"), traversalZip)));

        assertEquals(2, grades.entries.size());
        assertFalse(Files.exists(directory.resolve("escaped")) || Files.exists(Path.of("/tmp/escaped")));
    }

    @Test
    void rejectsZipBomb() throws Exception {
        Path bomb = writeFile("bomb.zip", zip(Map.of("events.jsonl", new byte[5 * ONE_MB])));
        assertTrue(Files.size(bomb) < 10_000, "the compressed file must be small");

        Grades grades = Graded.read(List.of(bomb), ONE_MB);

        assertTrue(missingRemarks(grades).contains("it unpacks to more than 1 MB"), missingRemarks(grades));
    }

    /** A class may exceed the limit in total. Only the run that exceeds it on its own is rejected. */
    @Test
    void appliesSizeLimitPerRun() throws Exception {
        byte[] large = new byte[700 << 10];
        Path classZip = writeFile(
                "class.zip",
                zip(Map.of(
                        "Ann/events.jsonl",
                        large,
                        "Ben/events.jsonl",
                        large,
                        "Cleo/events.jsonl",
                        new byte[2 * ONE_MB])));

        Grades grades = Graded.read(List.of(classZip), ONE_MB);

        assertEquals(List.of("Ann", "Ben", "Cleo"), names(grades));
        assertEquals(1, missingRemarks(grades).split("it unpacks to more than", -1).length - 1, missingRemarks(grades));
    }

    @Test
    void acceptsEntryNamesWithLeadingSlash() throws Exception {
        Path odd = writeFile("odd.zip", zip(Map.of("/", VERDICT, "/verdict.json", VERDICT)));
        Path good = writeFile("good.zip", zip(Map.of("verdict.json", VERDICT)));

        Grades grades = Graded.read(List.of(odd, good));

        assertEquals(List.of("good", "odd"), names(grades));
        assertFalse(missingRemarks(grades).contains("couldn't be read"), missingRemarks(grades));
    }

    @Test
    void namesTopLevelRunAfterZipFile() throws Exception {
        Map<String, byte[]> files =
                Map.of("verdict.json", VERDICT, "Ann/verdict.json", VERDICT, "Ben/1/verdict.json", VERDICT);

        assertEquals(List.of("Ann", "Ben", "class"), names(Graded.read(List.of(writeFile("class.zip", zip(files))))));
    }

    @Test
    void continuesAfterExceptionInOneRun() throws Exception {
        Submissions.RunReader reader = run -> {
            if (Files.exists(run.resolve("ledger.jsonl"))) {
                throw new IllegalStateException("a bug");
            }
            return GradedRun.read(run);
        };
        byte[] classZip = zip(Map.of("student-a/ledger.jsonl", VERDICT, "student-b/verdict.json", VERDICT));

        List<Finding> findings = new Submissions(reader, ONE_MB).scan(List.of(writeFile("class.zip", classZip)));
        Grades grades = Grades.of(findings, Graded.ANY);

        assertEquals(List.of("student-a", "student-b"), names(grades));
        assertEquals(
                "[[The submission couldn't be read: a bug.], [events.jsonl is missing, so the checks that need it were"
                        + " skipped.]]",
                missingRemarks(grades));
    }

    /** Each of the inner archives is within the limit on its own. */
    @Test
    void limitsTheTotalSizeOfNestedArchives() throws Exception {
        Map<String, byte[]> archives = new TreeMap<>();
        for (int i = 0; i < 20; i++) {
            archives.put(i + ".tgz", TestArchives.gzip(TestArchives.tar(Map.of("zeros", new byte[900 << 10]))));
        }
        byte[] classZip =
                zip(Map.of("student-a.zip", zip(archives), "student-b.zip", zip(Map.of("verdict.json", VERDICT))));

        Grades grades = Graded.read(List.of(writeFile("class.zip", classZip)), ONE_MB);

        assertTrue(missingRemarks(grades).contains("it unpacks to more than 16 MB"), missingRemarks(grades));
        assertEquals("pass", grades.students.get(1).entries().get(0).run().verdict());
    }

    /** Students add reports to their zip files, and the report command writes comparisons to the working directory. */
    @Test
    void ignoresReportsNextToRuns() throws Exception {
        Path students = Files.createDirectory(directory.resolve("class"));
        Path ann = Files.createDirectory(students.resolve("Ann"));
        byte[] run = zip(Map.of("1/verdict.json", VERDICT));
        for (Path parent : List.of(students, ann)) {
            Files.write(parent.resolve("report.html"), VERDICT);
        }
        Files.write(ann.resolve("run.zip"), run);
        Files.write(Files.createDirectory(students.resolve("Ben")).resolve("notebook.ipynb"), VERDICT);

        List<String> expected = List.of("Ann", "Ben");
        assertEquals(expected, names(Graded.read(List.of(students))));

        Map<String, byte[]> files = Map.of(
                "report.html", VERDICT, "Ann/report.html", VERDICT, "Ann/run.zip", run, "Ben/notebook.ipynb", VERDICT);
        assertEquals(expected, names(Graded.read(List.of(writeFile("class.zip", zip(files))))));
    }

    @Test
    void doesNotCountDirectoriesTowardZipDepthLimit() throws Exception {
        byte[] run = zip(Map.of("a/b/c/d/e/f/verdict.json", VERDICT));
        Path classZip = writeFile("class.zip", zip(Map.of("Ann/b/c/d/e/f/g/run.zip", run, "Ben/run.zip", run)));

        Grades grades = Graded.read(List.of(classZip));

        assertEquals(List.of("Ann", "Ben"), names(grades));
        assertFalse(missingRemarks(grades).contains("doesn't contain a run"), missingRemarks(grades));
    }

    @Test
    void continuesAfterCorruptOrUnsupportedArchive() throws Exception {
        Path corrupt = writeFile("broken.zip", bytes("damaged"));
        Path rar = writeFile("run.rar", bytes("Rar!"));
        Path good = writeFile("good.zip", zip(Map.of("verdict.json", VERDICT)));

        Grades grades = Graded.read(List.of(corrupt, rar, good));

        assertEquals(List.of("broken", "good", "run.rar"), names(grades));
        assertTrue(missingRemarks(grades).contains("unsupported format. Only zip, tar"), missingRemarks(grades));
        assertEquals(Cli.INCOMPLETE, grades.exitCode());
    }

    @Test
    void decodesCyrillicEntryNamesFromWindows() throws Exception {
        Charset dos = Charset.forName("IBM866");
        byte[] classZip = zip(
                Map.of(
                        "\u0410\u043d\u043d\u0430/verdict.json",
                        VERDICT,
                        "\u0411\u043e\u0440\u0438\u0441/verdict.json",
                        VERDICT),
                dos);

        assertEquals(
                List.of("\u0410\u043d\u043d\u0430", "\u0411\u043e\u0440\u0438\u0441"),
                names(Graded.read(List.of(writeFile("dos.zip", classZip)))));
    }
}
