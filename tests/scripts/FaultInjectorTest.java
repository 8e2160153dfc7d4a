package scripts;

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
import scripts.KillNode.Fault;
import scripts.KillNode.Mode;
import scripts.KillNode.Target;
import scripts.lib.core.cli.Cli;
import support.PlantedBrokers;

/** Tests the engine of kill-node. Node 2 is the active controller, and the runtime can't change node 3. */
class FaultInjectorTest {
    private static final KillNode.Listener SILENT = new KillNode.Listener() {};

    private final List<String> actions = new CopyOnWriteArrayList<>();
    private final List<Target> deadNodes = new CopyOnWriteArrayList<>();
    private PlantedBrokers brokers;
    private KillNode.Injector injector;

    private final class RecordingRuntime implements KillNode.NodeRuntime {
        @Override
        public KillNode.RuntimeKind kind() {
            return KillNode.RuntimeKind.EMBEDDED;
        }

        @Override
        public List<Target> nodes() {
            var running = Stream.of(1, 2, 3)
                    .map(id ->
                            new Target(id, "kafka0" + id, "localhost", 1, "broker,controller", KillNode.State.RUNNING));
            return Stream.concat(running, deadNodes.stream()).toList();
        }

        @Override
        public void require(Mode mode) {}

        @Override
        public Instant fault(Target node, Mode mode) throws IOException {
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
        injector = new KillNode.Injector(new RecordingRuntime(), brokers.clients(KillNode.Clients::new));
    }

    @AfterEach
    void stopBrokers() throws Exception {
        brokers.close();
    }

    @Test
    void announcesThePlanBeforeItPausesTheController() throws Exception {
        var listener = new KillNode.Listener() {
            @Override
            public void beforeFault(KillNode.Plan plan) {
                plan.effects().forEach(effect -> actions.add(effect.key()));
            }
        };

        injector.inject(new Fault(List.of("controller"), Mode.PAUSE, false), listener);

        assertEquals(List.of("holds", "partitions", "pause 2"), actions);
    }

    @Test
    void losesTheQuorumOnlyIfForced() throws Exception {
        var unforced = new Fault(List.of("1", "2"), Mode.KILL, false);
        assertEquals(Cli.REFUSED, assertThrows(KillNode.Exit.class, () -> injector.inject(unforced, SILENT)).code);
        assertEquals(List.of(), actions);

        injector.inject(new Fault(List.of("1", "2"), Mode.KILL, true), SILENT);
        assertEquals(List.of("kill 1", "kill 2"), actions);
    }

    @Test
    void ignoresAnotherClusterOnThePortOfANodeThatIsDown() throws Exception {
        try (PlantedBrokers other = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            brokers.clusterId = "own";
            other.clusterId = "other";
            deadNodes.add(new Target(4, "kafka04", "localhost", other.port(), "broker", KillNode.State.DOWN));
            var both = Map.of("bootstrap.servers", other.address() + "," + brokers.address());
            injector = new KillNode.Injector(
                    new RecordingRuntime(),
                    brokers.clients(KillNode.Clients::new).with(both));

            injector.inject(new Fault(List.of("controller"), Mode.KILL, false), SILENT);

            assertEquals(List.of("kill 2"), actions);
        }
    }

    @Test
    void restoresTheOtherNodesIfOneFails() {
        assertThrows(IOException.class, () -> injector.inject(new Fault(List.of("all"), Mode.KILL, true), SILENT));
        actions.clear();

        var failure = assertThrows(KillNode.Exit.class, () -> injector.restore(injector.affected(), SILENT));

        assertTrue(failure.getMessage().startsWith("kafka03 couldn't be restored."), failure.getMessage());
        assertEquals(Set.of("restore 1", "restore 2"), Set.copyOf(actions));
    }

    @Test
    void explainsHowToTakeTheNodeFromAnotherCommand() {
        var failure = assertThrows(KillNode.Exit.class, () -> injector.resolve(List.of()));

        assertEquals(Cli.USAGE, failure.code);
        assertTrue(failure.getMessage().matches(".*\\$\\(.* - .*"), failure.getMessage());
    }
}
