//DEPS info.picocli:picocli:4.7.7

package scripts.lib.cluster.embedded;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;
import scripts.lib.core.cli.HelpLayout;
import scripts.lib.core.cli.Invocation;

/** The option that names the data directory of the lab's own nodes, and how to pass it on in advice. */
public final class NodesFolder {
    @HelpLayout.Group("Cluster options")
    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "Use this data directory for the local cluster (default: $$KRAFT_LAB_HOME/cluster, or"
                    + " ~/.kraft-lab/cluster if that variable isn't set).",
            defaultValue = "${KRAFT_LAB_HOME:-${sys:user.home}/.kraft-lab}/cluster")
    public Path dataDir;

    static Path defaultDataDir() {
        Path home = Path.of(System.getProperty("user.home"), ".kraft-lab");
        return Path.of(System.getenv().getOrDefault("KRAFT_LAB_HOME", home.toString()), "cluster")
                .toAbsolutePath()
                .normalize();
    }

    /**
     * Returns a {@code cluster} command in quotes, for use in advice. The command names the data directory unless that
     * is the default, because it would otherwise stop or delete another cluster.
     */
    static String quotedCommand(Path dataDir, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        if (!dataDir.equals(defaultDataDir())) {
            all.addAll(List.of("--data-dir", dataDir.toString()));
        }

        String command = Invocation.command("cluster", all);
        String quote = command.contains("'") ? "`" : "'";
        return quote + command + quote;
    }
}
