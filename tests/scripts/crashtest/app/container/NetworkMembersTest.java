package scripts.crashtest.app.container;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import scripts.lib.core.os.TcpSockets;
import support.PlantedEngine;

/** Tests which containers may use the proxies. The mock bridge is the loopback network, so its gateway is local. */
@Isolated("It sets DOCKER_HOST.")
class NetworkMembersTest {
    private static final String GATEWAY = "127.0.0.1";
    private static final String APP = "127.0.0.2";
    private static final String OTHER = "127.0.0.3";

    private PlantedEngine engine;
    private ContainerLauncher launcher;
    private ObjectNode app;

    @BeforeEach
    void startEngine() throws IOException {
        engine = new PlantedEngine();
        assumeTrue(TcpSockets.areVisible(), "the proxies listen in a bridge network only on Linux");
        engine.responses.put("/info", "{}");
        engine.responses.put("/images/shop/json", "{}");
        engine.responses.put(
                "/networks/bridge",
                "{\"Driver\": \"bridge\", \"IPAM\": {\"Config\": [{\"Subnet\": \"127.0.0.0/24\"}]}}");

        launcher = new ContainerLauncher(
                DockerRun.parse(List.of("docker", "run", "shop")).orElseThrow());
        app = plant("app", APP);
        launcher.members.add("app");
    }

    @AfterEach
    void stopEngine() {
        engine.close();
    }

    @Test
    void anotherContainerInTheSameNetworkIsRejected() throws IOException {
        plant("other", OTHER);
        launcher.members.add("removed");

        assertTrue(admits(APP));
        assertTrue(admits(GATEWAY));
        assertFalse(admits(OTHER));
    }

    @Test
    void anAddressIsTrustedOnlyUntilItsContainerExits() throws Exception {
        Process process = new ProcessBuilder("cat").start();
        try {
            app.withObject("/State").put("Pid", process.pid());
            AtomicInteger inspections = new AtomicInteger();
            engine.beforeInspection = container -> inspections.incrementAndGet();

            assertTrue(admits(APP));
            assertTrue(admits(APP));
            assertEquals(1, inspections.get(), "a known client doesn't wait for the engine");
        } finally {
            process.destroyForcibly().waitFor();
        }

        app.withObject("/State").put("Running", false);
        plant("other", APP);
        assertFalse(admits(APP));
    }

    @Test
    void aFailureOfTheEngineRejectsOnlyThatConnection() throws IOException {
        engine.damaged.add("app");
        assertFalse(admits(APP));

        engine.damaged.clear();
        assertTrue(admits(APP));
    }

    private ObjectNode plant(String name, String address) throws IOException {
        return PlantedEngine.change(
                engine.add("shop", name, 1),
                "{'NetworkSettings': {'Networks': {'default': {'IPAddress': '" + address + "'}}}}");
    }

    private boolean admits(String address) throws IOException {
        return launcher.network.access().admits().test(InetAddress.getAllByName(address)[0]);
    }
}
