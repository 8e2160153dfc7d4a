package scripts.lib.cluster.embedded;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import scripts.lib.core.cli.Jvm;
import support.TestCluster;

/** Lets nodes outside the lab's cluster start from the lab's CDS archive, if there is one. */
public final class KafkaJvm {
    private KafkaJvm() {}

    /** Returns the command of a node up to its file of settings. */
    public static List<String> command() throws IOException {
        Path unused = TestCluster.HOME.resolve("none");
        ClassArchive archive = new ClassArchive(unused, BrokerJars.OWN);
        archive.settleClassPath();
        List<String> command = new ArrayList<>(List.of(ClassArchive.java(), "-Xmx256m"));
        command.addAll(Jvm.LIGHT);
        command.addAll(archive.options(new LocalCluster(unused).node(2))); // node 1 would list its classes
        command.add("kafka.Kafka");
        return command;
    }
}
