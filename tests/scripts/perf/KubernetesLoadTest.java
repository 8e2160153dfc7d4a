package scripts.perf;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static support.TestKubernetes.PATIENCE;
import static support.TestKubernetes.await;
import static support.TestKubernetes.kubectl;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import scripts.MergeLatency;
import scripts.lib.core.cli.Cli;
import support.KubernetesGuide;
import support.ProcessGroup;
import support.TestCluster;
import support.TestCluster.Run;
import support.TestKubernetes;

/** Runs the guide's load test, {@code examples/kubernetes/load-test.sh}, on a real Kubernetes cluster. */
@Tag("kubernetes")
@ExtendWith(TestKubernetes.class)
@Tag("weekly")
class KubernetesLoadTest {
    private static final int PODS = 2;
    private static final int RECORDS_PER_POD = 3_000;
    private static final int ENDLESS_RECORDS = 1_000_000;
    private static final double MAX_START_SKEW_SECONDS = 0.02;
    private static final int EXIT_CODE_AFTER_SIGTERM = 143;

    /** The three Kafka pods request this much CPU in total. */
    private static final int KAFKA_MILLICORES = 600;

    private static final String SMALL_PODS = "--cpu 100m";

    /** Two JVMs can take this long to connect on a busy machine. */
    private static final String START_SOON = SMALL_PODS + " --start-delay 35";

    private static final String NEVER_START = SMALL_PODS + " --start-delay 3600";

    @TempDir
    Path temp;

    @Test
    void twoPodsStartTogetherAndTheirResultsAreMerged() throws Exception {
        TestKubernetes.createTopic("merged");
        kubectl("label --overwrite namespace default pod-security.kubernetes.io/warn=restricted");
        Path output = temp.resolve("pod logs");

        Run run = start("merged", RECORDS_PER_POD, START_SOON + " --output '" + output + "'")
                .finish(PATIENCE)
                .exits(Cli.OK);

        assertFinds("(?m)^service +" + PODS * RECORDS_PER_POD + " ", run.out());
        assertFinds("(?m)^Pod 0: \\d+ records sent", run.err());
        assertFinds("(?m)^Pod 1: \\d+ records sent", run.err());
        assertFalse(run.err().contains("PodSecurity"), run.err());
        assertTrue(TestKubernetes.hasRecords("merged"));

        Path first = output.resolve("pod-0.hlog");
        Path second = output.resolve("pod-1.hlog");
        assertEquals(TestCluster.run(MergeLatency::run, "" + first, "" + second).out(), run.out());
        assertEquals(readStartSeconds(first), readStartSeconds(second), MAX_START_SKEW_SECONDS);
        assertCleanedUp();
    }

    @Test
    void noPodSendsIfOneCannotBeScheduled() throws Exception {
        TestKubernetes.createTopic("unscheduled");
        int nodeMillicores = 1000 * Integer.parseInt(kubectl("get node node -o jsonpath={.status.allocatable.cpu}"));
        int roomForOnePod = (nodeMillicores - KAFKA_MILLICORES) * 2 / 3;

        String options = "--cpu " + roomForOnePod + "m --ready-timeout 25 --start-delay 10";
        Run run = start("unscheduled", RECORDS_PER_POD, options).finish(PATIENCE);

        run.exits(Cli.MISSED);
        assertFinds("Pod [01] is pending\\. .*Insufficient cpu", run.err());
        assertFinds("Only [01] of 2 pods were running after 25 s, so no load was sent", run.err());
        assertFalse(TestKubernetes.hasRecords("unscheduled"));
        assertCleanedUp();
    }

    @Test
    void failedPodIsNamed() throws Exception {
        ProcessGroup load = start("test_topic", RECORDS_PER_POD, NEVER_START);
        await("pod 1 has connected", () -> {
            load.assertRunning();
            return load.err().contains("All pods are running")
                    && kubectl("logs " + pod(1)).contains("Connected.");
        });

        // The container may end before this shell does, so the exit code says nothing.
        TestKubernetes.shell("kubectl exec " + pod(1) + " -- sh -c 'kill -KILL -1'");
        Run run = load.finish(PATIENCE).exits(Cli.FAILED);

        assertFinds("(?s)The log of pod 1 ends with:\n.*Connected\\.", run.err());
        assertFinds("(?m)^Pod 1 failed, so the load test has no result", run.err());
        assertEquals("", run.out());
        assertCleanedUp();
    }

    @Test
    void errorFromPerfIsShown() throws Exception {
        Run run = start("not/valid", RECORDS_PER_POD, NEVER_START).finish(PATIENCE);

        run.exits(Cli.FAILED);
        assertFinds("(?s)The log of pod [01] ends with:\n.*'not/valid' is not a valid topic name", run.err());
        assertFinds("(?m)^Pods? [01,-]+ failed, so the load test has no result", run.err());
        assertCleanedUp();
    }

    @Test
    void ctrlCStopsLoadAtOnceAndCleansUp() throws Exception {
        TestKubernetes.createTopic("interrupted");
        ProcessGroup load = start("interrupted", ENDLESS_RECORDS, START_SOON);
        await("the load has started", () -> {
            load.assertRunning();
            return TestKubernetes.hasRecords("interrupted");
        });

        // A finalizer keeps the deleted pod visible, so that the test can read its exit code.
        String pod = pod(0);
        kubectl("patch " + pod + " -p '{\"metadata\": {\"finalizers\": [\"kraft-lab.example/test\"]}}'");

        // The cleanup must find the Job even if the user has switched to another namespace.
        kubectl("--kubeconfig '" + userConfig() + "' config set-context --current --namespace kube-public");
        load.pressCtrlC();
        String readExitCode = "get " + pod + " -o 'jsonpath={.status.containerStatuses[0].state.terminated.exitCode}'";
        await("pod 0 has exited", () -> !kubectl(readExitCode).isEmpty());

        // A pod that ignores SIGTERM continues to send for 30 s, and then exits with 137.
        assertEquals(EXIT_CODE_AFTER_SIGTERM, Integer.parseInt(kubectl(readExitCode)));
        load.assertRunning();

        kubectl("patch " + pod + " -p '{\"metadata\": {\"finalizers\": null}}'");
        load.finish(PATIENCE).exits(Cli.INTERRUPTED);
        assertCleanedUp();
    }

    /** Starts the guide's command with two pods and a lighter load. */
    private ProcessGroup start(String topic, int records, String options) throws Exception {
        String command = KubernetesGuide.command("examples/kubernetes/load-test.sh");
        command = KubernetesGuide.replace(command, "--pods 4", "--pods " + PODS + " " + options);
        command = KubernetesGuide.replace(command, "my-cluster-kafka-bootstrap:9092", TestKubernetes.BOOTSTRAP);
        command = KubernetesGuide.replace(command, "test_topic", topic);
        command = KubernetesGuide.replace(command, "--num-records 1000000", "--num-records " + records);
        command = KubernetesGuide.replace(command, "--throughput 5000", "--throughput 200");

        Path scratch = Files.createDirectory(temp.resolve("tmp"));
        Files.copy(TestKubernetes.STATE.resolve("kubeconfig"), userConfig());
        return TestKubernetes.startShell("KUBECONFIG='" + userConfig() + "' TMPDIR='" + scratch + "' exec " + command);
    }

    /** The script gets its own copy of kubectl's configuration, which a test may change. */
    private Path userConfig() {
        return temp.resolve("kubeconfig");
    }

    private static String pod(int index) throws Exception {
        return kubectl("get pods -o name -l batch.kubernetes.io/job-completion-index=" + index);
    }

    private void assertCleanedUp() throws Exception {
        String resources = kubectl("get jobs,pods,configmaps -o name");
        assertFalse(resources.contains("/perf-"), resources);

        try (Stream<Path> files = Files.list(temp.resolve("tmp"))) {
            assertEquals(List.of(), files.toList());
        }
    }

    private static double readStartSeconds(Path histogramLog) throws IOException {
        return Double.parseDouble(assertFinds("#\\[StartTime: ([0-9.]+)", Files.readString(histogramLog))
                .group(1));
    }

    private static Matcher assertFinds(String regex, String text) {
        Matcher matcher = Pattern.compile(regex).matcher(text);
        assertTrue(matcher.find(), "Expected " + regex + " in:\n" + text);
        return matcher;
    }
}
