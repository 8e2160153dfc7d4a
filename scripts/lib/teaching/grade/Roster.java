package scripts.lib.teaching.grade;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import scripts.lib.core.cli.Cli;
import scripts.lib.teaching.grade.CourseSystem.Label;

/** Assigns the scanned files to students, by the layout of a course system or else by the files' names. */
final class Roster {
    /** Everything that one student handed in. */
    record Submission(Submitter submitter, List<Finding> findings) {}

    /** The usual names of a directory or an archive that holds a class. */
    private static final Pattern CLASS_NAME = Pattern.compile("(?i)(.*[ _-])?(submissions|abgaben|class)\\b.*");

    /** In a team assignment, ILIAS puts the members' directories into a directory for the team. */
    private static final Pattern ILIAS_TEAM = Pattern.compile("Team[ _]\\d+");

    /** A download can include lists of participants and instructions next to the submissions. */
    private static final Pattern COURSE_FILE = Pattern.compile("(?i).*\\.(csv|xlsx?)|README\\.md");

    /** Matches the part of a file's name that follows the student's name. */
    private static final String FILE_SUFFIX =
            "(?i)(?<=.)([ _-](events|ledger|verdict))?(\\.tar)?\\.[a-z][a-z0-9]{0,4}$|(?<=.)\\.7z$";

    /** The lab creates its runs in this directory, so its subdirectories belong to one student. */
    private static final String RUNS_DIRECTORY = "runs";

    /** The findings of one student. The label is absent if no course system named them. */
    private record Group(String name, Optional<Label> label, List<Finding> findings) {
        String id() {
            return label.map(Label::id).orElse("");
        }
    }

    private final Map<String, Group> groups = new LinkedHashMap<>();

    private Roster() {}

    static List<Submission> of(List<Finding> arguments) {
        Roster roster = new Roster();
        Optional<CourseSystem> system = detectSystem("", arguments);
        for (int i = 0; i < arguments.size(); i++) {
            Finding argument = arguments.get(i);
            Optional<Label> label = system.flatMap(known -> known.parse(argument.name()));
            if (label.isPresent()) {
                roster.addLabeled(argument, label.get());
            } else if (!isGradedElsewhere(argument)) {
                roster.addArgument(argument, i);
            }
        }
        return roster.submissions();
    }

    private void addArgument(Finding argument, int position) {
        if (containsDownload(argument)) {
            addDownload(argument);
        } else if (holdsClass(argument)) {
            addClass(argument);
        } else {
            add("argument " + position, plainName(argument), Optional.empty(), argument);
        }
    }

    private void addClass(Finding holder) {
        addOwnRun(holder);

        Optional<Finding> wrapped = wrappedClass(holder);
        for (Finding child : holder.children()) {
            if (wrapped.filter(child::equals).isPresent()) {
                addClass(child);
            } else {
                addUnlabeled(child);
            }
        }
    }

    private static boolean holdsClass(Finding finding) {
        boolean isNamedAsClass = CLASS_NAME.matcher(finding.name()).matches()
                && finding.run().isEmpty()
                && !finding.children().isEmpty();
        return isNamedAsClass
                || childrenWithRun(finding).size() > 1
                || wrappedClass(finding).isPresent();
    }

    /** Archives often wrap the class in another directory. */
    private static Optional<Finding> wrappedClass(Finding finding) {
        List<Finding> candidates = finding.children().size() == 1 ? finding.children() : childrenWithRun(finding);
        if (candidates.size() != 1) {
            return Optional.empty();
        }

        Finding inner = candidates.get(0);
        boolean isOneStudent = Stream.concat(Stream.of(inner), inner.children().stream())
                .anyMatch(entry -> entry.name().equals(RUNS_DIRECTORY));
        return !isOneStudent && holdsClass(inner) ? Optional.of(inner) : Optional.empty();
    }

    private static List<Finding> childrenWithRun(Finding finding) {
        return finding.children().stream().filter(Finding::containsRun).toList();
    }

    private static boolean containsDownload(Finding finding) {
        return finding.flatten()
                .anyMatch(inner -> detectSystem(inner.name(), entries(inner)).isPresent());
    }

    /** Descends to the outermost directories that a course system has filled. */
    private void addDownload(Finding finding) {
        addOwnRun(finding);

        List<Finding> entries = entries(finding);
        Optional<CourseSystem> system = detectSystem(finding.name(), entries);
        for (Finding entry : entries) {
            Optional<Label> label = system.flatMap(known -> known.parse(entry.name()));
            if (label.isPresent()) {
                addLabeled(entry, label.get());
            } else if (containsDownload(entry)) {
                addDownload(entry);
            } else if (!isCourseFile(entry)) {
                addUnlabeled(entry);
            }
        }
    }

    /** Returns the children, with the members of each ILIAS team in place of the team. */
    private static List<Finding> entries(Finding finding) {
        return finding.children().stream()
                .flatMap(child -> isTeam(child) ? child.children().stream() : Stream.of(child))
                .toList();
    }

    private static boolean isTeam(Finding finding) {
        return ILIAS_TEAM.matcher(finding.name()).matches()
                && finding.run().isEmpty()
                && finding.children().stream()
                        .anyMatch(member ->
                                CourseSystem.ILIAS.parse(member.name()).isPresent());
    }

    private static Optional<CourseSystem> detectSystem(String parentName, List<Finding> entries) {
        return Stream.of(CourseSystem.values())
                .filter(system -> isFilledBy(system, parentName, entries))
                .findFirst();
    }

    /**
     * Only Moodle's names are unmistakable. A student's own name for a file, such as {@code kafka_lab_run_2}, can
     * resemble the others. Most entries must therefore match, and each ID must belong to one name.
     */
    private static boolean isFilledBy(CourseSystem system, String parentName, List<Finding> entries) {
        List<Label> labels = entries.stream()
                .filter(entry -> entry.children().stream()
                        .noneMatch(child -> system == CourseSystem.ILIAS && isIliasList(child)))
                .flatMap(entry -> system.parse(entry.name()).stream())
                .toList();
        if (labels.isEmpty() || system == CourseSystem.MOODLE) {
            return !labels.isEmpty();
        }

        long candidates = entries.stream().filter(entry -> !isCourseFile(entry)).count();
        List<Label> identified =
                labels.stream().filter(label -> !label.id().isEmpty()).toList();
        boolean hasUniqueIds = countDistinct(identified, Label::id) == countDistinct(identified, Label::owner);
        boolean isClass = countDistinct(labels, Label::student) > 1
                || CLASS_NAME.matcher(parentName).matches();
        return 2L * labels.size() >= candidates && hasUniqueIds && isClass;
    }

    /** ILIAS puts this directory below one with the assignment's title, which can resemble a student's directory. */
    private static boolean isIliasList(Finding finding) {
        return List.of("Submissions", "Abgaben").contains(finding.name());
    }

    private static long countDistinct(List<Label> labels, Function<Label, String> part) {
        return labels.stream().map(part).distinct().count();
    }

    private static boolean isCourseFile(Finding finding) {
        return finding.kind() == Finding.Kind.OTHER_FILE
                && COURSE_FILE.matcher(finding.name()).matches();
    }

    /** Returns true for the further files of a run, and for a report that lies next to the runs. */
    private static boolean isGradedElsewhere(Finding finding) {
        return finding.kind() == Finding.Kind.RUN_FILE && finding.run().isEmpty();
    }

    /** Adds a run whose files lie between the students' entries. */
    private void addOwnRun(Finding holder) {
        if (holder.run().isPresent()) {
            add("run " + holder.path(), plainName(holder), Optional.empty(), holder.withoutChildren());
        }
    }

    private void addLabeled(Finding finding, Label label) {
        add(label.owner(), label.student(), Optional.of(label), finding);
    }

    /** Entries that differ only in their extension, such as a zip file and a PDF, belong to one student. */
    private void addUnlabeled(Finding finding) {
        if (!isGradedElsewhere(finding)) {
            List<String> parent = finding.path().subList(0, finding.path().size() - 1);
            add(parent + "/" + plainName(finding), plainName(finding), Optional.empty(), finding);
        }
    }

    /** A directory keeps its whole name, because {@code first.last} is a common form of a login. */
    private static String plainName(Finding finding) {
        boolean isFile = finding.kind() != Finding.Kind.CONTAINER || Submissions.isArchive(finding.name());
        return isFile ? finding.name().replaceFirst(FILE_SUFFIX, "") : finding.name();
    }

    private void add(String key, String name, Optional<Label> label, Finding finding) {
        groups.computeIfAbsent(key, unused -> new Group(name, label, new ArrayList<>()))
                .findings()
                .add(finding);
    }

    private List<Submission> submissions() {
        List<Submission> submissions = new ArrayList<>();
        for (Group group : groups.values()) {
            Submitter submitter = new Submitter(
                    submissions.size(),
                    Cli.printable(uniqueName(group)),
                    group.id(),
                    group.label().map(Label::system),
                    group.label().filter(Label::isLate).isPresent());
            submissions.add(new Submission(submitter, group.findings()));
        }
        return submissions;
    }

    /** Remarks refer to students by name, so namesakes also get their ID or their path. */
    private String uniqueName(Group group) {
        long namesakes = groups.values().stream()
                .filter(other -> other.name().equals(group.name()))
                .count();
        if (namesakes == 1) {
            return group.name();
        }

        String path = String.join("/", group.findings().get(0).path());
        return group.name() + " (" + (group.id().isEmpty() ? path : group.id()) + ")";
    }
}
