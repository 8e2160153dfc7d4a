package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.io.Writer;
import java.nio.file.*;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.*;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import scripts.lib.cluster.embedded.LocalCluster;
import scripts.lib.cluster.embedded.LocalNode;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.cluster.runtime.ContainerCluster;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.cluster.runtime.ProcessCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.Secrets;
import scripts.lib.core.os.ChecksumFile;
import scripts.lib.experiments.engine.LabAlarm;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.faults.node.Faults;
import scripts.lib.steps.killnode.RuntimeKind;
import support.TestCluster;

/** Tests what a lab says of nodes that survived, whose its folder is, and what ends it. */
class LabLeftoversTest {
    private static final Messages EN = LabRun.messages("en");

    @TempDir
    Path home;

    private final List<String> said = new ArrayList<>();

    private final LabJournal journal = new LabJournal(quiet(), EN, Writer.nullWriter(), e -> {}) {
        @Override
        public void line(String line) {
            said.add(line);
        }
    };

    private static Cli.Common quiet() {
        Cli.Common common = new Cli.Common();
        common.out = ExperimentCluster.quiet();
        common.err = ExperimentCluster.quiet();
        return common;
    }

    private ExperimentCluster.Settings settings() {
        return new ExperimentCluster.Settings(
                RuntimeKind.EMBEDDED, Optional.empty(), home, null, null, Path.of("/run"));
    }

    private static final String ELECTED = " INFO [QuorumController id=2] Becoming the active controller at epoch ";

    /** A clock that is set back in a run puts what happened before what had been there. */
    @Test
    void aSurvivorsLogIsExplainedFromTheScenariosBeginOnWhateverTheClockSays() throws Exception {
        LocalCluster local = new LocalCluster(home);
        for (int id : NodeSpec.IDS) {
            LocalNode node = local.node(id);
            node.prepare("");
            Files.writeString(node.log, "2026-12-20T12:00:00.000Z" + ELECTED + "7\n");
        }
        ProcessCluster cluster = new ProcessCluster(settings(), Set.of(), quiet(), EN);
        LabSurvivor survivor = new LabSurvivor(cluster, journal, new Faults(cluster, List.of()));
        for (int id : NodeSpec.IDS) {
            Files.writeString(
                    local.node(id).log, "2026-12-20T11:00:05.000Z" + ELECTED + "8\n", StandardOpenOption.APPEND);
        }
        survivor.explain();
        assertEquals(List.of("11:00:05.000 Node 2 became the active controller, epoch 8."), said);
    }

    /** 'cluster logs' has no log of a container. */
    @Test
    void aContainersLogIsNamedByACommandThatReadsIt() throws Exception {
        List<String> log = new ArrayList<>();
        ContainerCluster containers = new ContainerCluster(settings(), quiet(), EN) {
            @Override
            public List<String> log(int node) {
                return log;
            }
        };
        LabSurvivor survivor = new LabSurvivor(containers, journal, new Faults(containers, List.of()));
        log.add("[2026-12-20 11:00:05,000]" + ELECTED + "8");
        survivor.explain();
        assertEquals(List.of("11:00:05.000 Node 2 became the active controller, epoch 8."), said);
        assertEquals("docker logs kafka01 | cluster logs - --explain", journal.steps.get(0).command);
    }

    @Test
    void theRunDirectoryGetsTheNodesLogsWithoutTheirSecrets() throws Exception {
        for (int id : NodeSpec.IDS) {
            LocalNode node = new LocalCluster(home).node(id);
            node.prepare("");
            Files.writeString(node.log, "started " + id + "\n");
        }
        LocalNode restarted = new LocalCluster(home).node(1);
        restarted.prepare("");
        Files.writeString(restarted.log, "rejected Tr0ub4dor-3x\n");
        Secrets secrets = new SecretCommand().secretsIn("ssl.key.password=Tr0ub4dor-3x");
        Path run = Files.createDirectory(home.resolve("run"));
        LabFolder folder = new LabFolder(run, LabRun.FILES);

        folder.writeNodeLogs(new ProcessCluster(settings(), Set.of(), quiet(), EN), secrets);
        folder.writeSums();

        assertEquals(
                List.of(
                        "==> kafka01/server.log.1 <==",
                        "started 1",
                        "==> kafka01/server.log <==",
                        "rejected " + Secrets.MASK,
                        "==> kafka02/server.log <==",
                        "started 2",
                        "==> kafka03/server.log <==",
                        "started 3"),
                Files.readAllLines(run.resolve("nodes.log")));
        assertEquals(Set.of("nodes.log"), ChecksumFile.read(run).keySet());
    }

    @CommandLine.Command(name = "secret")
    static final class SecretCommand implements Callable<Integer> {
        @CommandLine.Parameters
        String setting;

        @CommandLine.Mixin
        Cli.Common common = new Cli.Common();

        Secrets secretsIn(String argument) {
            assertEquals(0, common.run(this, ExperimentCluster.quiet(), ExperimentCluster.quiet(), argument));
            return common.secrets;
        }

        @Override
        public Integer call() {
            return 0;
        }
    }

    /** Is a lab that begins in a folder, and goes on until it is killed. */
    public static void main(String... folder) throws Exception {
        new LabFolder(Path.of(folder[0]), LabRun.FILES).claim(EN);
        System.out.println("begun");
        Thread.sleep(Long.MAX_VALUE);
    }

    @Test
    void aRunsFolderIsOneLabsUntilThatIsGone() throws Exception {
        Path run = home.resolve("run");
        TestCluster.Child other = TestCluster.child(LabLeftoversTest.class, run.toString());
        try {
            TestCluster.await("the other lab", () -> other.text().contains("begun"));
            Cli.Exit refused = assertThrows(Cli.Exit.class, () -> new LabFolder(run, LabRun.FILES).claim(EN));
            assertEquals(12, refused.code);
            String who = " is in use by a lab that writes to " + run + " (pid "
                    + other.process().pid() + ")";
            assertTrue(refused.getMessage().startsWith("The directory " + run + who), refused.getMessage());
            assertTrue(Files.exists(run.resolve("events.jsonl")), "its events are still there");
        } finally {
            other.process().destroyForcibly().waitFor();
        }
        new LabFolder(run, LabRun.FILES).claim(EN).close();
    }

    /** The alarm interrupts whatever the lab waits for. */
    @Test
    void theReasonEndsTheExperiment() throws Exception {
        LabAlarm alarm = new LabAlarm();
        alarm.raise(new Cli.Exit(1, "first"));
        alarm.raise(new Cli.Exit(1, "second"));
        assertThrows(InterruptedException.class, () -> Thread.sleep(10_000));
        assertEquals("first", alarm.reason().orElseThrow().getMessage());
    }
}
