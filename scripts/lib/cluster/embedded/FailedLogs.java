package scripts.lib.cluster.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.OwnFiles;

/**
 * Keeps the logs that an error message names. Before the user reads the message, a run may delete its nodes, or restart
 * one with a new log. Each node has at most one copy, which only 'cluster delete' removes.
 */
public final class FailedLogs {
    private FailedLogs() {}

    /** Returns the same failure, but with the path of a copy in place of each node's log. */
    public static Cli.Exit keep(Cli.Exit failure, LocalCluster cluster) {
        String message = failure.getMessage();
        for (LocalNode node : cluster.nodes()) {
            if (message.contains(node.log.toString())) {
                message = message.replace(node.log.toString(), copy(node).toString());
            }
        }
        return new Cli.Exit(failure.code, message);
    }

    private static Path copy(LocalNode node) {
        try {
            OwnFiles.replaceSecret(pathOf(node), new String(Files.readAllBytes(node.log), UTF_8));
            return pathOf(node);
        } catch (IOException diskIsFull) {
            return node.log;
        }
    }

    /** Finds the copies by name, because a failed first start leaves no record of the cluster's nodes. */
    static void deleteAll(Path dataDir) {
        File[] copies = dataDir.toFile().listFiles((parent, name) -> name.matches("failed-kafka\\d+\\.log"));
        if (copies != null) {
            List.of(copies).forEach(File::delete);
        }
    }

    private static Path pathOf(LocalNode node) {
        return node.folder.resolveSibling("failed-" + node.name + ".log");
    }
}
