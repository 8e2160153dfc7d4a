package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static support.TestKubernetes.PATIENCE;
import static support.TestKubernetes.STATE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import support.ProcessGroup;
import support.TestKubernetes;
import support.TestOrder;

/** Checks that {@code tests/kubernetes} leaves the machine as it was. It runs before the shared cluster starts. */
@Tag("kubernetes")
@Tag("weekly")
@Order(TestOrder.BEFORE_SHARED_CLUSTER)
class KubernetesCleanupTest {
    /** A kubelet normally changes these settings for the whole machine. */
    private static final List<String> KERNEL_SETTINGS =
            List.of("vm/overcommit_memory", "vm/panic_on_oom", "kernel/panic", "kernel/panic_on_oops");

    @BeforeAll
    static void assumeAvailable() throws Exception {
        TestKubernetes.assumeAvailable();
    }

    @Test
    void stopLeavesNothingBehind() throws Exception {
        List<String> settingsBefore = readKernelSettings();
        List<ProcessHandle> processes;
        try {
            TestKubernetes.script("start", "" + STATE).finish(PATIENCE).exits(0);
            processes = clusterProcesses();
            assertNotEquals(List.of(), TestKubernetes.cgroups(STATE));
            assertEquals(settingsBefore, readKernelSettings());
        } finally {
            TestKubernetes.stop();
        }

        assertGone(processes);
    }

    @Test
    void ctrlCDuringStartLeavesNothingBehind() throws Exception {
        try {
            ProcessGroup start = TestKubernetes.script("start", "" + STATE);
            TestKubernetes.await("etcd has started", () -> {
                start.assertRunning();
                return Files.exists(STATE.resolve("etcd"));
            });
            List<ProcessHandle> processes = clusterProcesses();

            start.pressCtrlC();

            start.finish(PATIENCE).exits(Cli.INTERRUPTED);
            assertGone(processes);
        } finally {
            TestKubernetes.stop();
        }
    }

    @Test
    void otherDirectoriesAreLeftAlone(@TempDir Path directory) throws Exception {
        Path file = Files.createFile(directory.resolve("notes.txt"));

        TestKubernetes.script("start", "" + directory).finish(PATIENCE).exits(1);
        TestKubernetes.script("stop", "" + directory).finish(PATIENCE).exits(1);

        assertTrue(Files.exists(file));
    }

    private static List<ProcessHandle> clusterProcesses() throws IOException {
        long pid = Long.parseLong(Files.readString(STATE.resolve("pid")).strip());
        List<ProcessHandle> processes =
                ProcessHandle.of(pid).orElseThrow().descendants().toList();
        assertNotEquals(List.of(), processes);
        return processes;
    }

    private static void assertGone(List<ProcessHandle> processes) throws Exception {
        assertEquals(
                List.of(), processes.stream().filter(ProcessHandle::isAlive).toList());
        assertEquals(List.of(), TestKubernetes.cgroups(STATE));
        assertFalse(Files.exists(STATE));
    }

    private static List<String> readKernelSettings() throws IOException {
        List<String> settings = new ArrayList<>();
        for (String name : KERNEL_SETTINGS) {
            settings.add(name + "=" + Files.readAllLines(Path.of("/proc/sys", name)));
        }
        return settings;
    }
}
