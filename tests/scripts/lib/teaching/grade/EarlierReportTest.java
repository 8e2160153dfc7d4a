package scripts.lib.teaching.grade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.Grade;
import scripts.lib.core.cli.Cli;
import support.TestCluster;

/** Tests that grading a class again doesn't lose the earlier report without the teacher's consent. */
class EarlierReportTest {
    @TempDir
    Path directory;

    private Path page;

    @BeforeEach
    void gradeFirstStudent() throws IOException {
        page = directory.resolve("grades.html");
        handInAndGrade("student-a_1");
    }

    private void handInAndGrade(String student) throws IOException {
        Files.writeString(directory.resolve(student + "_assignsubmission_file_report.pdf"), student);
        TestCluster.run(Grade::run, "" + directory, "--out", "" + page).exits(Cli.INCOMPLETE);
    }

    private Optional<Path> answer(String answer) throws IOException {
        return EarlierReport.protect(page, Optional.of(answer), Grades.messages("en"));
    }

    @Test
    void keepsEveryEarlierReportWithoutTerminal() throws Exception {
        String first = Files.readString(page);
        handInAndGrade("student-b_2");
        String second = Files.readString(page);
        handInAndGrade("student-c_3");

        assertEquals(first, Files.readString(directory.resolve("grades.old-1.html")));
        assertEquals(second, Files.readString(directory.resolve("grades.old-2.html")));
        assertEquals(4, Files.readAllLines(directory.resolve("grades.csv")).size());
    }

    @Test
    void doesNotCopyIdenticalReport() throws Exception {
        handInAndGrade("student-a_1");

        assertFalse(Files.exists(directory.resolve("grades.old-1.html")));
    }

    @Test
    void doesNotGradeKeptReport() throws Exception {
        handInAndGrade("student-b_2");

        assertEquals(2, Graded.read(List.of(directory)).students.size());
        try (Stream<Path> shellPattern = Files.list(directory)) {
            assertEquals(2, Graded.read(shellPattern.toList()).students.size());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"y", " Yes ", "\u0414\u0430"})
    void makesNoCopyIfTeacherAgrees(String answer) throws Exception {
        assertEquals(Optional.empty(), answer(answer));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "n", "maybe"})
    void exitsUnlessTeacherAgrees(String answer) {
        assertThrows(Cli.Exit.class, () -> answer(answer));
    }
}
