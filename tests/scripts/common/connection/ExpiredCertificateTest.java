package scripts.common.connection;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import support.OwnCluster;
import support.TestCluster;

/** Runs the commands of {@link SecurityTest} against a single node whose certificate has expired. */
@Tag("shapes")
@Tag("nightly")
class ExpiredCertificateTest {
    private final Path dataDir = TestCluster.HOME.resolve("expired");
    private final OwnCluster cluster = new OwnCluster(dataDir);

    @AfterEach
    void stopCluster() {
        TestCluster.cluster(dataDir, "down");
    }

    @Test
    void everyCommandNamesTheExpiredCertificate() throws Exception {
        cluster.upUnchecked("--timeouts", "fast", "--nodes", "1", "--security", "tls", "--expired");
        String config = dataDir.resolve("client.properties").toString();

        for (SecurityTest.Attempt attempt : SecurityTest.attempts().toList()) {
            String[] args = TestCluster.with(attempt.args(), "-b", cluster.bootstrap(), "--command-config", config);
            SecurityTest.assertRefused(TestCluster.run(attempt.script(), args), "certificate expired");
        }
    }
}
