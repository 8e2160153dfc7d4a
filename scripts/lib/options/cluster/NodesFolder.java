//DEPS info.picocli:picocli:4.7.7

package scripts.lib.options.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Option;
import scripts.lib.cluster.embedded.LocalCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.HelpLayout;
import scripts.lib.core.cli.NamedCluster;

/** The option that names the data directory of the lab's own nodes. */
public final class NodesFolder {
    @HelpLayout.Group("Cluster options")
    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "Use this data directory for the local cluster (default: $$KRAFT_LAB_HOME/cluster, or"
                    + " ~/.kraft-lab/cluster if that variable isn't set).",
            defaultValue = "${KRAFT_LAB_HOME:-${sys:user.home}/.kraft-lab}/cluster")
    public Path dataDir;

    /** Refuses to change the local cluster if an option names another one. A variable may be meant for other work. */
    public static void requireNotMistakenFor(LocalCluster cluster, NamedCluster named, Cli.Common common) {
        if (!cluster.exists() || named.leadsTo(cluster.shape().bootstrap())) {
            return;
        }

        String problem =
                named.describe() + ", but this command works only on the local cluster in " + cluster.dataDir + ".";
        if (named.isTyped()) {
            throw new Cli.Exit(Cli.REFUSED, problem + " To use that one, remove the option.");
        }
        common.say("Warning: %s", problem);
    }

    /** Makes a command that also accepts an address use the cluster in --data-dir, unless the user has typed one. */
    public void connectIfTyped(Cli.Common common) throws IOException {
        if (!common.isTyped("--data-dir")
                || NamedCluster.find(common).filter(NamedCluster::isTyped).isPresent()) {
            return;
        }

        LocalCluster cluster = new LocalCluster(dataDir);
        Path clientFile = dataDir.resolve("client.properties");
        boolean hasOwnSettings = common.isTyped("--command-config");
        if (Files.exists(clientFile) && !hasOwnSettings) {
            common.options.commandConfig = clientFile;
        } else if (cluster.exists()) {
            common.useOnly(cluster.shape().bootstrap(), hasOwnSettings ? common.options.commandConfig : null);
        } else if (Files.isDirectory(dataDir)) {
            // With an empty directory, check-replicas fetches the replicas instead of reading the disks.
            String used = common.clients().addresses();
            common.say("Warning: there is no cluster in %s, so the command uses the one at %s.", dataDir, used);
        } else {
            throw new Cli.Exit(Cli.UNREACHABLE, "There is no cluster in " + dataDir + ". Check --data-dir.");
        }
    }
}
