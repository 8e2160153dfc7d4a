package scripts.lib.cluster.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Without the C2 compiler, a broker starts sooner, but encrypts several times more slowly. */
class NodeCompilerTest {
    @ParameterizedTest
    @CsvSource({"NONE, true", "SASL, true", "TLS, false", "SASL_TLS, false"})
    void onlyABrokerWithoutTlsIsLimitedToC1(ClusterShape.Security security, boolean isLimited, @TempDir Path dataDir)
            throws Exception {
        LocalCluster cluster = new LocalCluster(dataDir);
        cluster.reshape(new ClusterShape(cluster.shape().nodes(), security));

        List<String> command = new ClusterSettings().settings(cluster).java(cluster.node(1));

        assertEquals(isLimited, command.contains("-XX:TieredStopAtLevel=1"), command.toString());
    }
}
