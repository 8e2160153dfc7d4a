//DEPS org.apache.commons:commons-csv:1.14.1

package scripts.lib.teaching.grade;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TextFile;

/**
 * The file that Canvas imports. Canvas erases a student's score if the mark is empty, so the file lists only the
 * students whom the teacher has marked. It has no feedback, because Canvas imports text only into the notes of the
 * whole course.
 *
 * @param students the number of marked students
 */
public record CanvasImport(Path file, String csv, int students) {
    private record Mark(String value, String submission) {
        boolean isFor(Grades.Student student) {
            return student != null && student.checksum().equals(submission);
        }
    }

    /** Returns nothing unless the teacher has entered marks for these submissions, and not for another assignment. */
    public static Optional<CanvasImport> of(Grades grades, Path gradebook) throws IOException {
        Map<String, Mark> marksById = Files.isRegularFile(gradebook) ? readMarks(gradebook) : Map.of();
        Map<String, Grades.Student> students = new HashMap<>();
        grades.students.forEach(student -> students.put(student.submitter().id(), student));
        if (marksById.entrySet().stream().noneMatch(mark -> mark.getValue().isFor(students.get(mark.getKey())))) {
            return Optional.empty();
        }

        StringBuilder csv = new StringBuilder(GradeFiles.CANVAS_HEADER + "kraft-lab" + Gradebook.LINE_END);
        marksById.forEach((id, mark) -> {
            Cli.require(
                    mark.isFor(students.get(id)),
                    gradebook + " has a mark for the ID " + Cli.printable(id) + ", but the marked submission isn't"
                            + " among these. Remove that mark, or choose another file with --csv.");
            csv.append(Gradebook.asText(students.get(id).submitter().name()) + ",")
                    .append(CSVFormat.DEFAULT.format(id, null, null, null, mark.value))
                    .append(Gradebook.LINE_END);
        });

        String name =
                String.valueOf(gradebook.getFileName()).replaceFirst("(?i)\\.csv$", "") + GradeFiles.CANVAS_SUFFIX;
        return Optional.of(new CanvasImport(gradebook.resolveSibling(name), csv.toString(), marksById.size()));
    }

    /** A spreadsheet may have changed the separator, and the encoding of the names, which aren't read. */
    private static Map<String, Mark> readMarks(Path gradebook) throws IOException {
        String text = TextFile.withoutMarks(new String(Files.readAllBytes(gradebook), StandardCharsets.UTF_8));
        CSVFormat format = CSVFormat.EXCEL
                .builder()
                .setDelimiter(text.lines().limit(1).anyMatch(header -> header.contains(";")) ? ';' : ',')
                .setHeader()
                .setTrim(true)
                .get();

        Map<String, Mark> marksById = new LinkedHashMap<>();
        try (CSVParser rows = CSVParser.parse(text, format)) {
            for (CSVRecord row : rows) {
                String id = row.isSet("ID") ? row.get("ID") : "";
                String mark = row.isSet("Mark") ? row.get("Mark") : "";
                if (!id.isEmpty() && !mark.isBlank()) {
                    marksById.put(id, new Mark(mark, row.isSet("Submission") ? row.get("Submission") : ""));
                }
            }
        } catch (IOException | UncheckedIOException e) {
            throw new Cli.Exit(Cli.USAGE, "Cannot read the marks in " + gradebook + ". Save it as a CSV file again.");
        }
        return marksById;
    }

    /** Returns true if the file already has these marks. */
    public boolean isWritten() throws IOException {
        return Files.isRegularFile(file)
                && Arrays.equals(Files.readAllBytes(file), csv.getBytes(StandardCharsets.UTF_8));
    }
}
