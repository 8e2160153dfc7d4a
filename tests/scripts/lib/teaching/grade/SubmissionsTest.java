package scripts.lib.teaching.grade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that runs are found in whatever students hand in, and that a zip file can do no harm. */
class SubmissionsTest {
    private static final byte[] VERDICT = "{\"verdict\":\"pass\"}".getBytes(StandardCharsets.UTF_8);

    @TempDir
    Path folder;

    private static byte[] zip(Map<String, byte[]> files, Charset names) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes, names)) {
            for (Map.Entry<String, byte[]> file : new TreeMap<>(files).entrySet()) {
                zip.putNextEntry(new ZipEntry(file.getKey()));
                zip.write(file.getValue());
                zip.closeEntry();
            }
        }
        return bytes.toByteArray();
    }

    private static byte[] zip(Map<String, byte[]> files) throws IOException {
        return zip(files, StandardCharsets.UTF_8);
    }

    private Path file(String name, byte[] bytes) throws IOException {
        return Files.write(folder.resolve(name), bytes);
    }

    private static List<String> names(Grades grades) {
        return grades.entries.stream().map(Grades.Entry::name).toList();
    }

    private static String remarks(Grades grades) {
        return grades.entries.stream()
                .map(entry -> Grades.texts(entry, Remark.Kind.MISSING, Grades.messages("en")))
                .toList()
                .toString();
    }

    @Test
    void asMoodlePacksThem() throws Exception {
        byte[] all = zip(Map.of(
                "Ann Lee_12_assignsubmission_file_/run.zip", zip(Map.of("20261222-1000/verdict.json", VERDICT)),
                "Ben_13_assignsubmission_file_/verdict.json", VERDICT,
                "Cleo_14_assignsubmission_file_/essay.pdf", VERDICT,
                "__MACOSX/Ben_13_assignsubmission_file_/._verdict.json", VERDICT));
        Grades grades = Grades.read(List.of(file("class.zip", all)));
        assertEquals(List.of("Ann Lee", "Ben", "Cleo"), names(grades));
        assertTrue(remarks(grades).contains("No run is in it"), remarks(grades));
    }

    @Test
    void severalArgumentsAreNamedAfterThemselves() throws Exception {
        Path ann = file("ann.zip", zip(Map.of("runs/1/verdict.json", VERDICT)));
        Path ben = file("ben.zip", zip(Map.of("runs/1/verdict.json", VERDICT, "runs/2/verdict.json", VERDICT)));
        assertEquals(
                List.of("ann", "ben (" + ben + "/runs/1)", "ben (" + ben + "/runs/2)"),
                names(Grades.read(List.of(ann, ben))));
    }

    @Test
    void noEntryDecidesWhereItIsWritten() throws Exception {
        Path inner = Files.createDirectory(folder.resolve("inner"));
        byte[] evil = zip(Map.of("../../escaped/verdict.json", VERDICT, "/tmp/escaped/verdict.json", VERDICT));
        Grades grades = Grades.read(List.of(Files.write(inner.resolve("evil.zip"), evil)));
        assertEquals(2, grades.entries.size());
        assertFalse(Files.exists(folder.resolve("escaped")) || Files.exists(Path.of("/tmp/escaped")));
    }

    @Test
    void whatUnpacksToTooMuchIsRefused() throws Exception {
        Path bomb = file("bomb.zip", zip(Map.of("events.jsonl", new byte[5 << 20])));
        assertTrue(Files.size(bomb) < 10_000, "it is small");
        Grades grades = Grades.read(List.of(bomb), 1 << 20);
        assertTrue(remarks(grades).contains("it unpacks to more than 1 MB"), remarks(grades));
    }

    /** Thirty large runs are no bomb, and one that is too large is refused alone. */
    @Test
    void theLimitIsThatOfARun() throws Exception {
        byte[] large = new byte[700 << 10];
        Path all = file(
                "class.zip",
                zip(Map.of(
                        "Ann/events.jsonl", large, "Ben/events.jsonl", large, "Cleo/events.jsonl", new byte[2 << 20])));
        Grades grades = Grades.read(List.of(all), 1 << 20);
        assertEquals(List.of("Ann", "Ben", "Cleo"), names(grades));
        assertEquals(1, remarks(grades).split("it unpacks to more than", -1).length - 1, remarks(grades));
    }

    @Test
    void namesThatBeginWithASlash() throws Exception {
        Path odd = file("odd.zip", zip(Map.of("/", VERDICT, "/verdict.json", VERDICT)));
        Path good = file("good.zip", zip(Map.of("verdict.json", VERDICT)));
        Grades grades = Grades.read(List.of(odd, good));
        assertEquals(List.of("good", "odd"), names(grades));
        assertFalse(remarks(grades).contains("cannot be read"), remarks(grades));
    }

    @Test
    void aRunBesideTheFoldersOfOthersHasAName() throws Exception {
        Map<String, byte[]> files =
                Map.of("verdict.json", VERDICT, "Ann/verdict.json", VERDICT, "Ben/1/verdict.json", VERDICT);
        assertEquals(List.of("Ann", "Ben", "class"), names(Grades.read(List.of(file("class.zip", zip(files))))));
    }

    @Test
    void whateverOneCausesTheOthersAreRead() throws Exception {
        List<String> read = new ArrayList<>(), refused = new ArrayList<>();
        Submissions.Reader reader = new Submissions.Reader() {
            @Override
            public void read(List<String> names, Path run) {
                if (names.contains("Ann")) {
                    throw new IllegalStateException("a fault of ours");
                }
                read.add(names.get(1));
            }

            @Override
            public void refuse(List<String> names, Remark why) {
                refused.add(names.get(1) + ": " + why.in(Grades.messages("en")));
            }
        };
        byte[] all = zip(Map.of("Ann/verdict.json", VERDICT, "Ben/verdict.json", VERDICT));
        new Submissions(reader, 1 << 20).read(file("class.zip", all));
        assertEquals(List.of("Ben"), read);
        assertEquals(List.of("Ann: It cannot be read: a fault of ours."), refused);
    }

    /** A student adds the page to the zip file, and report leaves a page of several runs where it is called. */
    @Test
    void aPageBesideRunsIsNoRun() throws Exception {
        Path students = Files.createDirectory(folder.resolve("class"));
        Path ann = Files.createDirectory(students.resolve("Ann"));
        byte[] run = zip(Map.of("1/verdict.json", VERDICT));
        for (Path place : List.of(students, ann)) {
            Files.write(place.resolve("report.html"), VERDICT);
        }
        Files.write(ann.resolve("run.zip"), run);
        Files.write(Files.createDirectory(students.resolve("Ben")).resolve("notebook.ipynb"), VERDICT);
        List<String> expected = List.of("Ann", "Ben");
        assertEquals(expected, names(Grades.read(List.of(students))));
        Map<String, byte[]> files = Map.of(
                "report.html", VERDICT, "Ann/report.html", VERDICT, "Ann/run.zip", run, "Ben/notebook.ipynb", VERDICT);
        assertEquals(expected, names(Grades.read(List.of(file("class.zip", zip(files))))));
    }

    @Test
    void foldersAreNotCountedAsZipFilesWithinEachOther() throws Exception {
        byte[] run = zip(Map.of("a/b/c/d/e/f/verdict.json", VERDICT));
        Path all = file("class.zip", zip(Map.of("Ann/b/c/d/e/f/g/run.zip", run, "Ben/run.zip", run)));
        Grades grades = Grades.read(List.of(all));
        assertEquals(List.of("Ann", "Ben"), names(grades));
        assertFalse(remarks(grades).contains("No run is in it"), remarks(grades));
    }

    @Test
    void whatIsNoZipFileKeepsNobodyFromTheOthers() throws Exception {
        Path broken = file("broken.zip", VERDICT);
        Path rar = file("run.rar", VERDICT);
        Path good = file("good.zip", zip(Map.of("verdict.json", VERDICT)));
        Grades grades = Grades.read(List.of(broken, rar, good));
        assertEquals(List.of("broken", "good", "run.rar"), names(grades));
        assertTrue(remarks(grades).contains("It is not a zip file"), remarks(grades));
        assertEquals(14, grades.exitCode());
    }

    @Test
    void namesThatWindowsWrites() throws Exception {
        Charset dos = Charset.forName("IBM866");
        byte[] all = zip(
                Map.of(
                        "\u0410\u043d\u043d\u0430/verdict.json",
                        VERDICT,
                        "\u0411\u043e\u0440\u0438\u0441/verdict.json",
                        VERDICT),
                dos);
        assertEquals(
                List.of("\u0410\u043d\u043d\u0430", "\u0411\u043e\u0440\u0438\u0441"),
                names(Grades.read(List.of(file("dos.zip", all)))));
    }
}
