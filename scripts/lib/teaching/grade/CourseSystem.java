package scripts.lib.teaching.grade;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The course systems whose downloads are recognized, with the names that they give to files and directories. */
enum CourseSystem {
    /**
     * Moodle writes {@code Full Name_5170_assignsubmission_file}. That is either a directory or the prefix of a file's
     * name. The default group of a group assignment has no ID.
     */
    MOODLE("(?<name>.+?)(?:_(?<id>\\d+))?_assignsubmission_[a-z0-9]+(?:_(?<file>.*))?"),

    /**
     * Canvas writes {@code lastfirst_LATE_4101_990011_run.zip}, where the numbers identify the student and the file.
     * A text entry or a link has no file ID, and anonymous grading replaces the name and the ID with a pseudonym.
     */
    CANVAS("(?:(?<name>[\\p{L}\\p{M}\\p{N}_&&[^A-Z]]*?)_(?:LATE_)?(?<id>\\d+)|(?:LATE_)?(?<alias>anon_[A-Za-z0-9]+))"
            + "_(?:\\d{3,}_|(?=(?:text|link)\\.html$))(?<file>.+)"),

    /** ILIAS writes a directory {@code Last_First_login_6021} for each student. */
    ILIAS("(?<name>.+_.+_.+)_(?<id>\\d+)");

    /**
     * The parts of a name that a course system has generated.
     *
     * @param id the student's ID in the gradebook, or an empty string
     * @param fileName the name under which the student uploaded the file, or an empty string for a directory
     */
    record Label(CourseSystem system, String student, String id, boolean isLate, String fileName) {
        /** Returns a value that is equal for all files of one student. */
        String owner() {
            return system + "/" + id + "/" + student;
        }
    }

    /** File systems don't allow longer names, and a longer one in an archive would make the patterns slow. */
    private static final int MAX_NAME_LENGTH = 255;

    private final Pattern pattern;

    CourseSystem(String pattern) {
        this.pattern = Pattern.compile(pattern, Pattern.DOTALL);
    }

    Optional<Label> parse(String name) {
        Matcher parts = pattern.matcher(name);
        if (name.length() > MAX_NAME_LENGTH || !parts.matches()) {
            return Optional.empty();
        }

        String student = parts.group("name") == null ? parts.group("alias") : parts.group("name");
        String id = parts.group("id") == null ? "" : parts.group("id");
        String fileName = this == ILIAS || parts.group("file") == null ? "" : parts.group("file");
        boolean isLate =
                this == CANVAS && name.substring(0, parts.start("file")).matches("(.*_)?LATE_.*");
        return Optional.of(new Label(this, student, id, isLate, fileName));
    }

    /** Parses the name of a file in a download that has no directories. */
    static Optional<Label> parseFlat(String name) {
        return MOODLE.parse(name)
                .or(() -> CANVAS.parse(name))
                .filter(label -> !label.fileName().isEmpty());
    }
}
