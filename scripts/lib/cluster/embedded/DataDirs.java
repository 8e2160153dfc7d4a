package scripts.lib.cluster.embedded;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import scripts.lib.core.cli.Invocation;

/** Knows the default data directory of the local cluster, and how to name another one in advice. */
public final class DataDirs {
    private DataDirs() {}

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
