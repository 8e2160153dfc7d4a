package scripts;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scripts.lib.core.cli.Cli;
import support.TestCluster;

/** Runs the commands of {@link SecurityTest} against a single node whose certificate has expired. */
@Tag("shapes")
@Tag("nightly")
class ExpiredCertificateTest {
    private final Path dataDir = TestCluster.HOME.resolve("expired");

    @AfterEach
    void stopCluster() {
        TestCluster.cluster(dataDir, "down");
    }

    @Test
    void everyCommandNamesTheExpiredCertificate() throws Exception {
        TestCluster.down();
        TestCluster.cluster(dataDir, "up", "--timeouts", "fast", "--nodes", "1", "--security", "tls", "--expired")
                .exits(Cli.OK);
        String config = dataDir.resolve("client.properties").toString();

        for (SecurityTest.Attempt attempt : SecurityTest.attempts().toList()) {
            String[] args = TestCluster.with(attempt.args(), "-b", Cli.Common.LAB_NODES, "--command-config", config);
            SecurityTest.assertRefused(TestCluster.run(attempt.script(), args), "certificate expired");
        }
    }
}
