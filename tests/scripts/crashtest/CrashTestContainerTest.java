package scripts.crashtest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import support.CrashTestOutcome;
import support.Examples;
import support.Repository;
import support.SampleApp;
import support.Terminal;
import support.TestCluster;
import support.TestEngine;
import support.TestOrder;

/** Runs crash-test on containers, in a bridge network and with images that this class creates. */
@Tag("docker")
@Order(TestOrder.BEFORE_SHARED_CLUSTER)
class CrashTestContainerTest {
    private static final String NAME =
            "kraft-lab-test-" + ProcessHandle.current().pid();

    @TempDir
    Path directory;

    @BeforeAll
    static void createImageAndNetwork(@TempDir Path context) throws Exception {
        TestEngine.requireEngine();
        TestEngine.down();
        Path tests = Path.of(SampleApp.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        buildImage(NAME, context, List.of(tests), "/app/*:/opt/kafka/libs/*");
        TestEngine.docker("network", "create", NAME).exits(0);
    }

    private static void buildImage(String name, Path context, List<Path> jars, String classPath) throws IOException {
        Path libraries = Files.createDirectories(context.resolve("app"));
        for (Path jar : jars) {
            Files.write(libraries.resolve(jar.getFileName()), Files.readAllBytes(jar));
        }
        Files.writeString(context.resolve("Dockerfile"), """
            FROM %s
            COPY app /app/
            ENTRYPOINT ["java", "-XX:TieredStopAtLevel=1", "-cp", "%s"]
            """.replaceFirst("%s", TestEngine.IMAGE)
                .replace("%s", classPath));
        TestEngine.run(
                        Map.of("DOCKER_BUILDKIT", "0"),
                        "docker",
                        "build",
                        "--network=none",
                        "-t",
                        name,
                        context.toString())
                .exits(0);
    }

    @AfterAll
    static void removeImageAndNetwork() {
        if (Terminal.has("docker")) {
            TestEngine.docker("network", "rm", NAME);
            TestEngine.docker("image", "rm", NAME, NAME + "-avro");
        }
    }

    @AfterEach
    void leavesNoContainer() {
        assertEquals(
                "",
                TestEngine.docker("ps", "-aq", "--filter", "label=kraft-lab.crash-test")
                        .out());
    }

    /** @param line the options and the command, in which RUN stands for "docker run" in the test's network */
    private List<String> arguments(String steps, String line) throws IOException {
        Path file = Files.writeString(directory.resolve("scenario.txt"), "set nodes 1\n" + steps.replace(';', '\n'));
        List<String> all = new ArrayList<>(List.of("--scenario", file.toString(), "--rate", "50"));
        for (String word : line.replace("RUN", "docker run --rm --network " + NAME)
                .replace("IMAGE", NAME)
                .split(" ")) {
            all.add(word.replace('~', ' '));
        }
        return all;
    }

    private CrashTestOutcome run(String steps, String line) throws Exception {
        return CrashTestOutcome.run(directory.resolve("run"), arguments(steps, line));
    }

    /** The container writes within microseconds of its commit, so only held traffic makes this crash lose records. */
    @Test
    void aCrashAfterACommitHitsBeforeTheContainerCanWrite() throws Exception {
        CrashTestOutcome run = run(
                        "crash app after commit",
                        "--input in --output out -- RUN IMAGE support.SampleApp {state} commits-first")
                .exits(Cli.ANOMALY);

        assertTrue(run.text().contains("Wait for the writes before you commit the offset."), run.text());
        assertTrue(Files.exists(run.out().resolve("state-1/started")));
    }

    @Test
    void aMissingImageOrPortIsAUsageError() throws Exception {
        CrashTestOutcome image = run("crash app", "--input in --output out -- RUN IMAGE-absent");
        CrashTestOutcome port = run("crash app", "--input-url http://127.0.0.1:1/ --output out -- RUN IMAGE");

        assertEquals(List.of(Cli.USAGE, Cli.USAGE), List.of(image.code(), port.code()));
        assertTrue(image.text().contains("has no image"), image.text());
        assertTrue(port.text().contains("Publish its port"), port.text());
        assertFalse(Files.exists(image.out()));
    }

    @Test
    @Tag("nightly")
    void theStateSurvivesEachKindOfRestartWithTwoInstances() throws Exception {
        CrashTestOutcome run = run(
                        "crash app before commit;stop app;pause app;remove app",
                        "--input in --instances 2 --output-command cat~{state}/rows -- RUN IMAGE support.SampleApp"
                                + " {state} sink")
                .exits(Cli.OK);

        Set<String> rows = new HashSet<>(Files.readAllLines(run.out().resolve("state-1/rows")));
        rows.addAll(Files.readAllLines(run.out().resolve("state-2/rows")));
        assertEquals(run.verdict().whole("input"), rows.size());
    }

    @Test
    @Tag("nightly")
    void requestsReachAPublishedPort() throws Exception {
        CrashTestOutcome run = run(
                        "crash app at each call",
                        "--input-url http://127.0.0.1:18391/{id} --output out -- RUN -p 127.0.0.1:18391:8080 IMAGE"
                                + " support.SampleService {state} 8080 in-container responds-first")
                .exits(Cli.ANOMALY);

        assertEquals(1, run.verdict().whole("lost"));
    }

    @Test
    @Tag("nightly")
    void aCompanionInAContainerReachesTheCluster() throws Exception {
        CrashTestOutcome run = run(
                "crash app",
                "--input in --output out --companion RUN~IMAGE~support.SampleApp~{state}"
                                .replace("RUN", "docker~run~--network~" + NAME)
                        + " -- kcat -Cq -b {bootstrap} -t in");

        assertTrue(run.verdict().object("outputs").orElseThrow().whole("out") > 0, run.text());
    }

    @Test
    @Tag("nightly")
    void ctrlCRemovesAPausedContainer() throws Exception {
        Path out = directory.resolve("run");
        TestCluster.Child child = CrashTestOutcome.start(
                out, arguments("pause app for 10m", "--input in --output out -- RUN IMAGE support.SampleApp {state}"));
        TestCluster.await(
                "the pause",
                () -> !child.process().isAlive()
                        || !TestEngine.docker("ps", "-q", "--filter", "status=paused")
                                .out()
                                .isEmpty());

        assertEquals(Cli.INTERRUPTED, child.interrupt(), child.text());
    }

    @Test
    @Tag("nightly")
    void anAvroServiceMustNotSkipRecordsWhileItsRegistryIsDown(@TempDir Path context) throws Exception {
        runAvroService(true, context);
    }

    @Test
    @Tag("soak") // This repeats the previous test without the bug.
    void aCorrectAvroServiceOutlastsAnOutageOfItsRegistry(@TempDir Path context) throws Exception {
        runAvroService(false, context);
    }

    private void runAvroService(boolean hasBug, Path context) throws Exception {
        String directoryOfExample = Repository.ROOT.resolve("examples/frameworks/schemas") + "/";
        Examples.run("./jbang", "build", directoryOfExample + "AvroInvoicer.java");
        String classPath = Examples.run("./jbang", "info", "classpath", directoryOfExample + "AvroInvoicer.java");
        buildImage(
                NAME + "-avro",
                context,
                Stream.of(classPath.strip().split(":")).map(Path::of).toList(),
                "/app/*");

        CrashTestOutcome run = run(
                        "down registry for 3s;crash app",
                        "--input orders --output invoices --input-schema " + directoryOfExample + "order.avsc -- RUN"
                                + " IMAGE-avro AvroInvoicer" + (hasBug ? " --bug" : ""))
                .exits(hasBug ? Cli.ANOMALY : Cli.OK);

        List<String> log = Files.readAllLines(run.out().resolve("app-1.log"));
        List<String> missing = hasBug ? Files.readAllLines(run.out().resolve("missing.txt")) : List.of();
        assertEquals(run.verdict().whole("lost"), missing.size());
        assertTrue(log.containsAll(missing.stream()
                .map(line -> line.replaceFirst(".*-(\\d+)\t(\\d+)", "Dropped offset $2 of partition $1"))
                .toList()));
    }
}
