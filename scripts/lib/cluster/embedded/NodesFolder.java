//DEPS info.picocli:picocli:4.7.7

package scripts.lib.cluster.embedded;

import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The option that names the folder of the lab's own nodes. */
public final class NodesFolder {
    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "Data directory of the nodes (default: cluster/ in $$KRAFT_LAB_HOME, else in ~/.kraft-lab).",
            defaultValue = "${KRAFT_LAB_HOME:-${sys:user.home}/.kraft-lab}/cluster")
    public Path dataDir;
}
