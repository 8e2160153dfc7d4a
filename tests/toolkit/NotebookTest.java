package toolkit;

import static org.junit.jupiter.api.Assertions.*;

import java.io.File;
import java.io.IOException;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.UnaryOperator;
import java.util.regex.*;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import scripts.Cluster;
import support.Repository;
import support.TestCluster;
import support.TestOrder;

/**
 * Runs all commands of the tutorial and of its exercise in order in one bash, which stops at the first failure.
 */
@Tag("shell")
@Tag("nightly")
@Order(TestOrder.STOPS_SHARED_CLUSTER)
public class NotebookTest {
    private static final List<String> PRINTED = List.of(
            "Up in ",
            "in a browser, run: ",
            "http://127.0.0.1:",
            "48 of 48",
            "exit code 11",
            "The metadata is frozen",
            "PASS: ",
            "Stopped 3 nodes.");

    /** In a new clone, JBang builds each of the notebook's commands first, which takes longer than running them. */
    @Test
    @Timeout(value = 25, unit = TimeUnit.MINUTES)
    void everyCommandOfTheNotebookRuns(@TempDir Path folder) throws Exception {
        TestCluster.down(); // The tutorial must work on the ports that a new user gets.
        run(folder, text -> text, PRINTED);
    }

    /** They begin at the same moment, with no other settings than their homes. */
    @Tag("soak") // Runs three copies of the previous test at once.
    @Test
    @Timeout(value = 25, unit = TimeUnit.MINUTES)
    void threeStudentsDoItOnOneMachine(@TempDir Path folder) throws Exception {
        TestCluster.down(); // The students compete for the default ports.
        List<Callable<Set<String>>> students = new ArrayList<>();
        for (String name : List.of("ann", "ben", "cleo")) {
            Path own = Files.createDirectory(folder.resolve(name));
            students.add(() -> {
                run(own, text -> text, PRINTED);
                return addresses(Files.readString(own.resolve("output")));
            });
        }
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            Set<String> all = new HashSet<>();
            for (Future<Set<String>> student : threads.invokeAll(students)) all.addAll(student.get());
            assertEquals(3, all.size(), "each had nodes of their own: " + all);
        } finally {
            threads.shutdownNow();
        }
    }

    /** Returns where the clusters are that were started. */
    private static Set<String> addresses(String printed) {
        return Pattern.compile("(?m)^Up in .*?(localhost:\\d+)")
                .matcher(printed)
                .results()
                .map(up -> up.group(1))
                .collect(Collectors.toSet());
    }

    /**
     * Runs the notebook's commands in a folder.
     *
     * @param change what differs in the commands there
     * @param expected what has to be printed
     */
    public static void run(Path folder, UnaryOperator<String> change, List<String> expected) throws Exception {
        String text = tutorialWithExercise();
        StringBuilder commands = new StringBuilder();
        for (Matcher block = Pattern.compile("(?ms)^```bash\n(.*?)^```").matcher(text); block.find(); )
            commands.append(shortened(block.group(1)));
        assertTrue(commands.toString().lines().count() > 25, "the notebook has commands: " + commands);
        String script = change.apply(commands.toString());
        Files.createSymbolicLink(folder.resolve("jbang"), Repository.ROOT.resolve("jbang"));
        Files.createSymbolicLink(folder.resolve("docs"), Repository.ROOT.resolve("docs"));
        Files.createSymbolicLink(
                Files.createDirectories(folder.resolve("home")).resolve("cache"),
                TestCluster.HOME.resolve("cache").toRealPath());
        File output = folder.resolve("output").toFile();
        // set -m: background commands get the signals that they would get in a terminal. Where one before them fails,
        // nothing in the notebook ends them any more.
        String ending = "set -m\ntrap 'kill $(jobs -p) 2> /dev/null || true' EXIT\n";
        List<String> command = new ArrayList<>(TestCluster.signalled());
        command.addAll(List.of("bash", "-e", "-x", "-c", ending + script));
        ProcessBuilder bash = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output);
        bash.environment().put("KRAFT_LAB_HOME", folder.resolve("home").toString());
        bash.environment().remove("KAFKA_BOOTSTRAP");
        Process process = bash.start();
        try {
            assertTrue(process.waitFor(20, TimeUnit.MINUTES), () -> "not done in 20 minutes: " + tail(output));
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            TestCluster.run(
                    Cluster::run,
                    "down",
                    "--data-dir",
                    folder.resolve("home/cluster").toString());
        }
        String said = Files.readString(output.toPath());
        assertEquals(0, process.exitValue(), tail(output));
        for (String e : expected) assertTrue(said.contains(e), e + " expected in: " + said);
        Path made = folder.resolve("runs/by-hand");
        assertEquals(5, Pattern.compile("(?m)^PASS: ").matcher(said).results().count(), said);
        assertTrue(
                Files.readString(made.resolve("sent.txt")).lines().anyMatch(line -> line.startsWith("Sent: ")),
                "the producer printed what it sent");
        assertFalse(Files.readString(made.resolve("sent.txt")).contains("Error"), "no send failed");
        assertTrue(
                Files.readString(made.resolve("isr.txt")).contains("metadata frozen"),
                "the watcher saw the quorum lost");
        assertTrue(
                longestSilence(made.resolve("naive.jsonl")) > 3.5,
                "the naive producer ran while the leader was paused");
    }

    /** Inserts each section of the exercise before the step that it names. */
    private static String tutorialWithExercise() throws IOException {
        String tutorial = Files.readString(Repository.ROOT.resolve("docs/guides/tutorial.md"));
        String[] sections = Files.readString(Repository.ROOT.resolve("docs/guides/exercise.md"))
                .split("(?m)^## Before step ");

        for (String section : List.of(sections).subList(1, sections.length)) {
            String heading = "\n## " + section.lines().findFirst().orElseThrow() + ". ";
            assertTrue(tutorial.contains(heading), "The tutorial lacks the step" + heading);
            tutorial = tutorial.replace(heading, "\n" + section + heading);
        }
        return tutorial;
    }

    /** Returns the longest time between two acknowledgements of a ledger, in seconds. */
    private static double longestSilence(Path ledger) throws Exception {
        double[] at = Files.readAllLines(ledger).stream()
                .map(Pattern.compile("\"at\":(\\d+)")::matcher)
                .filter(Matcher::find)
                .mapToDouble(m -> Long.parseLong(m.group(1)) / 1e6)
                .sorted()
                .toArray();
        return IntStream.range(1, at.length)
                .mapToDouble(i -> at[i] - at[i - 1])
                .max()
                .orElse(0);
    }

    /** Returns the same commands with fewer records and shorter waits. */
    private static String shortened(String commands) {
        String shorter = commands.replace("--num-records 1000000", "--num-records 20000")
                .replace("--num-records 20000 --throughput 2000", "--num-records 4000 --throughput 2000")
                .replace("--duration 30s", "--duration 16s")
                .replace("--for 10s", "--for 4s");
        assertTrue(
                !commands.contains("--mode naive")
                        || shorter.contains("--duration 16s") && shorter.contains("--for 4s"),
                shorter);
        return shorter;
    }

    private static String tail(File output) {
        try {
            List<String> lines = Files.readAllLines(output.toPath());
            return String.join("\n", lines.subList(Math.max(0, lines.size() - 20), lines.size()));
        } catch (IOException e) {
            return e.toString();
        }
    }
}
