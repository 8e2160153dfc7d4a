//DEPS info.picocli:picocli:4.7.7

package scripts.lib.cluster.embedded;

import java.nio.file.Path;
import picocli.CommandLine.Option;
import scripts.lib.core.cli.HelpLayout;

/** The option that names the folder of the lab's own nodes. */
public final class NodesFolder {
    @HelpLayout.Group("Cluster options")
    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "Use this data directory for the local cluster (default: $$KRAFT_LAB_HOME/cluster, or"
                    + " ~/.kraft-lab/cluster if that variable isn't set).",
            defaultValue = "${KRAFT_LAB_HOME:-${sys:user.home}/.kraft-lab}/cluster")
    public Path dataDir;
}
