package scripts.lib.steps.killnode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static support.PlantedEngine.change;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.KillNode;
import scripts.Nodes;
import scripts.lib.core.cli.Cli;
import support.PlantedBrokers;
import support.PlantedEngine;
import support.TestCluster;
import support.TestCluster.Run;

/** Runs the node commands against a mock engine. Only node 3 has a container, which is called kafka03. */
@Isolated("It sets DOCKER_HOST.")
class ContainerCommandsTest {
    private static final String STOPPED = "{'State': {'Running': false}}";
    private static final String RESTARTING = "{'State': {'Running': true, 'Restarting': true}}";
    private static final String THIRD_NODE = "{'Config': {'Labels': {'kraft-lab.node': '3'}}}";
    private static final List<String> KILLED = List.of("POST /containers/kafka03/kill");
    private static final int UNUSED_PORT = 1;

    enum Owner {
        LAB,
        USER
    }

    @TempDir
    Path home;

    private PlantedEngine engine;
    private PlantedBrokers third;
    private PlantedBrokers others;

    @BeforeEach
    void startMocks() throws Exception {
        engine = new PlantedEngine();
        third = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
        others = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
        third.proxyPort = OptionalInt.of(others.port());
        third.portOfThird = OptionalInt.of(third.port());
        others.portOfThird = third.portOfThird;
    }

    @AfterEach
    void stopMocks() throws IOException {
        engine.close();
        third.close();
        others.close();
    }

    @ParameterizedTest
    @EnumSource
    void aStopLeavesTheGracePeriodToTheContainer(Owner owner) throws Exception {
        addNode(owner);

        Run run = killNode("3", "--mode=stop").exits(0);

        assertEquals(List.of("POST /containers/kafka03/stop"), engine.changes);
        assertFalse(run.err().contains("Docker killed it"), run.toString());
    }

    @ParameterizedTest
    @CsvSource({"600, PT10M", "null, PT30S", "-1, P1000D"})
    void theWaitForAStopCoversTheGracePeriod(String stopTimeout, Duration shortestWait) throws Exception {
        ObjectNode node = change(addNode(Owner.USER), "{'Config': {'StopTimeout': " + stopTimeout + "}}");

        Duration wait = Container.gracePeriodOf(node);

        assertTrue(wait.compareTo(shortestWait) >= 0, wait.toString());
        killNode("3", "--mode=stop").exits(0);
    }

    @ParameterizedTest
    @EnumSource
    void aStopThatEndsInAKillIsReported(Owner owner) throws Exception {
        change(addNode(owner), "{'State': {'ExitCode': 137}}");

        assertMentions("Docker killed it", killNode("3", "--mode=stop").exits(0));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'Config': {'ExposedPorts': {'5000-5001/tcp': {}}}}",
                "{'NetworkSettings': {'Networks': {'default': {'Links': ['cache']}}}}",
                "{'HostConfig': {'Binds': ['C:/data:/data:ro']}}"
            })
    void unusualSettingsOfAnyContainerAreHarmless(String settings) throws Exception {
        change(addNode(Owner.USER), settings);
        change(addStopped("old", "database"), settings);

        killNode("3").exits(0);

        assertEquals(KILLED, engine.changes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"old", "shop", "kraft-lab"})
    void anUnrelatedDamagedContainerIsHarmless(String project) throws Exception {
        addNode(Owner.USER);
        ObjectNode unrelated = addStopped(project, "unrelated");
        change(unrelated, THIRD_NODE);
        engine.damaged.add("unrelated");

        killNode("3").exits(0);

        assertEquals(KILLED, engine.changes);
    }

    @Test
    void aStoppedTwinIsNotStartedInPlaceOfADamagedContainer() throws Exception {
        addNode(Owner.USER);
        engine.add("shop", "gateway", others.port());
        killNode("3").exits(0);
        third.close();
        change(engine.add("shop", "twin", third.port()), STOPPED);
        engine.damaged.add("kafka03");

        String addresses = others.address() + "," + third.address();
        Run run = runAt(addresses, KillNode::run, "3", "--restore", "--no-wait").exits(Cli.REFUSED);

        assertMentions("ambiguous", run);
        assertEquals(KILLED, engine.changes);
    }

    /** Without the container kafka3, that word would mean node 3. */
    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"USER, shop, false", "USER, old, false", "USER, shop, true", "LAB, old, false", "LAB, old, true"})
    void aContainersNameSelectsNoOtherContainer(Owner owner, String project, boolean isDamaged) throws Exception {
        addNode(owner);
        killNode("kafka3", "--dry-run").exits(0);
        addStopped(project, "kafka3");
        if (isDamaged) {
            engine.damaged.add("kafka3");
        }

        killNode("kafka3").exits(Cli.USAGE);
        assertEquals(List.of(), engine.changes);

        killNode("kafka03").exits(0);
        assertEquals(KILLED, engine.changes);
    }

    @ParameterizedTest
    @EnumSource
    void aRestartingContainerIsDown(Owner owner) throws Exception {
        change(addNode(owner), RESTARTING);
        third.close();

        Run nodes = run(Nodes::run).exits(0);
        assertTrue(nodes.out().matches("(?s).*kafka03[^\\n]* down\\R"), nodes.toString());
        assertMentions("already down", killNode("3").exits(1));

        Run start = killNode("3", "--restore", "--no-wait", "--json").exits(1);
        assertMentions("docker logs kafka03", start);
        assertFalse(start.out().contains("\"type\":\"restored\""), start.toString());
        assertEquals(List.of(), engine.changes);
    }

    @ParameterizedTest
    @CsvSource({"LAB, Running, false", "LAB, Restarting, true", "USER, Restarting, true"})
    void aCrashAfterTheStartIsReported(Owner owner, String field, boolean value) throws Exception {
        change(addNode(owner), STOPPED);
        third.close();
        engine.afterAction =
                (action, container) -> container.withObject("/State").put(field, value);

        assertMentions("docker logs kafka03", killNode("3", "--restore").exits(1));
    }

    @ParameterizedTest
    @EnumSource
    void aCrashBetweenTwoInspectionsIsReported(Owner owner) throws Exception {
        change(addNode(owner), STOPPED);
        third.close();
        engine.beforeInspection = container ->
                container.put("RestartCount", container.path("RestartCount").asInt() + 1);

        assertMentions("docker logs kafka03", killNode("3", "--restore").exits(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "1024-65535"})
    void aContainerWhosePortDockerChoseIsKilledOnlyWithForce(String wantedPort) throws Exception {
        ObjectNode node = addNode(Owner.USER);
        node.withObject("/NetworkSettings")
                .set("Ports", node.withObject("/HostConfig").remove("PortBindings"));
        change(node, "{'HostConfig': {'PortBindings': {'9092/tcp': [{'HostPort': '" + wantedPort + "'}]}}}");

        assertMentions("Docker chose", run(KillNode::run, "3").exits(Cli.REFUSED));
        assertMentions("Docker chose", run(KillNode::run, "3", "--mode=stop").exits(Cli.REFUSED));
        run(KillNode::run, "3", "--mode=pause", "--dry-run").exits(0);
        killNode("3").exits(0);

        assertEquals(List.of("POST /containers/kafka03/kill"), engine.changes);
    }

    @Test
    void theLabsContainersNeedNoOneOffLabel() throws Exception {
        addNode(Owner.LAB).withObject("/Config/Labels").remove("com.docker.compose.oneoff");
        ObjectNode oneOff = change(engine.add("kraft-lab", "one-off", UNUSED_PORT), THIRD_NODE);
        oneOff.withObject("/Config/Labels").put("com.docker.compose.oneoff", "True");

        killNode("3", "--mode=disconnect").exits(0);

        assertEquals(List.of("POST /networks/default/disconnect"), engine.changes);
    }

    @Test
    void twoContainersWithTheLabelsOfOneNodeAreRefused() throws Exception {
        addNode(Owner.LAB);
        change(engine.add("kraft-lab", "copy", third.port()), THIRD_NODE);

        assertMentions("Several containers", killNode("3").exits(Cli.REFUSED));
        assertEquals(List.of(), engine.changes);
    }

    private ObjectNode addNode(Owner owner) throws IOException {
        return owner == Owner.LAB
                ? change(engine.add("kraft-lab", "kafka03", third.port()), THIRD_NODE)
                : engine.add("shop", "kafka03", third.port());
    }

    private ObjectNode addStopped(String project, String name) throws IOException {
        return change(engine.add(project, name, UNUSED_PORT), STOPPED);
    }

    private Run killNode(String... arguments) {
        return run(KillNode::run, TestCluster.with(arguments, "--force"));
    }

    private Run run(TestCluster.Script script, String... arguments) {
        return runAt(third.address(), script, arguments);
    }

    /** The data directory keeps the memory of the latest fault out of the user's home. */
    private Run runAt(String addresses, TestCluster.Script script, String... arguments) {
        String dataDir = "--data-dir=" + home.resolve("cluster");
        return TestCluster.run(script, TestCluster.with(arguments, "--runtime=docker", dataDir, "-b", addresses));
    }

    private static void assertMentions(String expected, Run run) {
        assertTrue(run.err().contains(expected), run.toString());
    }
}
