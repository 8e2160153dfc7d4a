package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.cluster.embedded.HomeTest;
import scripts.lib.core.cli.Cli;
import support.OddCluster;
import support.Repository;
import support.Terminal;
import support.TestCluster;
import support.TestRun;
import toolkit.ManifestsTest;

/**
 * Runs the commands from docs/guides/external-clusters.md that load a topic from four pods. {@code tests/kubectl}
 * simulates each pod as a process in its own network namespace. A bridge connects the pods to a broker in another
 * namespace.
 */
@Tag("processes")
@Tag("slow")
class KubernetesLoadTest {
    private static final String BROKER_IP = "10.77.0.1";
    private static final String CREATE_BRIDGE =
            "ip link add pods type bridge; ip address add " + BROKER_IP + "/24 dev pods; ip link set pods up";

    private static final int PODS = 4;
    private static final int RECORDS_PER_POD = 20_000;
    private static final double MAX_START_SKEW_SECONDS = 0.02;

    @Test
    void fourPodsStartTogetherAndProduceCombinedResult(@TempDir Path directory) throws Exception {
        TestRun.needs("cluster");
        assumeTrue(Terminal.has("ip"), "ip is not installed (Debian package iproute2)");

        String output = HomeTest.isolated(KubernetesLoadTest.class, directory);

        assertTrue(output.contains("\nComplete\n"), output);
        Pattern combinedTotal = Pattern.compile("(?m)^service +" + PODS * RECORDS_PER_POD + " ");
        assertTrue(combinedTotal.matcher(output).find(), output);

        double[] startSeconds = new double[PODS];
        for (int i = 0; i < PODS; i++) {
            startSeconds[i] = readStartSeconds(directory.resolve("perf-" + i + ".hlog"));
        }
        Arrays.sort(startSeconds);
        assertEquals(
                startSeconds[0],
                startSeconds[PODS - 1],
                MAX_START_SKEW_SECONDS,
                "start times in seconds: " + Arrays.toString(startSeconds));
    }

    private static double readStartSeconds(Path histogramLog) throws IOException {
        String text = Files.readString(histogramLog);
        Matcher startTime = Pattern.compile("#\\[StartTime: ([0-9.]+)").matcher(text);
        assertTrue(startTime.find(), text);
        return Double.parseDouble(startTime.group(1));
    }

    /** The test runs this method in a separate process, inside an isolated network namespace. */
    public static void main(String... args) throws Exception {
        Path directory = Path.of(args[0]);
        runBash(directory, Map.of(), CREATE_BRIDGE);

        Path data = Files.createDirectory(directory.resolve("data"));
        try (OddCluster cluster = OddCluster.dedicated(data, 1, 1, BROKER_IP)) {
            String address = cluster.address("broker101");
            TestCluster.run(CreateTopic::run, "test_topic", "--replication-factor", "1", "-b", address)
                    .exits(Cli.OK);

            Path pods = Files.createDirectory(directory.resolve("pods"));
            writePodCommand(pods, address);
            for (String name : List.of("jbang", "jbang-catalog.json", "scripts")) {
                Files.createSymbolicLink(directory.resolve(name), Repository.ROOT.resolve(name));
            }

            Map<String, String> kubectlEnvironment = Map.of(
                    "PODS", "" + pods, "OUTSIDE", "" + ProcessHandle.current().pid());
            runBash(
                    directory,
                    kubectlEnvironment,
                    "PATH=" + Repository.ROOT.resolve("tests") + ":$PATH\n" + guideCommands());
        }

        runBash(directory, Map.of(), "ip link delete pods");
    }

    /** Writes the pod command from the guide, with local paths instead of container paths and with fewer records. */
    private static void writePodCommand(Path pods, String broker) throws IOException {
        JsonNode container = ManifestsTest.loadJobContainer();
        assertEquals("[\"sh\",\"-c\"]", container.get("command").toString());

        String command = container
                .at("/args/0")
                .asText()
                .replace("/tmp/", "$PODS/$JOB_COMPLETION_INDEX-")
                .replace("/perf/", pods + "/perf/")
                .replace("/opt/kafka/libs/*", imageClassPath())
                .replace("--num-records 1000000", "--num-records " + RECORDS_PER_POD)
                .replace("--throughput 5000", "--throughput 2000");
        Files.writeString(pods.resolve("command"), "export KAFKA_BOOTSTRAP=" + broker + "\n" + command);
    }

    /** Simulates the Kafka image's class path, which lacks perf and the libraries that the ConfigMap provides. */
    private static String imageClassPath() {
        Pattern notInImage = Pattern.compile("(AllTests|picocli|jackson-jr|slf4j-simple)[^/]*$");
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(jar -> jar.endsWith(".jar") && !notInImage.matcher(jar).find())
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** Returns the guide's commands, with a shorter delay before the pods start. */
    private static String guideCommands() throws IOException {
        String guide = Files.readString(Repository.ROOT.resolve("docs/guides/external-clusters.md"));
        String section = guide.substring(guide.indexOf("\n## Load from many machines"));
        Matcher block = Pattern.compile("(?ms)^```bash\n(.*?)^```").matcher(section);
        assertTrue(block.find(), section);

        String commands = block.group(1).replace("+2 min", "+40 sec").replace("sleep 5", "sleep 1");
        assertTrue(commands.contains("+40 sec"), commands);
        return commands;
    }

    /** Runs commands in bash, and fails at the first command that fails. */
    private static void runBash(Path directory, Map<String, String> environment, String commands) throws Exception {
        ProcessBuilder bash = new ProcessBuilder("bash", "-e", "-c", commands).directory(directory.toFile());
        bash.environment().putAll(environment);
        bash.environment().remove("KRAFT_LAB_HOME"); // Reuse the user's JBang cache.
        assertEquals(0, bash.inheritIO().start().waitFor(), commands);
    }
}
