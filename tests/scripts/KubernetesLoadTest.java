package scripts;

import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.*;
import java.nio.file.*;
import java.util.*;
import java.util.regex.*;
import java.util.stream.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.cluster.embedded.HomeTest;
import support.*;
import toolkit.ManifestsTest;

/**
 * Runs the commands with which docs/kubernetes.md loads a topic from four pods. The pods are processes in network
 * namespaces of their own, which reach a broker in another one over a bridge; {@code tests/kubectl} starts them.
 */
@Tag("processes")
class KubernetesLoadTest {
    private static final String BROKER = "10.77.0.1";
    private static final String BRIDGE =
            "ip link add pods type bridge; ip address add " + BROKER + "/24 dev pods; ip link set pods up";

    private static final int PODS = 4;
    private static final int RECORDS = 20_000;

    @Tag("soak")
    @Test
    void fourPodsAreOneLoad(@TempDir Path folder) throws Exception {
        TestRun.needs("cluster");
        assumeTrue(Terminal.has("ip"), "there is no ip (Debian's package iproute2 has it)");
        String output = HomeTest.isolated(KubernetesLoadTest.class, folder);
        assertTrue(output.contains("\nComplete\n"), output);
        Pattern joint = Pattern.compile("(?m)^service +" + PODS * RECORDS + " ");
        assertTrue(joint.matcher(output).find(), output);
        double[] starts = new double[PODS];
        for (int i = 0; i < PODS; i++) {
            starts[i] = start(folder.resolve("perf-" + i + ".hlog"));
        }
        Arrays.sort(starts);
        assertEquals(starts[0], starts[PODS - 1], 0.02, "seconds at which they began: " + Arrays.toString(starts));
    }

    private static double start(Path log) throws IOException {
        String text = Files.readString(log);
        Matcher time = Pattern.compile("#\\[StartTime: ([0-9.]+)").matcher(text);
        assertTrue(time.find(), text);
        return Double.parseDouble(time.group(1));
    }

    // ---- In a network of its own ----

    public static void main(String... args) throws Exception {
        Path folder = Path.of(args[0]);
        run(folder, Map.of(), BRIDGE);
        Path data = Files.createDirectory(folder.resolve("data"));
        try (OddCluster cluster = OddCluster.dedicated(data, 1, 1, BROKER)) {
            String address = cluster.address("broker101");
            TestCluster.run(CreateTopic::run, "test_topic", "--replication-factor", "1", "-b", address)
                    .exits(0);
            Path pods = Files.createDirectory(folder.resolve("pods"));
            writePod(pods, address);
            for (String needed : List.of("jbang", "jbang-catalog.json", "scripts")) {
                Files.createSymbolicLink(folder.resolve(needed), Repository.ROOT.resolve(needed));
            }
            Map<String, String> ofKubectl = Map.of(
                    "PODS", "" + pods, "OUTSIDE", "" + ProcessHandle.current().pid());
            run(folder, ofKubectl, "PATH=" + Repository.ROOT.resolve("tests") + ":$PATH\n" + commands());
        }
        run(folder, Map.of(), "ip link delete pods");
    }

    /** Writes what a pod of the guide runs, with the folders of its container here, and a smaller load. */
    private static void writePod(Path pods, String broker) throws IOException {
        JsonNode container = ManifestsTest.loadingContainer();
        assertEquals("[\"sh\",\"-c\"]", container.get("command").toString());
        String command = container
                .at("/args/0")
                .asText()
                .replace("/tmp/", "$PODS/$JOB_COMPLETION_INDEX-")
                .replace("/perf/", pods + "/perf/")
                .replace("/opt/kafka/libs/*", librariesOfTheImage())
                .replace("--num-records 1000000", "--num-records " + RECORDS)
                .replace("--throughput 5000", "--throughput 2000");
        Files.writeString(pods.resolve("command"), "export KAFKA_BOOTSTRAP=" + broker + "\n" + command);
    }

    /** Returns a class path without perf, and without the libraries that the ConfigMap brings. */
    private static String librariesOfTheImage() {
        Pattern others = Pattern.compile("(AllTests|picocli|jackson-jr|slf4j-simple)[^/]*$");
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(jar -> jar.endsWith(".jar") && !others.matcher(jar).find())
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** Returns the guide's commands, with less time until the pods begin. */
    private static String commands() throws IOException {
        String guide = Files.readString(Repository.ROOT.resolve("docs/kubernetes.md"));
        String section = guide.substring(guide.indexOf("\n## Load from many machines"));
        Matcher block = Pattern.compile("(?ms)^```bash\n(.*?)^```").matcher(section);
        assertTrue(block.find(), section);
        String commands = block.group(1).replace("+2 min", "+40 sec").replace("sleep 5", "sleep 1");
        assertTrue(commands.contains("+40 sec"), commands);
        return commands;
    }

    /** Runs commands in bash, which stops at the first failure. */
    private static void run(Path folder, Map<String, String> variables, String commands) throws Exception {
        ProcessBuilder bash = new ProcessBuilder("bash", "-e", "-c", commands).directory(folder.toFile());
        bash.environment().putAll(variables);
        bash.environment().remove("KRAFT_LAB_HOME"); // JBang's cache is the user's
        assertEquals(0, bash.inheritIO().start().waitFor(), commands);
    }
}
