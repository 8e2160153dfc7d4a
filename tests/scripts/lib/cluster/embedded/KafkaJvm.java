package scripts.lib.cluster.embedded;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import scripts.lib.core.cli.Jvm;
import support.TestCluster;

/** Builds the JVM command for Kafka nodes that tests start directly. It uses the lab's CDS archive if one exists. */
public final class KafkaJvm {
    private KafkaJvm() {}

    /** Returns the command without its last argument, which is the node's properties file. */
    public static List<String> command() throws IOException {
        Path unusedDataDir = TestCluster.HOME.resolve("none");
        ClassArchive archive = new ClassArchive(unusedDataDir, BrokerJars.OWN);
        archive.settleClassPath();

        List<String> command = new ArrayList<>(List.of(ClassArchive.java(), "-Xmx256m"));
        command.addAll(Jvm.LIGHTWEIGHT_OPTIONS);
        // The options of node 1 would also record the class list for a new archive.
        command.addAll(archive.options(new LocalCluster(unusedDataDir).node(2)));
        command.add("kafka.Kafka");
        return command;
    }
}
