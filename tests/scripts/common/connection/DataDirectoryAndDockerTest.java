package scripts.common.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import scripts.KillNode;
import scripts.Lab;
import scripts.Nodes;
import scripts.lib.core.cli.Cli;
import support.TestCluster;
import support.TestCluster.Run;

/** Checks that --data-dir doesn't lead to Docker. A mock engine reports one stopped container of the lab. */
@Isolated("It sets a system property.")
class DataDirectoryAndDockerTest {
    private static final String CONTAINER = """
        {"Id": "one",
         "Config": {"Env": ["KAFKA_PROCESS_ROLES=broker,controller"],
                    "Labels": {"kraft-lab.node": "1", "com.docker.compose.service": "in-docker"}},
         "HostConfig": {"PortBindings": {"%d/tcp": []}},
         "NetworkSettings": {"Networks": {}},
         "State": {"Running": false, "Paused": false}}
        """;

    @TempDir
    Path directory;

    private HttpServer engine;
    private volatile boolean hasRequest;

    @BeforeEach
    void startEngine() throws IOException {
        engine = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        engine.createContext("/", this::respond);
        engine.start();

        // docker-java prefers a system property to the environment.
        System.setProperty("DOCKER_HOST", "tcp://127.0.0.1:" + port());
    }

    @AfterEach
    void stopEngine() {
        System.clearProperty("DOCKER_HOST");
        engine.stop(0);
    }

    @Test
    void aDataDirectoryWithoutNodesDoesNotSelectTheContainers() throws Exception {
        Run run = TestCluster.run(Nodes::run, "--data-dir=" + directory).exits(Cli.UNREACHABLE);

        assertFalse(run.out().contains("in-docker"), run.toString());
        assertFalse(hasRequest);
    }

    @Test
    void aDataDirectoryWithoutNodesKeepsTheNodeCommandsFromTheContainers() throws Exception {
        for (String[] action : new String[][] {{"1"}, {"--restore", "1"}}) {
            hasRequest = false;

            Run run = TestCluster.run(KillNode::run, TestCluster.with(action, "--dry-run", "--data-dir=" + directory));

            assertFalse(hasRequest, run.toString());
            assertTrue(run.err().contains("No local cluster"), run.toString());
        }
    }

    /** The missing scenario stops the lab after it has chosen its runtime. */
    @Test
    void theLabLooksForContainersOnlyWithoutADataDirectory() throws Exception {
        TestCluster.run(Lab::run, "--runtime=auto", "--scenario=no-such-file", "--data-dir=" + directory)
                .exits(Cli.USAGE);
        assertFalse(hasRequest);

        hasRequest = false;
        TestCluster.run(Lab::run, "--runtime=auto", "--scenario=no-such-file").exits(Cli.USAGE);
        assertTrue(hasRequest);
    }

    private void respond(HttpExchange exchange) throws IOException {
        hasRequest = true;
        boolean isList = exchange.getRequestURI().getPath().endsWith("/containers/json");
        byte[] body = (isList ? "[{\"Id\": \"one\"}]" : CONTAINER.formatted(port())).getBytes(UTF_8);

        try (exchange) {
            exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private int port() {
        return engine.getAddress().getPort();
    }
}
