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

    public static Path defaultDataDir() {
        String home = System.getenv().getOrDefault("KRAFT_LAB_HOME", usualHome().toString());
        return Path.of(home, "cluster").toAbsolutePath().normalize();
    }

    private static Path usualHome() {
        return Path.of(System.getProperty("user.home"), ".kraft-lab");
    }

    /**
     * Returns a {@code cluster} command for use in advice. The command names any unusual data directory, because it
     * could otherwise stop or delete another cluster. That includes a directory in KRAFT_LAB_HOME, since the user may
     * have set that variable for one command only.
     */
    public static String command(Path dataDir, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        if (!dataDir.equals(defaultDataDir()) || !dataDir.equals(usualHome().resolve("cluster"))) {
            all.addAll(List.of("--data-dir", dataDir.toString()));
        }
        return Invocation.command("cluster", all);
    }

    /** Returns the same as {@link #command}, in quotes that the command itself doesn't contain. */
    static String quotedCommand(Path dataDir, String... arguments) {
        String command = command(dataDir, arguments);
        String quote = command.contains("'") ? "`" : "'";
        return quote + command + quote;
    }
}
