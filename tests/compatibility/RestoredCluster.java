package compatibility;

import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import support.TestCluster;

/** Gives each test a healthy shared cluster. Afterwards, it repairs the cluster and deletes the test's topics. */
final class RestoredCluster implements BeforeEachCallback, AfterEachCallback {
    private Set<String> existingTopics;

    @Override
    public void beforeEach(ExtensionContext context) throws Exception {
        TestCluster.healthy();
        existingTopics = topics();
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        TestCluster.healthy();
        TestCluster.deleteTopics(
                topics().stream().filter(name -> !existingTopics.contains(name)).toList());
    }

    private static Set<String> topics() throws Exception {
        try (Admin admin = TestCluster.admin()) {
            return admin.listTopics().names().get();
        }
    }
}
