package scripts.crashtest.app.live;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Where an application's files go.
 *
 * @param run receives the instances' logs and state directories
 * @param cluster the data directory of the cluster, which only one run at a time can have
 */
public record AppDirectories(Path run, Path cluster) {
    /** Returns the files to which the application and the user's other commands have printed. */
    public List<Path> programLogs() {
        String names = "((app|companion)-\\d+|setup|sink-errors)\\.log|sink-\\d+\\.txt";
        File[] files = run.toFile().listFiles((directory, name) -> name.matches(names));
        return files == null
                ? List.of()
                : Stream.of(files).map(File::toPath).sorted().toList();
    }
}
