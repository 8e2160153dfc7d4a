package scripts.lib.teaching.grade;

import java.util.*;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import scripts.lib.core.cli.Cli;

/** Names runs after the students who handed them in, as far as folders and files say that. */
final class RunNames {
    /** What Moodle adds to a student's name. */
    private static final String OF_MOODLE = "_\\d+_assignsubmission_.*";

    private RunNames() {}

    /** @param paths of each run, from what was named on the command line, as it was typed, down to the run */
    static List<String> of(List<List<String>> paths) {
        Map<String, Set<String>> inside = paths.stream()
                .filter(path -> path.size() > 1)
                .collect(Collectors.groupingBy(
                        path -> path.get(0), Collectors.mapping(path -> path.get(1), Collectors.toSet())));
        List<String> names = paths.stream()
                .map(path -> path.size() > 1 && inside.get(path.get(0)).size() > 1 ? path.get(1) : last(path.get(0)))
                .map(name -> name.replaceFirst("(?i)\\.zip$", "").replaceFirst(OF_MOODLE, ""))
                .toList();
        return IntStream.range(0, names.size())
                .mapToObj(i -> Cli.printable(
                        Collections.frequency(names, names.get(i)) == 1
                                ? names.get(i)
                                : names.get(i) + " (" + String.join("/", paths.get(i)) + ")"))
                .toList();
    }

    private static String last(String typed) {
        String[] parts = typed.replaceFirst("/+$", "").split("/");
        return parts[parts.length - 1];
    }
}
