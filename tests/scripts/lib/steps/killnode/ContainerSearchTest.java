package scripts.lib.steps.killnode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Test;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.util.ExitCodes.Exit;

/** Checks which container kill-node takes for a node of a cluster that it didn't start. */
class ContainerSearchTest {
    private final List<Container> containers = new ArrayList<>();
    private final Map<String, Target> remembered = new HashMap<>();

    /** Each container has stopped later than the previous ones. */
    private void add(String project, String service, Target.State state, int... ports) {
        String name = project + "-" + service;
        List<Node> published =
                IntStream.of(ports).mapToObj(port -> new Node(-1, "", port)).toList();
        containers.add(new Container(
                name,
                name,
                project,
                service,
                List.of(service),
                published,
                state,
                Instant.ofEpochSecond(containers.size())));
    }

    private static Target broker(int id, int port) {
        return new Target(id, "", "127.0.0.1", port, "broker,controller", Target.State.UNKNOWN);
    }

    private ContainerSearch search() {
        return new ContainerSearch(containers, Endpoint.parse("127.0.0.1:1,127.0.0.1:2"), remembered);
    }

    private String translate(String word, Target... listed) {
        return search().translate(word, search().place(List.of(listed)));
    }

    private void assertSelectsNothing(String word, Target... listed) {
        assertEquals(Cli.USAGE, assertThrows(Exit.class, () -> translate(word, listed)).code);
    }

    private Map<Integer, String> place(Target... listed) {
        return search().place(List.of(listed)).stream()
                .collect(Collectors.toMap(
                        each -> each.node().id(), each -> each.container().name()));
    }

    private void assertRefused(String reason, Target... listed) {
        Exit refusal = assertThrows(Exit.class, () -> place(listed));
        assertEquals(Cli.REFUSED, refusal.code);
        assertTrue(
                refusal.getMessage().matches(".*" + reason + ".*--kill-command 'docker kill .*"), refusal.getMessage());
    }

    @Test
    void thePortDecidesAndAStaleProjectIsIgnored() {
        add("course", "kafka1", Target.State.RUNNING, 1);
        add("course", "kafka2", Target.State.DOWN, 2);
        add("course", "ui", Target.State.DOWN, 8080);
        add("stale", "kafka2", Target.State.DOWN, 2);

        assertEquals(Map.of(2, "course-kafka1", 1, "course-kafka2"), place(broker(2, 1), broker(1, 2)));
    }

    @Test
    void aForgottenBrokerIsFoundByItsVotersHost() {
        add("course", "a", Target.State.RUNNING, 1);
        add("course", "b", Target.State.DOWN, 2);
        add("stale", "b", Target.State.DOWN, 2);

        Target voter = new Target(7, "", "b", 9093, "controller", Target.State.UNKNOWN);
        assertEquals(Map.of(1, "course-a", 7, "course-b"), place(broker(1, 1), voter));
    }

    @Test
    void aStoppedClusterIsFoundOnlyIfNoOtherProjectCanBeMeant() {
        add("old", "kafka01", Target.State.DOWN, 1);
        assertEquals(Map.of(1, "old-kafka01"), place());

        add("course", "a", Target.State.DOWN, 1);
        add("course", "b", Target.State.DOWN, 3);
        assertRefused("several projects.*old-kafka01, course-a");

        remembered.putAll(Map.of("course-a", broker(5, 1), "course-b", broker(6, 3)));
        assertEquals(Map.of(5, "course-a", 6, "course-b"), place());

        add("newer", "a", Target.State.DOWN, 1);
        assertRefused("several projects");

        containers.removeIf(container -> !container.project().equals("old"));
        assertRefused("aren't those of the latest fault");
    }

    @Test
    void noStoppedBrokerIsLeftOutIfTheNamesHaveNoNumbers() {
        add("course", "a", Target.State.DOWN, 1);
        add("course", "b", Target.State.DOWN, 2);

        assertEquals(Map.of(1, "course-a", 2, "course-b"), place());
        assertEquals(Map.of(1, "course-b", 2, "course-a"), place(broker(1, 2)));
    }

    @Test
    void aServiceOfTheClusterComesBeforeThatOfAnotherProject() {
        add("course", "kafka1", Target.State.RUNNING, 1);
        add("stale", "kafka1", Target.State.DOWN, 1);
        add("stale", "kafka2", Target.State.DOWN, 2);

        assertEquals("2", translate("kafka1", broker(2, 1)));
        assertEquals("2", translate("KAFKA1", broker(2, 1)));
        assertEquals("node2", translate("node2", broker(2, 1)));
        assertSelectsNothing("kafka2", broker(2, 1));
        assertSelectsNothing("stale-kafka1", broker(2, 1));
    }

    @Test
    void aContainersOwnNameComesBeforeAnotherContainersService() {
        add("course", "old-kafka", Target.State.RUNNING, 1);
        add("old", "kafka", Target.State.DOWN, 1);

        assertSelectsNothing("old-kafka", broker(1, 1));
    }

    @Test
    void aNumberThatMeansTwoNodesIsRejected() {
        add("course", "2", Target.State.RUNNING, 1);
        add("course", "7", Target.State.RUNNING, 2);
        add("stale", "1", Target.State.DOWN, 3);
        add("stale", "all", Target.State.DOWN, 4);
        Target[] nodes = {broker(1, 1), broker(2, 2)};

        assertSelectsNothing("2", nodes);
        assertEquals("2", translate("7", nodes));
        assertEquals("1", translate("1", nodes));
        assertEquals("all", translate("all", nodes));
    }

    /** The command then refuses that node, instead of taking kafka1 for node 1. */
    @Test
    void anUncertainContainerStandsForTheNodeThatItMayRun() {
        add("course", "a", Target.State.RUNNING, 1);
        add("course", "kafka1", Target.State.DOWN, 2);
        add("course", "twin", Target.State.DOWN, 2);

        assertEquals("2", translate("kafka1", broker(1, 1), broker(2, 2)));
    }

    @Test
    void aProxyForSeveralNodesIsRefused() {
        add("course", "proxy", Target.State.RUNNING, 1, 2);

        assertRefused("ambiguous", broker(1, 1), broker(2, 2));
    }

    /** The address is reserved for documentation, and nothing is sent to it. */
    @Test
    void aRemoteAddressMatchesNoContainer() {
        add("course", "a", Target.State.RUNNING, 1);

        assertRefused("No container", new Target(1, "", "203.0.113.1", 1, "broker", Target.State.UNKNOWN));
    }
}
