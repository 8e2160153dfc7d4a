package scripts.killnode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.KillNode;
import support.PlantedBrokers;
import support.TestCluster;

/** Runs kill-node against a mock engine. Node 3 is the service kafka1, and nodes 1 and 2 share one port. */
@Tag("slow")
class OtherContainersTest {
    private static final String CONTAINER = """
        {"Id":"c1","Name":"/shop-kafka1-1","State":{"Running":true,"Paused":false},"NetworkSettings":{"Networks":{}},
         "Config":{"Labels":{"com.docker.compose.project":"shop","com.docker.compose.service":"kafka1"}},
         "HostConfig":{"AutoRemove":%s,"PortBindings":{"9092/tcp":[{"HostIp":"","HostPort":"%d"}]}}}
        """;

    @ParameterizedTest
    @CsvSource({
        "kafka1 --runtime=docker --mode=pause, true, 0, Node 3 is the container shop-kafka1-1 (shop).",
        "kafka1 --runtime=docker, true, 12, was started with --rm",
        "1 --runtime=docker, false, 12, No container on this machine matches node 1",
        "3, false, 10, --runtime docker is enough"
    })
    void actsOnlyOnAMatchingContainerThatCanBeRestored(
            String arguments, boolean isRemovedAtExit, int exitCode, String expected, @TempDir Path home)
            throws Exception {
        List<String> changes = Collections.synchronizedList(new ArrayList<>());
        HttpServer engine = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        try (var third = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
                var others = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            third.proxyPort = OptionalInt.of(others.port());
            third.portOfThird = OptionalInt.of(third.port());
            others.portOfThird = third.portOfThird;
            engine.createContext("/", exchange -> {
                String uri = exchange.getRequestURI().toString();
                if (!exchange.getRequestMethod().equals("GET")) {
                    changes.add(uri);
                }
                String list = uri.contains("kraft-lab") ? "[]" : "[{\"Id\":\"c1\"}]";
                String body =
                        uri.contains("/containers/json") ? list : CONTAINER.formatted(isRemovedAtExit, third.port());
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
                exchange.close();
            });
            engine.start();

            var environment = Map.of(
                    "DOCKER_HOST",
                    "tcp://127.0.0.1:" + engine.getAddress().getPort(),
                    "KRAFT_LAB_HOME",
                    home.toString());
            TestCluster.Child child = TestCluster.child(
                    environment, KillNode.class, TestCluster.with(arguments.split(" "), "-b", third.address()));

            assertEquals(exitCode, child.awaitExit(), child.text());
            assertTrue(child.text().contains(expected), child.text());
            assertEquals(exitCode == 0 ? List.of("/containers/c1/pause") : List.of(), changes);
        } finally {
            engine.stop(0);
        }
    }
}
