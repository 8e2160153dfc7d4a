package scripts.lib.steps.killnode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.util.ExitCodes.Exit;
import support.PlantedBrokers;

/** Tests the engine of kill-node. Node 2 is the active controller, and the runtime can't change node 3. */
class FaultInjectorTest {
    private static final Injector.Listener SILENT = new Injector.Listener() {};

    private final List<String> actions = new CopyOnWriteArrayList<>();
    private final List<Target> deadNodes = new CopyOnWriteArrayList<>();
    private PlantedBrokers brokers;
    private Injector injector;

    private final class RecordingRuntime implements NodeRuntime {
        @Override
        public RuntimeKind kind() {
            return RuntimeKind.EMBEDDED;
        }

        @Override
        public List<Target> nodes() {
            var running = Stream.of(1, 2, 3)
                    .map(id ->
                            new Target(id, "kafka0" + id, "localhost", 1, "broker,controller", Target.State.RUNNING));
            return Stream.concat(running, deadNodes.stream()).toList();
        }

        @Override
        public void require(FaultRequest.Mode mode) {}

        @Override
        public Instant fault(Target node, FaultRequest.Mode mode) throws IOException {
            return act(mode.toString(), node);
        }

        @Override
        public Instant restore(Target node) throws IOException {
            return act("restore", node);
        }

        private Instant act(String action, Target node) throws IOException {
            if (node.id() == 3) {
                throw new IOException("The node is out of reach.");
            }
            actions.add(action + " " + node.id());
            return Instant.EPOCH;
        }
    }

    @BeforeEach
    void startBrokers() throws Exception {
        brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
        injector = new Injector(new RecordingRuntime(), brokers.clients());
    }

    @AfterEach
    void stopBrokers() throws Exception {
        brokers.close();
    }

    @Test
    void announcesThePlanBeforeItPausesTheController() throws Exception {
        var listener = new Injector.Listener() {
            @Override
            public void beforeFault(Plan plan) {
                plan.effects().forEach(effect -> actions.add(effect.key()));
            }
        };

        injector.inject(new FaultRequest(List.of("controller"), FaultRequest.Mode.PAUSE, false), listener);

        assertEquals(List.of("holds", "partitions", "assumption", "pause 2"), actions);
    }

    @Test
    void losesTheQuorumOnlyIfForced() throws Exception {
        var unforced = new FaultRequest(List.of("1", "2"), FaultRequest.Mode.KILL, false);
        assertEquals(Cli.REFUSED, assertThrows(Exit.class, () -> injector.inject(unforced, SILENT)).code);
        assertEquals(List.of(), actions);

        injector.inject(new FaultRequest(List.of("1", "2"), FaultRequest.Mode.KILL, true), SILENT);
        assertEquals(List.of("kill 1", "kill 2"), actions);
    }

    @Test
    void ignoresAnotherClusterOnThePortOfANodeThatIsDown() throws Exception {
        try (PlantedBrokers other = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            brokers.clusterId = "own";
            other.clusterId = "other";
            deadNodes.add(new Target(4, "kafka04", "localhost", other.port(), "broker", Target.State.DOWN));
            var both = Map.of("bootstrap.servers", other.address() + "," + brokers.address());
            injector = new Injector(new RecordingRuntime(), brokers.clients().with(both));

            injector.inject(new FaultRequest(List.of("controller"), FaultRequest.Mode.KILL, false), SILENT);

            assertEquals(List.of("kill 2"), actions);
        }
    }

    @Test
    void restoresTheOtherNodesIfOneFails() {
        assertThrows(
                IOException.class,
                () -> injector.inject(new FaultRequest(List.of("all"), FaultRequest.Mode.KILL, true), SILENT));
        actions.clear();

        var failure = assertThrows(Exit.class, () -> injector.restore(injector.affected(), SILENT));

        assertTrue(failure.getMessage().startsWith("kafka03 couldn't be restored."), failure.getMessage());
        assertEquals(Set.of("restore 1", "restore 2"), Set.copyOf(actions));
    }

    @Test
    void explainsHowToTakeTheNodeFromAnotherCommand() {
        var failure = assertThrows(Exit.class, () -> injector.resolve(List.of()));

        assertEquals(Cli.USAGE, failure.code);
        assertTrue(failure.getMessage().matches(".*\\$\\(.* - .*"), failure.getMessage());
    }
}
