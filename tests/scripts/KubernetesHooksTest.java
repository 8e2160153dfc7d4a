package scripts;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.*;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.*;
import java.util.regex.*;
import java.util.stream.Collectors;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import support.Repository;
import toolkit.DocumentsTest;

/**
 * Runs the commands of docs/guides/external-clusters.md as kill-node does, with a stand-in for kubectl that records its
 * calls.
 */
class KubernetesHooksTest {
    /** Names in which an id is easily mistaken: 11 ends with 1, and one pool ends with a number itself. */
    private static final List<String> PODS = List.of(
            "my-cluster-brokers-11",
            "my-cluster-brokers-1",
            "my-cluster-rack-1-2",
            "my-cluster-controllers-3",
            "my-cluster-controllers-13");

    private static final KillNode.Target BROKER = KillNode.External.target(1, "broker.example.com", 9094, "broker");
    private static final KillNode.Target CONTROLLER = KillNode.External.target(3, "", -1, "controller");
    private static final Map<KillNode.Target, String> POD_OF =
            Map.of(BROKER, "my-cluster-brokers-1", CONTROLLER, "my-cluster-controllers-3");

    @TempDir
    Path temp;

    private String guide;

    @BeforeEach
    void setUp() throws Exception {
        String page = Files.readString(Repository.ROOT.resolve("docs/guides/external-clusters.md"));
        guide = page.substring(page.indexOf("\n## Kubernetes\n"));
        Files.write(temp.resolve("pods"), PODS.stream().map("pod/"::concat).toList());
        Files.createFile(temp.resolve("calls"));
        Path kubectl = Files.writeString(temp.resolve("kubectl"), """
            #!/bin/sh
            cd "${0%/*}"
            IFS='|'
            case "$*" in
                'get|pod|-l|strimzi.io/name=my-cluster-kafka|-o|name') cat pods ;;
                *'|pod/'*) echo "$*" >> calls ;;
                *) echo 'error: no pod is named' >&2; exit 1 ;;
            esac
            """);
        Files.setPosixFilePermissions(kubectl, PosixFilePermissions.fromString("rwx------"));
    }

    // ---- Reading and running the guide's commands ----

    /** Returns an option of the guide's kill-node, with or without --mode pause, as the reader's shell passes it. */
    private String option(String name, KillNode.Mode mode) throws Exception {
        List<String> command = DocumentsTest.commands(guide).stream()
                .filter(words -> words.get(0).equals("kill-node"))
                .filter(words -> words.contains("pause") == (mode == KillNode.Mode.PAUSE))
                .findFirst()
                .orElseThrow();
        String assignments = Pattern.compile("(?m)^[a-z]+=['\"].*$")
                .matcher(guide)
                .results()
                .map(MatchResult::group)
                .collect(Collectors.joining("\n"));
        Path value = temp.resolve("value");
        String word = command.get(command.indexOf(name) + 1);
        KillNode.External.run(assignments + "\nprintf %s \"" + word + "\" > " + value, Duration.ofSeconds(10));
        return Files.readString(value);
    }

    /** Returns what kubectl was asked to do, a call a line, its arguments separated by bars. */
    private List<String> calls(String hook, KillNode.Target node, String mode) throws Exception {
        Files.writeString(temp.resolve("calls"), "");
        // Should an edit of the guide take a signal out of kubectl's arguments, it must not reach this machine.
        String guarded = "kill() { return 1; }; PATH=" + temp + ":$PATH; ";
        KillNode.External.run(guarded + KillNode.External.filled(hook, node, mode), Duration.ofSeconds(10));
        return Files.readAllLines(temp.resolve("calls"));
    }

    private static String signal(String signal, String pod) {
        return "exec|pod/" + pod + "|-c|kafka|--|sh|-c|kill -" + signal + " -1";
    }

    // ---- Tests ----

    @Test
    void aKilledNodeStaysDownUntilItsPodIsDeleted() throws Exception {
        String kill = option("--kill-command", KillNode.Mode.KILL);
        String start = option("--start-command", KillNode.Mode.KILL);
        for (KillNode.Target node : POD_OF.keySet()) {
            String pod = POD_OF.get(node);
            List<String> killed = List.of(signal("KILL", pod), "set|image|pod/" + pod + "|kafka=STOPPED");
            assertEquals(killed, calls(kill, node, "kill"));
            assertEquals(List.of("delete|pod/" + pod), calls(start, node, "start"));
        }
    }

    @Test
    void aPausedNodeIsResumed() throws Exception {
        String pause = option("--kill-command", KillNode.Mode.PAUSE);
        String resume = option("--start-command", KillNode.Mode.PAUSE);
        for (KillNode.Target node : POD_OF.keySet()) {
            assertEquals(List.of(signal("STOP", POD_OF.get(node))), calls(pause, node, "pause"));
            assertEquals(List.of(signal("CONT", POD_OF.get(node))), calls(resume, node, "start"));
        }
    }

    @Test
    void anIdWithoutAPodTouchesNoOther() throws Exception {
        Files.write(temp.resolve("pods"), List.of("pod/my-cluster-brokers-11", "pod/my-cluster-rack-1-2"));
        for (KillNode.Mode mode : List.of(KillNode.Mode.KILL, KillNode.Mode.PAUSE)) {
            for (String name : List.of("--kill-command", "--start-command")) {
                String hook = option(name, mode);
                assertThrows(KillNode.Exit.class, () -> calls(hook, BROKER, mode.toString()), hook);
                assertEquals("", Files.readString(temp.resolve("calls")), hook);
            }
        }
    }

    @Test
    void aCommandRefusesTheModesThatItDoesNotHave() throws Exception {
        String kill = option("--kill-command", KillNode.Mode.KILL);
        KillNode.External hooks = new KillNode.External(null, kill, null);
        assertThrows(KillNode.Exit.class, () -> hooks.require(KillNode.Mode.STOP));
        String pause = option("--kill-command", KillNode.Mode.PAUSE);
        assertThrows(KillNode.Exit.class, () -> calls(pause, BROKER, "kill"));
        assertEquals("", Files.readString(temp.resolve("calls")));
    }
}
