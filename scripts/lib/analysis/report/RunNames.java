package scripts.lib.analysis.report;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;

/** Renames compared runs that have the same name, so that a reader can tell them apart. */
final class RunNames {
    private RunNames() {}

    /** Adds as many parent directories as necessary. If a run was specified twice, its position is added too. */
    static void makeDistinct(List<ReportRun> runs) {
        List<Path> paths = runs.stream().map(RunNames::pathOf).toList();
        List<String> names =
                paths.stream().map(path -> shortestEnding(path, paths)).toList();
        for (int i = 0; i < runs.size(); i++) {
            String name = names.get(i);
            runs.get(i).name = Collections.frequency(names, name) == 1 ? name : name + " (" + (i + 1) + ")";
        }
    }

    private static Path pathOf(ReportRun run) {
        return run.folder == null
                ? Path.of(run.name)
                : run.folder.toAbsolutePath().normalize();
    }

    private static String shortestEnding(Path path, List<Path> all) {
        int count = path.getNameCount();
        for (int first = count - 1; first >= 0; first--) {
            Path ending = path.subpath(first, count);
            if (all.stream().noneMatch(other -> !other.equals(path) && other.endsWith(ending))) {
                return ending.toString();
            }
        }
        return path.toString();
    }
}
