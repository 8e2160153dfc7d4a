package compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import support.TestCluster.Run;

/** Shows that --data-dir no longer leads to Docker. A mock engine reports one stopped container of the lab. */
@Tag("releases")
class DockerCompatibilityTest {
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

    @Change
    void aDataDirectoryWithoutNodesDoesNotSelectTheContainers(Version version) throws Exception {
        Run run = version.run("nodes --data-dir", directory).exits(version.expects(Cli.OK, Cli.UNREACHABLE));

        assertEquals(version.expects(true, false), run.out().contains("in-docker"), run.toString());
        assertEquals(version.expects(true, false), hasRequest);
    }

    @Change
    void aDataDirectoryWithoutNodesKeepsTheNodeCommandsFromTheContainers(Version version) throws Exception {
        for (String command : List.of("kill-node", "start-node")) {
            hasRequest = false;

            Run run = version.run(command + " 1 --dry-run --data-dir", directory);

            assertEquals(version.expects(true, false), hasRequest, run.toString());
            assertEquals(version.expects(false, true), run.err().contains("No local cluster"), run.toString());
        }
    }

    /** The missing scenario stops the lab after it has chosen its runtime. */
    @Change
    void theLabLooksForContainersOnlyWithoutADataDirectory(Version version) throws Exception {
        version.run("lab --runtime auto --scenario no-such-file --data-dir", directory)
                .exits(Cli.USAGE);
        assertEquals(version.expects(true, false), hasRequest);

        hasRequest = false;
        version.run("lab --runtime auto --scenario no-such-file").exits(Cli.USAGE);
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
