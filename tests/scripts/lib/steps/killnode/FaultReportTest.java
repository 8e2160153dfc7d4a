package scripts.lib.steps.killnode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.util.Await;
import scripts.lib.core.util.ExitCodes.Exit;
import support.PlantedBrokers;
import support.Ports;
import support.TestCluster;

/** Tests that the engine of kill-node reports a fault or a restart only if it has happened. */
class FaultReportTest {
    private static final FaultRequest PAUSE =
            new FaultRequest(List.of("1"), FaultRequest.Mode.PAUSE, true, TestCluster.PATIENCE, false);

    private final List<String> reports = new CopyOnWriteArrayList<>();
    private final Injector.Listener listener = new Injector.Listener() {
        @Override
        public void onFault(Plan plan, Injector.Done done) {
            reports.add("fault " + done.node().id());
        }

        @Override
        public void onRestored(Injector.Done done) {
            reports.add("restored " + done.node().id());
        }
    };

    private PlantedBrokers brokers;

    /** A runtime with one node. It rejects the requirement that the obstacle names. */
    private record OneNode(RuntimeKind kind, Target node, String obstacle, Runnable effect) implements NodeRuntime {
        OneNode(RuntimeKind kind, Target node, String obstacle) {
            this(kind, node, obstacle, () -> {});
        }

        @Override
        public List<Target> nodes() {
            return List.of(node);
        }

        @Override
        public void require(FaultRequest.Mode mode) {
            check("mode");
        }

        @Override
        public void requireControl(Target target) {
            check("control");
        }

        @Override
        public void requirePossible(Target target, FaultRequest fault) {
            check("reversal");
        }

        @Override
        public void requireAlive(Target target) {
            check("exit");
        }

        private void check(String requirement) {
            if (requirement.equals(obstacle)) {
                throw new Exit(Cli.FAILED, obstacle);
            }
        }

        @Override
        public Instant fault(Target target, FaultRequest.Mode mode) {
            effect.run();
            return Instant.EPOCH;
        }

        @Override
        public Instant restore(Target target) {
            return Instant.EPOCH;
        }
    }

    @BeforeEach
    void startBrokers() throws Exception {
        brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
    }

    @AfterEach
    void stopBrokers() throws IOException {
        brokers.close();
    }

    private Target node(int id, String roles, Target.State state) {
        return new Target(id, "kafka0" + id, "localhost", brokers.port(), roles, state);
    }

    private Injector injector(RuntimeKind kind, Target node, String obstacle) {
        return new Injector(new OneNode(kind, node, obstacle), brokers.clients());
    }

    private static boolean isBack(Injector injector) throws Exception {
        try {
            injector.awaitResponses(injector.runtime().nodes());
            return true;
        } catch (Exit e) {
            assertEquals("exit", e.getMessage());
            return false;
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"EMBEDDED", "EXTERNAL"})
    void reportsAFaultAndItsEnd(RuntimeKind kind) throws Exception {
        Target node = node(1, "broker", Target.State.RUNNING);
        var runtime = new OneNode(kind, node, "", () -> brokers.fenced = Set.of(1));
        var injector = new Injector(runtime, brokers.clients());
        long startNanos = System.nanoTime();

        Injector.Injection injection = injector.inject(PAUSE, listener);

        assertEquals(List.of(new Injector.Done(node, Instant.EPOCH, true)), injection.done());
        assertEquals(kind == RuntimeKind.EMBEDDED, injection.waited().isZero());
        assertTrue(injection.waited().toNanos() <= System.nanoTime() - startNanos);

        injector.restore(injector.resolve(List.of("1")), listener);

        assertEquals(List.of("fault 1", "restored 1"), reports);
    }

    @ParameterizedTest
    @CsvSource({"DOWN, ''", "PAUSED, ''", "RUNNING, control", "RUNNING, reversal", "RUNNING, mode"})
    void reportsNoFaultIfItIsImpossibleOrAlreadyInEffect(Target.State state, String obstacle) {
        Injector injector = injector(RuntimeKind.EMBEDDED, node(1, "broker", state), obstacle);

        assertThrows(Exit.class, () -> injector.inject(PAUSE, listener));
        assertEquals(List.of(), reports);
    }

    /** The brokers behind the port don't list node 9. A container without known roles has only a guessed ID. */
    @ParameterizedTest
    @CsvSource({
        "EMBEDDED, 1, broker, true",
        "EMBEDDED, 9, broker, false",
        "DOCKER, 9, '', true",
        "EXTERNAL, 9, '', false",
        "EMBEDDED, 1, controller, true"
    })
    void aNodeIsBackOnlyIfTheResponseCanBeItsOwn(RuntimeKind kind, int id, String roles, boolean expected)
            throws Exception {
        assertEquals(expected, isBack(injector(kind, node(id, roles, Target.State.RUNNING), "exit")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAINTEXT", "SSL"})
    void aLocalControllerIsBackOnlyWhileItListens(String protocol) throws Exception {
        var clients = brokers.clients().with(Map.of("security.protocol", protocol));
        var runtime = new OneNode(RuntimeKind.EMBEDDED, node(1, "controller", Target.State.RUNNING), "exit");
        assertTrue(isBack(new Injector(runtime, clients)));

        Target down = new Target(1, "kafka01", "localhost", Ports.reserve(), "controller", Target.State.RUNNING);
        assertFalse(isBack(new Injector(new OneNode(RuntimeKind.EMBEDDED, down, "exit"), clients)));
    }

    @Test
    void theWaitForANodeThatNeverRespondsEndsAtTheTimeout() {
        var runtime = new OneNode(RuntimeKind.EMBEDDED, node(9, "broker", Target.State.RUNNING), "");
        var clients = brokers.clients().withTimeout(Duration.ofMillis(50));
        var injector = new Injector(runtime, clients);

        assertEquals(Cli.MISSED, assertThrows(Exit.class, () -> injector.awaitResponses(runtime.nodes())).code);
    }

    @Test
    void aStartCommandCanRestoreANodeThatKafkaNoLongerLists() throws Exception {
        Injector injector = injector(RuntimeKind.EXTERNAL, node(1, "broker", Target.State.UNKNOWN), "");

        injector.restore(injector.resolveForRestore(List.of("9")), listener);

        assertEquals(List.of("restored 9"), reports);
    }

    @Test
    void withoutAQuorumOnlyTheNodeThatChangedIsAffected() throws Exception {
        brokers.isLeaderless = true;
        List<Target> nodes = List.of(node(1, "broker", Target.State.UNKNOWN), node(3, "broker", Target.State.UNKNOWN));
        var plan = new Plan(PAUSE, nodes, List.of(), List.of(), -1, null);

        try (var watch = new EffectWatch(brokers.clients(), plan)) {
            watch.start();
            brokers.fenced = Set.of(3);

            assertTrue(Await.within(TestCluster.PATIENCE, () -> watch.isAffected(nodes.get(1))));
            assertFalse(watch.isAffected(nodes.get(0)));
        }
    }

    /** A dedicated controller without a known address can't be asked, so waiting for it would never succeed. */
    @Test
    void aControllerThatIsOutOfReachIsNotAwaited() throws Exception {
        Target hidden = new Target(9, "kafka09", "localhost", -1, "controller", Target.State.UNKNOWN);

        assertTrue(isBack(injector(RuntimeKind.EXTERNAL, hidden, "exit")));
    }
}
