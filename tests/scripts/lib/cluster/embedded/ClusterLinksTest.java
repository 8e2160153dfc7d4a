package scripts.lib.cluster.embedded;

import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.cluster.network.LinkRules;

/** Tests how nodes find each other with links and without. */
class ClusterLinksTest {
    @TempDir
    Path data;

    private Properties settings(int node, String kafka) throws IOException {
        LocalCluster cluster = new LocalCluster(data);
        NodeSpec spec = cluster.node(node).spec.withKafka(kafka);
        cluster.reshape(cluster.shape().with(spec));
        Properties settings = new Properties();
        settings.load(new StringReader(new ClusterOptions().settings(cluster).properties(cluster.node(node))));
        return settings;
    }

    private void addLinks() throws IOException {
        Path folder = Files.createDirectories(data.resolve(LinkRules.FOLDER));
        Files.writeString(folder.resolve(LinkRules.FILE), "");
    }

    private Map<String, String> hosts(int node) throws IOException {
        List<String> options = new ClusterLinks(data).options(node);
        assertEquals(1, options.size(), options.toString());
        Map<String, String> hosts = new TreeMap<>();
        for (String line : Files.readAllLines(Path.of(options.get(0).replaceFirst("-D[a-z.]+=", "")))) {
            String[] words = line.split(" ");
            hosts.put(words[1], words[0]);
        }
        return hosts;
    }

    @Test
    void eachNodeFindsTheOthersAtAnAddressOfItsOwn() throws Exception {
        assertEquals(List.of(), new ClusterLinks(data).options(3), "the default cluster needs none");
        addLinks();
        assertEquals("127.0.3.3", hosts(3).get("localhost"));
        Files.delete(data.resolve(LinkRules.FOLDER).resolve(LinkRules.FILE));
        assertEquals(List.of(), new ClusterLinks(data).options(3), "the same data without links");
    }

    @Test
    void clientsAreToldTheSameAddressesAsWithoutLinks() throws Exception {
        Properties without = settings(2, BrokerJars.OWN);
        assertEquals("CLIENT://127.0.0.1:29292,CONTROLLER://127.0.0.1:29293", without.get("listeners"));
        assertEquals("CLIENT://localhost:29292", without.get("advertised.listeners"));
        addLinks();
        Properties with = settings(2, BrokerJars.OWN);
        assertEquals(
                "CLIENT://127.0.2.2:29292,NODES://127.0.2.2:29294,CONTROLLER://127.0.2.2:29293", with.get("listeners"));
        assertEquals(
                "CLIENT://localhost:29292,NODES://localhost:29294,CONTROLLER://localhost:29293",
                with.get("advertised.listeners"),
                "watch-isr also asks controllers, which it finds in the metadata");
        assertEquals(
                "1@localhost:29193,2@localhost:29293,3@localhost:29393",
                with.get("controller.quorum.voters"),
                "data without a cluster.json has a static quorum");
    }

    /** It refuses to start otherwise. */
    @Test
    void anOlderKafkaDoesNotAdvertiseItsController() throws Exception {
        addLinks();
        assertEquals(
                "CLIENT://localhost:29292,NODES://localhost:29294",
                settings(2, "3.8.1").get("advertised.listeners"));
    }
}
