package scripts.lib.cluster.runtime;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.*;
import java.net.*;
import java.nio.file.*;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.cluster.embedded.ClusterEnd;
import scripts.lib.cluster.embedded.ClusterSettings;
import scripts.lib.cluster.embedded.LocalCluster;
import scripts.lib.cluster.embedded.LocalNode;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.cluster.embedded.RunData;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.os.LocalProcess;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.steps.killnode.RuntimeKind;
import scripts.lib.steps.killnode.Target;

/** Tests what is done with nodes that others left or that end by themselves, from planted folders of nodes. */
class ClusterLeftoversTest {
    private static final Messages EN = Messages.of("en", ExperimentCluster.MESSAGES);
    private static final Path RUN = Path.of("/runs/earlier");

    @TempDir
    Path home;

    private final List<String> said = new ArrayList<>();
    private Process survivor;

    @AfterEach
    void stopSurvivor() {
        if (survivor != null) {
            survivor.destroyForcibly();
        }
    }

    private ProcessCluster cluster() {
        Cli.Common common = new Cli.Common();
        common.out = ExperimentCluster.quiet();
        common.err = ExperimentCluster.quiet();
        ExperimentCluster.Settings settings =
                new ExperimentCluster.Settings(RuntimeKind.EMBEDDED, Optional.empty(), home, null, null, RUN);
        return new ProcessCluster(settings, Set.of("test_topic", "critical_data"), common, EN);
    }

    private LocalCluster local() {
        return new LocalCluster(home);
    }

    /** Plants a node that has data of a topic. */
    private void plant(String topic) throws Exception {
        LocalNode node = local().node(1);
        node.prepare("");
        Files.writeString(node.data.resolve("meta.properties"), "cluster.id=earlier\n");
        Files.createDirectory(node.data.resolve(topic + "-0"));
        Files.createDirectory(node.data.resolve("__consumer_offsets-7"));
    }

    /** Plants what 'cluster up' notes of a process, and a log. */
    private void plant(int id, ProcessHandle process, Map<String, String> fault, String log) throws Exception {
        LocalNode node = local().node(id);
        node.prepare("");
        Map<String, Object> json = new HashMap<>(Map.of("pid", process.pid()));
        json.put("started", process.info().startInstant().map(Object::toString).orElse(null));
        json.put("bootId", LocalProcess.bootId());
        json.put("startTicks", Objects.requireNonNullElse(LocalProcess.startTicks(process.pid()), 0L));
        json.put("fault", fault);
        OwnFiles.replace(node.folder.resolve("node.json"), JSON.std.asString(json));
        Files.writeString(node.log, log + "\n");
    }

    @Test
    void dataThatALabHasLeftIsDeletedByTheNext() throws Exception {
        plant("critical_data");
        new RunData(local()).begin(RUN);
        cluster().prepare(said::add);
        assertFalse(local().hasData());
        assertEquals(
                List.of("The lab deleted 1 MB of cluster data left over from an earlier run (/runs/earlier)."), said);
        assertEquals(Optional.of(RUN.toString()), new RunData(local()).run(), "what is made now is this lab's");
    }

    /** Another user's cluster may have them, or one in Docker. */
    @Tag("shapes")
    @Test
    void whereTheUsualPortsAreTakenOthersAreChosen() throws Exception {
        try (ServerSocket neighbour = new ServerSocket()) {
            int usual = NodeSpec.clientPort(1);
            if (!LocalNode.isOpen(usual))
                neighbour.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), usual));
            ClusterSettings options = new ClusterSettings();
            cluster().choosePorts(options, said::add);
            assertNotEquals(usual, options.portBase);
            assertEquals(
                    List.of("The default ports are in use, possibly by another user's cluster. This cluster will use"
                            + " ports starting at "
                            + options.portBase + "."),
                    said);

            // With a base 1000 below the default, the first dedicated controller would need the neighbour's port.
            ClusterSettings dedicated = new ClusterSettings();
            dedicated.brokers = 3;
            dedicated.controllers = 3;
            cluster().choosePorts(dedicated, said::add);
            assertTrue(dedicated.portBase < usual - 1000, "the port base is " + dedicated.portBase);
        }
    }

    /** Else the lab would leave its cluster running, as the user's. */
    @Test
    void dataIsTheLabsAlsoWhereItClearsWhatAKilledCommandLeft() throws Exception {
        local().node(1).prepare("");
        Files.createFile(home.resolve(".kraft-lab-unfinished"));
        cluster().prepare(said::add);
        Cli.Common common = new Cli.Common();
        common.err = ExperimentCluster.quiet();
        new ClusterEnd(local(), common).clearUnfinished();
        assertFalse(local().exists() || local().isUnfinished());
        assertEquals(Optional.of(RUN.toString()), new RunData(local()).run());
        cluster().prepare(said::add);
        assertEquals(List.of(), said, "nothing was left to delete");
    }

    @Test
    void dataOfTheUserStays() throws Exception {
        plant("critical_data");
        cluster().prepare(said::add); // made by cluster up
        assertTrue(local().hasData());
        new RunData(local()).begin(RUN);
        Files.createDirectory(local().node(1).data.resolve("orders-3"));
        cluster().prepare(said::add); // begun by a lab, and used by somebody
        assertTrue(local().hasData());
        assertEquals(Optional.empty(), new RunData(local()).run());
        assertEquals(List.of(), said);
    }

    @Test
    void aNodeThatEndedByItselfIsToldFromABrokenOne() throws Exception {
        Process ended = new ProcessBuilder("true").start();
        ended.waitFor();
        // Without /proc, a node is recognized by the mark on its command line.
        survivor = new ProcessBuilder("sh", "-c", "read line", LocalProcess.NODE + local().node(1).folder).start();
        plant(1, survivor.toHandle(), null, "ERROR that it survived");
        plant(2, ended.toHandle(), Map.of("mode", "kill", "since", "now"), "ERROR of a node that was killed");
        plant(3, ended.toHandle(), null, "ERROR java.io.IOException: No space left on device");
        Map<String, String> failures = cluster().failures();
        assertEquals(Set.of("kafka03"), failures.keySet());
        String why = failures.get("kafka03");
        assertTrue(
                why.matches("At \\S+, the lab found that kafka03 had exited unexpectedly: .*")
                        && why.contains("No space left on device"),
                why);
        OwnFiles.delete(local().node(1).folder);
        assertEquals(
                "Something other than the lab deleted kafka01's directory (" + home.resolve("kafka01")
                        + ") during the run.",
                cluster().failures().get("kafka01"));
    }

    /** The exit code of a container does not say who ended it: the lab knows what it has broken itself. */
    @Test
    void aContainerThatSomebodyElseEndedIsToldFromABrokenOne() throws Exception {
        ProcessCluster cluster = cluster();
        Map<Integer, Target.State> states =
                new HashMap<>(Map.of(1, Target.State.DOWN, 2, Target.State.RUNNING, 3, Target.State.DOWN));
        Map<String, String> ends = new HashMap<>(Map.of("kafka01", "137 false", "kafka03", "137 false"));
        var settings = new ExperimentCluster.Settings(null, Optional.empty(), home, null, null, home);
        ContainerCluster containers = new ContainerCluster(settings, cluster.session, cluster.words) {
            @Override
            Map<Integer, Target.State> states() {
                return states;
            }

            @Override
            String howEnded(String name) {
                return ends.get(name);
            }

            @Override
            String outputOf(String name) {
                return "the reason";
            }
        };
        new ClusterWatch(containers, List.of(), snapshot -> {}).watchNodes(() -> List.of(1), said::add);
        String ended = "Something other than the lab stopped or killed the container kafka03 (exit code 137).";
        assertEquals(List.of(ended), said);
        states.remove(2);
        assertEquals(
                "The container for kafka02 was removed during the run.",
                containers.failures().get("kafka02"));
        ends.put("kafka03", "1 false");
        String why = containers.failures().get("kafka03");
        Path log = home.resolve("failed-kafka03.log");
        assertTrue(why.endsWith(": its container's exit code was 1. The log of kafka03 is in " + log + "."), why);
        assertEquals("the reason", Files.readString(log));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(log)));
    }

    /** A folder that is being deleted may be there for one call, and gone for the next. */
    @Test
    void aLookThatFailsDoesNotEndTheWatch() throws Exception {
        ProcessCluster cluster = cluster();
        Iterator<Path> looks = List.of(home.resolve("gone"), home, home).iterator();
        ProcessCluster vanishing = new ProcessCluster(cluster.settings, Set.of(), cluster.session, cluster.words) {
            @Override
            public Map<String, String> failures() throws IOException {
                return Map.of("kafka01", Files.getFileStore(looks.next()).name());
            }
        };
        new ClusterWatch(vanishing, List.of(), snapshot -> {}).watchNodes(List::of, said::add);
        assertEquals(1, said.size());
    }
}
