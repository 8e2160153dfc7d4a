package scripts.lib.steps.killnode;

import static org.junit.jupiter.api.Assertions.*;

import java.io.IOException;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.KillNode;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.util.Daemons;
import scripts.lib.faults.model.FaultTask;
import support.MockServerSocket;
import support.PlantedBrokers;
import support.TestCluster;
import support.TestOrder;

/** Checks which observations confirm that the user's kill command has affected a node. */
@Tag("slow")
@Order(TestOrder.LONG)
class KillEvidenceTest {
    private static final Duration SHORT_WAIT = Duration.ofSeconds(3);

    @TempDir
    Path directory;

    private PlantedBrokers brokers;

    /** Node 3 has a port of its own, which forwards to the planted brokers. */
    private ServerSocket third;

    private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
    private volatile boolean isPaused;
    private volatile boolean closesIdleConnections;

    @BeforeEach
    void startBrokers() throws Exception {
        brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
        third = new MockServerSocket();
        brokers.portOfThird = OptionalInt.of(third.getLocalPort());
        Daemons.start("third", new FutureTask<>(this::forward));
    }

    @AfterEach
    void stopBrokers() throws IOException {
        third.close();
        breakConnections();
        brokers.close();
    }

    private Void forward() throws IOException {
        while (true) {
            Socket client = third.accept();
            connections.add(client);
            client.setSoTimeout(closesIdleConnections ? 2_000 : 0);
            if (!isPaused) {
                Socket server = new Socket("localhost", brokers.port());
                connections.add(server);
                copy(client, server.getOutputStream());
                copy(server, client.getOutputStream());
            }
        }
    }

    /** A paused node stops responding on its open connections too. */
    private void copy(Socket from, OutputStream to) {
        Daemons.start("copy", new FutureTask<>(() -> {
            byte[] buffer = new byte[8_192];
            try {
                for (int length = 0;
                        length >= 0 && !isPaused;
                        length = from.getInputStream().read(buffer)) {
                    to.write(buffer, 0, length);
                }
            } catch (SocketTimeoutException idle) {
                from.close();
            }
            return null;
        }));
    }

    private void breakConnections() {
        connections.forEach(socket -> Utils.closeQuietly(socket, "connection"));
    }

    /** The effect happens while the kill command is running. */
    private boolean isConfirmed(int node, Duration timeout, FaultTask effect) throws Exception {
        Path started = directory.resolve("started");
        Path done = directory.resolve("done");
        Daemons.start("effect", new FutureTask<>(() -> {
            TestCluster.await("the kill command", () -> Files.exists(started));
            effect.run();
            return Files.createFile(done);
        }));

        String command = "touch " + started + "; until [ -e " + done + " ]; do sleep 0.05; done";
        var access = new Access(RuntimeKind.EXTERNAL, directory, command, null);
        var fault = new FaultRequest(List.of("" + node), FaultRequest.Mode.KILL, true, timeout, false);
        return access.open(TestCluster.PATIENCE, (addresses, file) -> {}, brokers::clients)
                .inject(fault, new Injector.Listener() {})
                .done()
                .get(0)
                .isConfirmed();
    }

    @Test
    void aNodeThatIsBackAtOnceHasStillBrokenItsConnections() throws Exception {
        assertTrue(isConfirmed(3, TestCluster.PATIENCE, this::breakConnections));
    }

    @Test
    void aKillOfAPausedNodeIsEvidenceButItsSilenceIsNot() throws Exception {
        isPaused = true;
        assertFalse(isConfirmed(3, SHORT_WAIT, () -> {}));

        Files.delete(directory.resolve("started"));
        Files.delete(directory.resolve("done"));
        assertTrue(isConfirmed(3, TestCluster.PATIENCE, this::breakConnections));
    }

    @Test
    void aRefusedConnectionIsEvidence() throws Exception {
        assertTrue(isConfirmed(3, TestCluster.PATIENCE, () -> {
            third.close();
            breakConnections();
        }));
    }

    @Test
    void silenceIsEvidence() throws Exception {
        assertTrue(isConfirmed(3, TestCluster.PATIENCE, () -> isPaused = true));
    }

    @Test
    void fencingIsEvidence() throws Exception {
        assertTrue(isConfirmed(3, TestCluster.PATIENCE, () -> brokers.fenced = Set.of(3)));
    }

    @Test
    void aNewEpochIsEvidenceForTheFormerLeader() throws Exception {
        assertTrue(isConfirmed(2, TestCluster.PATIENCE, () -> brokers.leaderEpoch = 8));
    }

    @Test
    void aVoterThatThisMachineCannotReachIsAffectedIfItStopsFetching() throws Exception {
        third.close();

        assertTrue(isConfirmed(3, TestCluster.PATIENCE, () -> brokers.lastFetchMs.put(3, 1L)));
    }

    @Test
    void anEffectOnOtherNodesIsNoEvidence() throws Exception {
        assertFalse(isConfirmed(3, SHORT_WAIT, () -> {
            brokers.fenced = Set.of(1);
            brokers.leaderEpoch = 8;
        }));
    }

    @Test
    void aLoadBalancerThatClosesIdleConnectionsIsNoEvidence() throws Exception {
        closesIdleConnections = true;

        assertFalse(isConfirmed(3, SHORT_WAIT, () -> {}));
    }

    @Test
    void aNodeThatWasDownBeforeTheCommandIsNoEvidence() throws Exception {
        third.close();

        assertFalse(isConfirmed(3, Duration.ofSeconds(1), () -> {}));
    }

    @Test
    void killNodeReportsAnUnconfirmedFaultAndFails() throws Exception {
        TestCluster.Run run = TestCluster.run(
                KillNode::run,
                "3 --kill-command true --start-command true --for 300ms --json -b %s"
                        .formatted(brokers.address())
                        .split(" "));

        Map<String, Object> fault = run.exits(Cli.MISSED).event("fault");
        assertEquals(false, fault.get("confirmed"));
        assertTrue(run.err().contains("Nothing shows that the kill command has affected node 3"), run.err());
    }

    @Test
    void aDeniedQuorumBlocksNeitherAStartNorAForcedKill() {
        brokers.quorumError = Errors.CLUSTER_AUTHORIZATION_FAILED;
        String[] options = {
            "3",
            "-b",
            brokers.address(),
            "--kill-command=touch " + directory + "/killed",
            "--start-command=touch " + directory + "/started",
            "--for=1ms"
        };

        TestCluster.run(KillNode::run, options).exits(Cli.REFUSED);
        TestCluster.run(KillNode::run, TestCluster.with(options, "--force")).exits(Cli.MISSED);

        assertEquals(Set.of("killed", "started"), Set.of(directory.toFile().list()));
    }
}
