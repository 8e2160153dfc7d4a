package support;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import scripts.lib.cluster.embedded.BrokerJars;
import scripts.lib.core.cli.Cli;

/**
 * Downloads the programs that only the soak tests use. This must happen before the lanes start, because a lane's
 * network namespace has no route to a repository. If a download fails, the tests that need it are skipped.
 */
public final class SoakDownloads {
    public static final String KAFKAJS = "kafkajs@2.2.4";

    private static final List<String> OLDER_KAFKA_VERSIONS = List.of("3.7.2", "3.9.1", "4.0.1");

    private SoakDownloads() {}

    static void fetch(Consumer<String> problems) throws InterruptedException {
        for (String version : OLDER_KAFKA_VERSIONS) {
            try {
                BrokerJars.classPath(version);
            } catch (Cli.Exit e) {
                problems.accept(e.getMessage());
            }
        }

        ProcessBuilder npm = new ProcessBuilder("npm", "cache", "add", KAFKAJS)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        try {
            if (npm.start().waitFor() != 0) {
                problems.accept("npm couldn't download " + KAFKAJS + ".");
            }
        } catch (IOException e) {
            problems.accept("npm isn't installed, so " + KAFKAJS + " is unavailable.");
        }
    }
}
