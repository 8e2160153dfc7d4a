package scripts.killnode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static support.TestKubernetes.await;
import static support.TestKubernetes.kubectl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import support.KubernetesGuide;
import support.ProcessGroup;
import support.TestCluster.Run;
import support.TestKubernetes;

/** Runs the guide's kill and pause commands on a real Kubernetes cluster. */
@Tag("kubernetes")
@ExtendWith(TestKubernetes.class)
@Tag("weekly")
class KubernetesHooksTest {
    private static final String KILL = "./jbang kill-node controller";
    private static final String PAUSE = "./jbang kill-node 2 --mode pause";
    private static final String PATIENT = " --timeout 3m";
    private static final int EXIT_CODE_AFTER_SIGKILL = 137;

    /** This is much longer than the kubelet needs to restart a dead container. */
    private static final int SET_IMAGE_DELAY_SECONDS = 8;

    @Test
    void healthFindsNoProblem() throws Exception {
        TestKubernetes.awaitInSync();
        runWithVariables("./jbang health").exits(Cli.OK);
    }

    @Test
    void killedControllerStaysDownUntilRestored() throws Exception {
        killAndRestore("", "controller");
    }

    /** The pod of node 11 also has a name that ends with 1. */
    @Test
    void killFindsPodByWholeNodeId() throws Exception {
        assertEquals(1, killAndRestore("", "1"));
    }

    /** If Kafka died before the image changed, the kubelet would use this delay to restart it. */
    @Test
    void killedNodeStaysDownIfImageChangesSlowly(@TempDir Path directory) throws Exception {
        Path slowKubectl = Files.writeString(directory.resolve("kubectl"), """
            #!/bin/sh
            [ "$1" != set ] || sleep %d
            PATH=${PATH#*:} exec kubectl "$@"
            """.formatted(SET_IMAGE_DELAY_SECONDS));
        Files.setPosixFilePermissions(slowKubectl, PosixFilePermissions.fromString("rwx------"));

        assertEquals(3, killAndRestore("PATH='" + directory + "':$PATH ", "3"));
    }

    @Tag("soak")
    @RepeatedTest(10)
    void everyKillKeepsNodeDown() throws Exception {
        killAndRestore("", "controller");
    }

    @Test
    void pausedNodeResumesInSameContainer() throws Exception {
        String podsBefore = describePods();

        ProcessGroup pause =
                TestKubernetes.startShell(KubernetesGuide.variables() + KubernetesGuide.command(PAUSE) + PATIENT);
        await("node 2 is paused", () -> {
            pause.assertRunning();
            return isPaused(2);
        });
        pause.finish(TestKubernetes.PATIENCE).exits(Cli.OK);

        assertFalse(isPaused(2));
        TestKubernetes.awaitInSync();
        assertEquals(podsBefore, describePods());
    }

    /** The pool of node 11 has a 4 in its name. */
    @Test
    void nodeIdWithoutPodChangesNothing() throws Exception {
        String podsBefore = describePods();

        for (String variable : List.of("kill", "start", "pause", "resume")) {
            Run hook = runWithVariables("sh -c \"$(sed 's/{id}/4/g; s/{mode}/pause/g' <<< \"$" + variable + "\")\"");
            assertNotEquals(0, hook.code(), variable + ": " + hook);
        }

        assertEquals(podsBefore, describePods());
    }

    @Test
    void commandsRefuseOtherModes() throws Exception {
        String kill = KubernetesGuide.replace(KubernetesGuide.command(KILL), "controller", "2 --mode stop");
        runWithVariables(kill).exits(Cli.USAGE);

        Run pauseInKillMode = runWithVariables("sh -c \"$(sed 's/{id}/2/g; s/{mode}/kill/g' <<< \"$pause\")\"");
        assertNotEquals(0, pauseInKillMode.code(), pauseInKillMode.toString());
        assertFalse(isPaused(2));
    }

    /**
     * Runs the guide's command without --for, so that the node stays down for as long as the checks take.
     *
     * @param environment variable assignments for kill-node
     * @return the ID of the killed node
     */
    private static int killAndRestore(String environment, String target) throws Exception {
        String command = KubernetesGuide.replace(KubernetesGuide.command(KILL), " --for 60s", "");
        command = KubernetesGuide.replace(command, "controller", target);
        Run kill = runWithVariables(environment + command + " --json").exits(Cli.OK);
        int id = ((Number) kill.event("fault").get("node")).intValue();

        await("the kubelet has tried to restart node " + id, () -> {
            String reason = container(id).at("/state/waiting/reason").asText();
            return reason.equals("InvalidImageName");
        });
        JsonNode container = container(id);
        assertEquals(0, container.get("restartCount").asInt(), container.toString());
        assertEquals(
                EXIT_CODE_AFTER_SIGKILL,
                container.at("/lastState/terminated/exitCode").asInt(),
                container.toString());

        String log = kubectl("logs --previous " + podOf(id));
        assertTrue(log.contains("Kafka Server started"), log);
        assertFalse(log.contains("Terminating process due to signal"), log);

        runWithVariables("./jbang start-node " + id + " --start-command \"$start\"" + PATIENT)
                .exits(Cli.OK);
        TestKubernetes.awaitInSync();
        await("node " + id + " is running", () -> container(id).get("state").has("running"));
        return id;
    }

    private static Run runWithVariables(String command) throws Exception {
        return TestKubernetes.shell(KubernetesGuide.variables() + command);
    }

    private static JsonNode container(int id) throws Exception {
        return new ObjectMapper()
                .readTree(kubectl("get pod " + podOf(id) + " -o json"))
                .at("/status/containerStatuses/0");
    }

    private static boolean isPaused(int id) throws Exception {
        return kubectl("exec " + podOf(id) + " -- ps -o stat,comm").lines().anyMatch(line -> line.matches("T.* java"));
    }

    /** The result changes if a pod is replaced, gets another image, or has its container restarted. */
    private static String describePods() throws Exception {
        return kubectl("get pods -o custom-columns=NAME:.metadata.name,UID:.metadata.uid,"
                + "'IMAGE:.spec.containers[0].image,RESTARTS:.status.containerStatuses[0].restartCount'");
    }

    private static String podOf(int id) {
        return "my-cluster-pool-" + id;
    }
}
