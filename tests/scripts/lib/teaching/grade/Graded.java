package scripts.lib.teaching.grade;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Grades submissions without requiring a scenario, a seed or a level. */
final class Graded {
    static final Assignment ANY = new Assignment(Optional.empty(), Optional.empty(), Optional.empty());

    private Graded() {}

    static Grades read(List<Path> arguments) {
        return Grades.read(arguments, ANY);
    }

    static Grades read(List<Path> arguments, long maxExtractedBytes) {
        return Grades.of(new Submissions(GradedRun::read, maxExtractedBytes).scan(arguments), ANY);
    }
}
