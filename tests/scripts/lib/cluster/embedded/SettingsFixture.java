package scripts.lib.cluster.embedded;

import java.io.IOException;
import java.nio.file.Path;

/** Shows tests of other rooms what the embedded cluster's nodes start from. */
public final class SettingsFixture {
    private SettingsFixture() {}

    /** Returns the server.properties of a node. */
    public static String of(int node, Timeouts timeouts) throws IOException {
        ClusterSettings options = new ClusterSettings();
        options.timeouts = timeouts;
        LocalCluster cluster = new LocalCluster(Path.of("/nowhere"));
        return options.settings(cluster).properties(cluster.node(node));
    }
}
