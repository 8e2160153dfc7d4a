package support;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.ShellWords;

/** Reads the advice of health, and runs the commands in it with Apache's own tools. */
public final class HealthAdvice {
    private static final Pattern COMMAND = Pattern.compile("kafka-[a-z-]+\\.sh [^`]*");
    private static final Map<String, String> TOOLS = Map.of(
            "kafka-cluster.sh", "ClusterTool",
            "kafka-configs.sh", "ConfigCommand",
            "kafka-leader-election.sh", "LeaderElectionCommand",
            "kafka-metadata-quorum.sh", "MetadataQuorumCommand");

    private HealthAdvice() {}

    /**
     * Returns the advice of health for the fault on the node. A node that is starting or stopping passes through other
     * faults first, but the cluster must never count as healthy.
     */
    public static String awaitFault(SoundCluster cluster, String fault, int node) throws Exception {
        var last = new TestCluster.Run[1];
        try {
            TestCluster.await(fault + " on node " + node, () -> {
                last[0] = cluster.health("--json");
                assertNotEquals(Cli.OK, last[0].code(), "health missed the fault " + fault);
                return last[0].code() == Cli.MISSED
                        && !helpFor(last[0], fault, node).isEmpty();
            });
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "\n" + last[0], e);
        }
        return helpFor(last[0], fault, node).get(0);
    }

    /** Returns the advice of each entry in a list of the event, such as topicFaults. */
    public static List<String> help(TestCluster.Run health, String list) throws Exception {
        return entries(health, list).stream()
                .map(entry -> (String) entry.get("help"))
                .toList();
    }

    public static List<String> notesAbout(SoundCluster cluster, String subject) throws Exception {
        List<?> notes = (List<?>) cluster.health("--json").event("health").get("notes");
        return notes.stream()
                .map(String::valueOf)
                .filter(note -> note.contains(subject))
                .toList();
    }

    /** Returns the setting in the form NAME=VALUE that the advice names. */
    public static String setting(String advice) {
        var setting = Pattern.compile("[a-z.]+=\\w+").matcher(advice);
        assertTrue(setting.find(), "The advice names no setting: " + advice);
        return setting.group();
    }

    /** Runs each command in the advice as it is printed. */
    public static void runCommands(String advice) throws Exception {
        List<String> commands =
                COMMAND.matcher(advice).results().map(MatchResult::group).toList();
        assertFalse(commands.isEmpty(), "The advice contains no command: " + advice);

        for (String command : commands) {
            List<String> words = ShellWords.splitFile(command, false);
            new ApacheTool(TOOLS.get(words.get(0)))
                    .run(words.stream().skip(1).toArray(String[]::new))
                    .exits(0);
        }
    }

    private static List<String> helpFor(TestCluster.Run health, String fault, int node) throws Exception {
        return entries(health, "nodeFaults").stream()
                .filter(entry ->
                        entry.get("fault").equals(fault) && entry.get("node").equals(node))
                .map(entry -> (String) entry.get("help"))
                .toList();
    }

    private static List<Map<?, ?>> entries(TestCluster.Run health, String list) throws Exception {
        return ((List<?>) health.event("health").get(list))
                .stream().<Map<?, ?>>map(entry -> (Map<?, ?>) entry).toList();
    }
}
