package scripts.lib.teaching.grade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static scripts.lib.teaching.grade.TestArchives.bytes;
import static scripts.lib.teaching.grade.TestArchives.zip;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.Grade;
import scripts.lib.core.cli.Cli;
import support.TestCluster;

/** Tests that grades.csv is safe to open in a spreadsheet, and that it never replaces the teacher's work. */
class GradebookTest {
    private static final String MOODLE_WARNING = Grades.messages("en").text("grade.import-moodle") + "\n";

    private Path submissions;
    private Path csv;

    @BeforeEach
    void writeSubmission(@TempDir Path directory) throws IOException {
        submissions = directory;
        csv = directory.resolve("grades.csv");
        handIn("student-a_1");
    }

    private void handIn(String student) throws IOException {
        Files.writeString(submissions.resolve(student + "_assignsubmission_file_report.pdf"), student);
    }

    /** Writes the output into the graded directory, as "grade ." does. */
    private TestCluster.Run grade(String... options) {
        Stream<String> arguments = Stream.of("" + submissions, "--out", "" + submissions.resolve("grades.html"));
        return TestCluster.run(
                Grade::run, Stream.concat(arguments, Stream.of(options)).toArray(String[]::new));
    }

    @Test
    void warnsThatMoodleSkipsOrReplacesExistingGrades() {
        String warnings = grade().exits(Cli.INCOMPLETE).err();

        assertTrue(warnings.contains("Moodle skips students who already have a grade"), warnings);
    }

    @Test
    void keepsStudentsTextAsText() {
        Map<String, String> cellsByText = Map.of(
                "=1+1", "\"'=1+1\"",
                " +1", "\"' +1\"",
                "-a", "\"'-a\"",
                "@SUM(A1)", "\"'@SUM(A1)\"",
                "a;=1+1;\"=2", "\"a;'=1+1;'\"\"=2\"",
                "a\",b", "\"a\"\",b\"",
                "a\n=1", "\"a\\u" + "000a=1\"",
                "00123", "\"'00123\"",
                "student-a", "\"student-a\"");

        cellsByText.forEach((text, cell) -> assertEquals(cell, Gradebook.asText(text)));
    }

    @Test
    void writesUtf8ThatExcelRecognizes() throws Exception {
        byte[] download = zip(Map.of("=\u042f, \u00e4_7_assignsubmission_file/a;=1.pdf", bytes("%PDF")));
        Grades grades = Graded.read(List.of(Files.write(submissions.resolve("download.zip"), download)));

        assertEquals(
                "\ufeffIdentifier,Full name,Grade,Last modified (grade),Feedback comments\r\n"
                        + "Participant 7,\"'=\u042f, \u00e4\",,,\"no run, only other files\"\r\n",
                new Gradebook(grades, Grades.messages("en")).csv());
    }

    /** Scripts read the report's path from the last line of stdout, so the gradebook's path goes to stderr. */
    @Test
    void mentionsGradebookOnStderrIfOutputIsPiped() {
        TestCluster.Run run = grade().exits(Cli.INCOMPLETE);

        assertEquals("Gradebook: " + csv + "\n" + MOODLE_WARNING, run.err());
        assertTrue(run.out().endsWith(submissions.resolve("grades.html") + "\n"), run.out());
        assertFalse(run.out().contains("grades.csv"), run.out());
    }

    @Test
    void replacesItsOwnUneditedFile() throws Exception {
        grade().exits(Cli.INCOMPLETE);
        handIn("student-b_2");

        String keptNotice = "The earlier report was kept as " + submissions.resolve("grades.old-1.html") + ".\n";
        assertEquals(
                keptNotice + "Gradebook: " + csv + "\n" + MOODLE_WARNING,
                grade().exits(Cli.INCOMPLETE).err());
        assertEquals(3, Files.readAllLines(csv).size());
        assertTrue(Files.readString(csv).contains("Participant 2,"));
    }

    @Test
    void keepsFileWithMarks() throws Exception {
        grade().exits(Cli.INCOMPLETE);
        String marked = Files.readString(csv).replace("\"student-a\",,", "\"student-a\",10,");
        Files.writeString(csv, marked);

        for (int attempt = 1; attempt <= 2; attempt++) {
            assertTrue(grade().exits(Cli.INCOMPLETE).err().contains("grades.csv wasn't replaced"));
        }
        grade("--csv", "" + csv).exits(Cli.USAGE);
        assertEquals(marked, Files.readString(csv));

        Path other = submissions.resolve("other.csv");
        grade("--csv", "" + other).exits(Cli.INCOMPLETE);
        assertFalse(Files.readString(other).contains(",10,"));
    }

    /** A worksheet that was downloaded from Moodle can have the same columns and no marks yet. */
    @Test
    void keepsFileFromAnotherProgram() throws Exception {
        String worksheet = "\ufeffIdentifier,Full name,Grade,Last modified (grade),Feedback comments\r\n";
        Files.writeString(csv, worksheet);

        assertTrue(grade().exits(Cli.INCOMPLETE).err().contains("grades.csv wasn't replaced"));
        assertEquals(worksheet, Files.readString(csv));
    }
}
