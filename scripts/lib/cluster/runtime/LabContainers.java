package scripts.lib.cluster.runtime;

import java.util.List;

/**
 * Lists the lab's nodes with the docker command. A container from "docker compose run" has the labels of a node too, so
 * it is left out. A filter for oneoff=False won't work, because podman-compose doesn't set that label.
 */
public final class LabContainers {
    private static final String PROJECT_FILTER = "label=com.docker.compose.project=kraft-lab";
    private static final String ONE_OFF_FORMAT = "{{.Label \"com.docker.compose.oneoff\"}}";

    private LabContainers() {}

    /** Returns a command that prints one value, in Docker's format syntax, for each container with this label. */
    public static List<String> listCommand(String label, String format) {
        String line = ONE_OFF_FORMAT + ":" + format;
        return List.of(
                "docker", "ps", "-a", "--filter", PROJECT_FILTER, "--filter", "label=" + label, "--format", line);
    }

    /** Reads the output of {@link #listCommand}. */
    public static List<String> valuesOfNodes(String output) {
        return output.lines()
                .filter(line -> !line.startsWith("True:"))
                .map(line -> line.substring(line.indexOf(':') + 1))
                .toList();
    }
}
