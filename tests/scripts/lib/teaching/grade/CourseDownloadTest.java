package scripts.lib.teaching.grade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static scripts.lib.teaching.grade.TestArchives.bytes;
import static scripts.lib.teaching.grade.TestArchives.filesOf;
import static scripts.lib.teaching.grade.TestArchives.gzip;
import static scripts.lib.teaching.grade.TestArchives.tar;
import static scripts.lib.teaching.grade.TestArchives.unpacked;
import static scripts.lib.teaching.grade.TestArchives.zip;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.lab.PlantedSubmission;
import support.TestOrder;

/** Tests that each student in a course system's download gets a row, an ID and the right result. */
@Order(TestOrder.LONG)
class CourseDownloadTest {
    private static final byte[] NO_CONTENT = {};
    private static final int TERMINAL_COLUMNS = 100;

    private static Path runA;
    private static Path runB;
    private static Path runC;

    @TempDir
    Path directory;

    @BeforeAll
    static void writeRuns(@TempDir Path runs) throws Exception {
        runA = new PlantedSubmission(1, "A Student", "en").write(runs.resolve("a"));
        runB = new PlantedSubmission(2, "B Student", "en").write(runs.resolve("b"));
        runC = new PlantedSubmission(3, "C Student", "en").write(runs.resolve("c"));
    }

    /** Grades the download as a zip file and as a directory, which must give the same results. */
    private Grades grade(String name, Map<String, byte[]> files) throws IOException {
        Grades zipped = Graded.read(List.of(Files.write(directory.resolve(name + ".zip"), zip(files))));
        Grades unpacked = Graded.read(List.of(unpacked(files, directory.resolve(name))));

        assertEquals(csv(zipped), csv(unpacked));
        return zipped;
    }

    private static List<String> csv(Grades grades) {
        return new Gradebook(grades, Grades.messages("en"))
                .csv()
                .substring(1)
                .lines()
                .toList();
    }

    private static List<String> results(Grades grades) {
        StudentResults results = new StudentResults(grades, Grades.messages("en"));
        return grades.students.stream()
                .map(student -> student.submitter().name() + ": " + results.result(student))
                .toList();
    }

    @Test
    void gradesCanvasDownload() throws Exception {
        Map<String, byte[]> edited = filesOf(runA, "run/");
        edited.replaceAll((name, content) -> bytes(new String(content, StandardCharsets.UTF_8)
                .replace("A Student", "D Student")
                .replace("\"lost\" : 0", "\"lost\" : 1")));

        Map<String, byte[]> files = new TreeMap<>(filesOf(runC, "studentc_4102_990012_"));
        files.put("studenta_4100_990010_run.zip", zip(filesOf(runA, "run/")));
        files.put("studenta_4100_990020_screenshot.png", bytes("picture"));
        files.put("studentb_4101_990011_run.tar.gz", gzip(tar(filesOf(runB, "run/"))));
        files.put("studentd_4103_990013_lab.zip", zip(edited));
        files.put("studente_LATE_4104_990014_run-1.zip", zip(filesOf(runA, "run/")));
        files.put("studentf_4105_990015_events-1.jsonl", Files.readAllBytes(runA.resolve("events.jsonl")));
        files.put("studentg_4106_990016_report.pdf", bytes("%PDF"));
        files.put("studenth_4107_text.html", bytes("<p>Sorry</p>"));

        Grades grades = grade("submissions", files);

        assertEquals("""
            8 students: 3 are fine, 5 need a look.

            STUDENT   ID    LAB      RESULT
            studenta  4100  classic  fine
            studentb  4101  classic  fine
            studentc  4102  classic  fine
            studentd  4103  classic  a copy of studenta's run, with the name and figures changed
            studente  4104  classic  a copy of studenta's run (handed in late)
            studentf  4105  classic  only events.jsonl, copied from studenta's run
            studentg  4106  -        no run, only report.pdf
            studenth  4107  -        no run, only text.html
            """, new StudentResults(grades, Grades.messages("en")).format(TERMINAL_COLUMNS));
        assertEquals(
                List.of(
                        "Student,ID,Mark,Feedback,Submission",
                        "\"studenta\",4100,,\"fine\","
                                + grades.students.getFirst().checksum()),
                csv(grades).subList(0, 2));
        assertTrue(new Gradebook(grades, Grades.messages("en"))
                .importAdvice()
                .orElseThrow()
                .contains("run this command again"));
        assertEquals("studenta_4100_990010_run", grades.entries.get(0).name());
        assertEquals(8, grades.entries.size());
        assertEquals(Cli.ANOMALY, grades.exitCode());

        try (Stream<Path> arguments = Files.list(directory.resolve("submissions"))) {
            assertEquals(csv(grades), csv(Graded.read(arguments.sorted().toList())));
        }
    }

    @Test
    void theFeedbackNamesNoOtherStudent() throws Exception {
        Map<String, byte[]> renamed = filesOf(runA, "");
        renamed.replaceAll((name, content) ->
                bytes(new String(content, StandardCharsets.UTF_8).replace("A Student", "D Student")));
        Map<String, byte[]> disagreeing = filesOf(runB, "");
        disagreeing.remove("SHA256SUMS");
        disagreeing.compute(
                "verdict.json",
                (name, content) ->
                        bytes(new String(content, StandardCharsets.UTF_8).replace("B Student", "A Student")));

        String upload = "_assignsubmission_file/";
        Map<String, byte[]> files = new TreeMap<>();
        files.put("A Student_1" + upload + "run.zip", zip(filesOf(runA, "")));
        files.put("B Student_2" + upload + "run.zip", zip(disagreeing));
        files.put("D Student_4" + upload + "run.zip", zip(renamed));
        files.put("E Student_5" + upload + "run.zip", zip(filesOf(runA, "")));
        files.put("F Student_6" + upload + "events.jsonl", Files.readAllBytes(runA.resolve("events.jsonl")));
        files.put("G Student_7" + upload + "with A Student.pdf", bytes("%PDF"));
        files.put("H Student_8" + upload + "run.zip", zip(filesOf(runC, "")));
        files.put("I Student_9" + upload + "run.zip", zip(filesOf(runC, "")));
        Grades grades = grade("download", files);

        for (String language : List.of("en", "ru")) {
            List<String> rows = new Gradebook(grades, Grades.messages(language))
                    .csv()
                    .lines()
                    .skip(1)
                    .toList();
            assertEquals(files.size(), rows.size());
            rows.forEach(row -> assertEquals(1, row.split("Student", -1).length - 1, row));
        }
        assertEquals("Participant 1,\"A Student\",,,\"fine\"", csv(grades).get(1));
        assertEquals(
                "Participant 5,\"E Student\",,,\"a copy of another student's run\"",
                csv(grades).get(4));
        assertTrue(results(grades).contains("E Student: a copy of A Student's run"), results(grades)::toString);
    }

    @Test
    void gradesMoodleDownloadWithAndWithoutFolders() throws Exception {
        for (String separator : List.of("/", "_/", "_")) {
            Map<String, byte[]> files =
                    new TreeMap<>(filesOf(runB, "B Student_5171_assignsubmission_file" + separator));
            files.put("A Student_5170_assignsubmission_file" + separator + "run.zip", zip(filesOf(runA, "")));
            files.put("A Student_5170_assignsubmission_onlinetext" + separator + "onlinetext.html", bytes("Done"));
            files.put("A Student_5172_assignsubmission_file" + separator + "report.pdf", bytes("%PDF"));

            assertEquals(
                    List.of(
                            "Identifier,Full name,Grade,Last modified (grade),Feedback comments",
                            "Participant 5170,\"A Student (5170)\",,,\"fine\"",
                            "Participant 5172,\"A Student (5172)\",,,\"no run, only other files\"",
                            "Participant 5171,\"B Student\",,,\"fine\""),
                    csv(grade("download-" + separator.replace('/', 'd'), files)));
        }
    }

    /** The assignment's title and one student's own directory also have the form of a student's directory. */
    @Test
    void gradesIliasDownload() throws Exception {
        String list = "Kafka_Lab_Sheet_3/Abgaben/";
        Map<String, byte[]> files = new TreeMap<>(filesOf(runA, list + "Student_A_sa_6021/my_kafka_run_2/"));
        files.put(list + "Team 7/Student_B_sb_6022/run.tgz", gzip(tar(filesOf(runB, ""))));
        files.put(list + "Student_C_sc_6023/", NO_CONTENT);
        files.put("Kafka_Lab_Sheet_3/Kafka_Lab_Sheet_3.xlsx", bytes("participants"));

        assertEquals(
                List.of(
                        "usr_id,name,mark,comment",
                        "6021,\"Student_A_sa\",,\"fine\"",
                        "6022,\"Student_B_sb\",,\"fine\"",
                        "6023,\"Student_C_sc\",,\"no files\""),
                csv(grade("download", files)));
    }

    @Test
    void doesNotTakeDatesForIds() throws Exception {
        Map<String, byte[]> files = Map.of(
                "studenta_2026_1222_run.zip", zip(filesOf(runA, "")),
                "studentb_2026_1223_run.zip", zip(filesOf(runB, "")));

        assertEquals(
                List.of(
                        "Student,ID,Mark,Feedback",
                        "\"studenta_2026_1222_run\",,,\"fine\"",
                        "\"studentb_2026_1223_run\",,,\"fine\""),
                csv(grade("submissions", files)));
    }

    @Test
    void givesEveryKindOfSubmissionARow() throws Exception {
        byte[] nested = zip(filesOf(runC, ""));
        for (int depth = 0; depth < 6; depth++) {
            nested = zip(Map.of("inner.zip", nested));
        }

        Map<String, byte[]> files = new TreeMap<>(filesOf(runA, "all/student-a/"));
        files.put("all/student-a.pdf", bytes("notes"));
        files.put("all/student-b_events.jsonl", Files.readAllBytes(runB.resolve("events.jsonl")));
        files.put("all/student-c/", NO_CONTENT);
        files.put("all/student-d.zip", editDirectoryEntry(/* offset= */ 8));
        files.put("all/student-e.zip", editDirectoryEntry(/* offset= */ 16));
        files.put("all/student-f.zip", nested);
        files.put("all/student-g.7z", bytes("7z"));
        files.put("all/student-h.pdf", bytes("%PDF"));
        files.put("all/student-i.pdf", bytes("%PDF"));
        files.put("all/student-j/events.jsonl", NO_CONTENT);
        files.put("all/.DS_Store", bytes("metadata"));

        assertEquals(
                List.of(
                        "student-a: fine",
                        "student-b: only events.jsonl",
                        "student-c: no files",
                        "student-d: unreadable: it is encrypted",
                        "student-e: unreadable: verdict.json is damaged",
                        "student-f: unreadable: its archives are nested more than 6 deep",
                        "student-g: an archive in an unsupported format",
                        "student-h: no run, only student-h.pdf; the same files as student-i",
                        "student-i: no run, only student-i.pdf; the same files as student-h",
                        "student-j: only events.jsonl"),
                results(grade("download", files)));
    }

    /** Flips a bit in a zip file's central directory. Offset 8 marks the file as encrypted, and 16 is its CRC. */
    private static byte[] editDirectoryEntry(int offset) throws IOException {
        byte[] zip = zip(Map.of("verdict.json", bytes("{}")));
        zip[new String(zip, StandardCharsets.ISO_8859_1).lastIndexOf("PK\u0001\u0002") + offset] ^= 1;
        return zip;
    }

    @Test
    void bareEventsFileDoesNotHideTheOtherStudents() throws Exception {
        Map<String, byte[]> files = new TreeMap<>(filesOf(runA, "student-a/"));
        files.putAll(filesOf(runB, "student-b/"));
        files.put("events.jsonl", Files.readAllBytes(runC.resolve("events.jsonl")));

        assertEquals(
                List.of("download: only events.jsonl", "student-a: fine", "student-b: fine"),
                results(grade("download", files)));
    }

    @Test
    void studentMayHandInTheSameRunTwice() throws Exception {
        Map<String, byte[]> files = new TreeMap<>(filesOf(runA, "student-x_1_assignsubmission_file/run/"));
        files.put("student-x_1_assignsubmission_file/run.zip", zip(filesOf(runA, "")));

        assertEquals(List.of("student-x: 2 submissions: fine"), results(grade("download", files)));
    }

    /** Without a course system, a directory can hold a group of students instead of one student. */
    @Test
    void findsCopiesInsideOneDirectoryOfUnknownLayout() throws Exception {
        Map<String, byte[]> files = new TreeMap<>(filesOf(runA, "group-1/student-x/"));
        files.putAll(filesOf(runA, "group-1/student-y/"));
        files.putAll(filesOf(runB, "group-2/student-z/"));

        Grades grades = Graded.read(List.of(unpacked(files, directory)));

        assertEquals(2, grades.countRunsWith(Remark.Kind.DISAGREES));
        assertTrue(results(grades).get(0).contains("student-y"), results(grades).get(0));
    }

    @Test
    void countsTheGuessesOfALabByHand() throws Exception {
        String guess = "{\"ts\":\"2026-11-23T12:00:00.000000Z\",\"source\":\"guess\",\"type\":\"guess\","
                + "\"question\":\"lost\",\"guess\":\"10\"}\n";
        String events = Files.readString(runA.resolve("events.jsonl")).replaceAll(".*\"type\":\"phase\".*\n", "");
        Map<String, byte[]> files = Map.of(
                "events.jsonl", bytes(guess + events),
                "ledger.jsonl", Files.readAllBytes(runA.resolve("ledger.jsonl")));

        Grades grades = grade("student-a", files);

        assertEquals(
                List.of("student-a", "-", "by hand", "fine; 1 guess made"),
                new StudentResults(grades, Grades.messages("en")).cells(grades.students.get(0)));
    }

    @Test
    void damagedVerdictDoesNotHideACopy() throws Exception {
        Map<String, byte[]> files = new TreeMap<>(filesOf(runA, "A Student/"));
        files.putAll(filesOf(runA, "student-x/"));
        files.put("student-x/verdict.json", bytes("{"));

        assertEquals(
                List.of("A Student: fine", "student-x: a copy of A Student's run"), results(grade("download", files)));
    }
}
