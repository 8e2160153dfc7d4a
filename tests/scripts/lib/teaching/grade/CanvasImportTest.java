package scripts.lib.teaching.grade;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.Grade;
import scripts.lib.core.cli.Cli;
import support.TestCluster;

/** Canvas erases a score whose cell is empty, so no file that it accepts may have such a cell. */
class CanvasImportTest {
    private static final String HEADER = "\ufeffStudent,ID,SIS User ID,SIS Login ID,Section,kraft-lab";

    private Path directory;
    private Path gradebook;
    private Path forCanvas;

    @BeforeEach
    void gradeThreeStudents(@TempDir Path temp) throws IOException {
        directory = Files.createDirectory(temp.resolve("submissions"));
        gradebook = directory.resolve("grades.csv");
        forCanvas = directory.resolve("grades-canvas.csv");
        for (String upload : List.of("studenta_4100_990010", "studentb_4101_990011", "studentc_4102_990012")) {
            Files.writeString(directory.resolve(upload + "_report.pdf"), upload);
        }

        grade().exits(Cli.INCOMPLETE);
    }

    private TestCluster.Run grade() {
        return TestCluster.run(Grade::run, "" + directory, "--out", "" + directory.resolve("grades.html"));
    }

    private void mark(int id, String mark) throws IOException {
        Files.writeString(gradebook, Files.readString(gradebook).replace(id + ",,", id + "," + mark + ","));
    }

    /** Canvas rejects a file without the column Section. */
    @Test
    void writesNothingThatCanvasAcceptsBeforeThereAreMarks() throws IOException {
        grade().exits(Cli.INCOMPLETE);

        assertFalse(Files.readString(gradebook).contains("Section"));
        assertFalse(Files.exists(forCanvas));
    }

    @Test
    void listsOnlyTheMarkedStudents() throws IOException {
        mark(4100, "0");
        mark(4101, " ");
        String marked = Files.readString(gradebook);

        String notices = grade().exits(Cli.INCOMPLETE).err();

        assertEquals(List.of(HEADER, "\"studenta\",4100,,,,0"), Files.readAllLines(forCanvas));
        assertTrue(notices.contains("marks for 1 of 3 students: " + forCanvas), notices);
        assertEquals(marked, Files.readString(gradebook));
    }

    @Test
    void keepsAnEarlierFileAndDoesNotGradeIt() throws IOException {
        mark(4100, "9");
        grade().exits(Cli.INCOMPLETE);
        String earlier = Files.readString(forCanvas);
        mark(4102, "EX");
        grade().exits(Cli.INCOMPLETE);

        String notices = grade().exits(Cli.INCOMPLETE).err();

        assertEquals(earlier + "\"studentc\",4102,,,,EX\r\n", Files.readString(forCanvas));
        assertEquals(earlier, Files.readString(Path.of(forCanvas + ".before-1")));
        assertFalse(Files.exists(Path.of(forCanvas + ".before-2")));
        assertTrue(notices.contains("2 of 3 students"), notices);
    }

    @Test
    void readsTheFileOfAGermanSpreadsheet() throws IOException {
        String submission = Files.readAllLines(gradebook).get(1).replaceFirst(".*,", "");
        Files.writeString(
                gradebook,
                "Student;ID;Mark;Feedback;Submission\r\nm\u00fcller;4100;7,5;\"a; b\";" + submission
                        + "\r\nb;4101;;\r\n",
                ISO_8859_1);

        grade().exits(Cli.INCOMPLETE);

        assertEquals(List.of(HEADER, "\"studenta\",4100,,,,\"7,5\""), Files.readAllLines(forCanvas));
    }

    @Test
    void refusesTheMarksOfAnotherClass() throws IOException {
        mark(4100, "9");
        Files.writeString(gradebook, Files.readString(gradebook) + "other,7,10,\r\n");

        assertTrue(grade().exits(Cli.USAGE).err().contains("has a mark for the ID 7"));
        assertFalse(Files.exists(forCanvas));
    }

    @Test
    void doesNotExportTheMarksOfAnEarlierAssignment() throws IOException {
        mark(4100, "9");
        Files.writeString(directory.resolve("studenta_4100_990010_report.pdf"), "The next week's report");
        grade().exits(Cli.INCOMPLETE);

        String notices = grade().exits(Cli.INCOMPLETE).err();

        assertFalse(Files.exists(forCanvas));
        assertTrue(notices.contains("wasn't replaced"), notices);
    }
}
