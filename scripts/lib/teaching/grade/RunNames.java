package scripts.lib.teaching.grade;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import scripts.lib.core.cli.Cli;

/** Derives a display name for each run from its path, which usually contains the student's name. */
final class RunNames {
    /** Moodle appends this suffix to the student's name. */
    private static final String MOODLE_SUFFIX = "_\\d+_assignsubmission_.*";

    private static final String ZIP_EXTENSION = "(?i)\\.zip$";

    private RunNames() {}

    /**
     * Returns the names in the order of the paths. If several runs have the same name, their paths are appended.
     *
     * @param paths for each run, the command-line argument followed by the directories and archives below it
     */
    static List<String> derive(List<List<String>> paths) {
        Map<String, Set<String>> childrenByArgument = paths.stream()
                .filter(path -> path.size() > 1)
                .collect(Collectors.groupingBy(
                        path -> path.get(0), Collectors.mapping(path -> path.get(1), Collectors.toSet())));
        List<String> shortNames =
                paths.stream().map(path -> shortName(path, childrenByArgument)).toList();

        List<String> names = new ArrayList<>();
        for (int i = 0; i < paths.size(); i++) {
            String name = shortNames.get(i);
            boolean isUnique = Collections.frequency(shortNames, name) == 1;
            names.add(Cli.printable(isUnique ? name : name + " (" + String.join("/", paths.get(i)) + ")"));
        }
        return names;
    }

    /** An argument with several children holds a class, so the child names the student. Otherwise the argument does. */
    private static String shortName(List<String> path, Map<String, Set<String>> childrenByArgument) {
        String argument = path.get(0);
        boolean holdsClass = path.size() > 1 && childrenByArgument.get(argument).size() > 1;
        String name = holdsClass ? path.get(1) : fileName(argument);
        return name.replaceFirst(ZIP_EXTENSION, "").replaceFirst(MOODLE_SUFFIX, "");
    }

    /** Returns the last segment of a command-line argument. */
    static String fileName(String argument) {
        String[] segments = argument.replaceFirst("/+$", "").split("/");
        return segments[segments.length - 1];
    }
}
