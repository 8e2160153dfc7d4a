package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import support.Repository;
import support.TestCluster;
import support.TestEngine;

/** Runs the six short scripts as one lab on the Compose cluster. */
@Tag("docker")
class MinimalScriptsTest {
    private static final String TOPIC = "minimal";

    @TempDir
    Path directory;

    private final List<Process> processes = new ArrayList<>();

    private record Script(Process process, Path stdout, Path stderr) {
        String awaitOutput(int exitCode) throws Exception {
            assertTrue(process.waitFor(TestCluster.PATIENCE), Files.readString(stdout));
            assertEquals(exitCode, process.exitValue(), Files.readString(stdout) + Files.readString(stderr));
            return Files.readString(stdout);
        }

        void awaitLine(String text) throws Exception {
            TestCluster.await(text, () -> Files.readString(stdout).contains(text));
        }
    }

    private Script start(String name, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Repository.ROOT.resolve("jbang").toString(),
                Repository.ROOT.resolve("examples/minimal/" + name + ".java").toString()));
        command.addAll(List.of(arguments));

        Path stdout = Files.createTempFile(directory, name, ".out");
        Path stderr = Files.createTempFile(directory, name, ".err");
        Process process = new ProcessBuilder(command)
                .redirectOutput(stdout.toFile())
                .redirectError(stderr.toFile())
                .start();
        processes.add(process);
        return new Script(process, stdout, stderr);
    }

    @AfterEach
    void stopScripts() {
        for (Process process : processes) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    @Test
    void theControllerDiesUnderARunningProducer() throws Exception {
        TestEngine.up();
        start("CreateTopic", TOPIC).awaitOutput(0);
        assertTrue(start("PerfTest", TOPIC, "--records", "2000").awaitOutput(0).startsWith("2000 records stored, 0"));

        String controller = start("FindController").awaitOutput(0).strip();
        assertEquals(String.valueOf(TestCluster.controller()), controller);
        requireOtherProjectToSurvive();

        Script watcher = start("WatchIsr", TOPIC);
        watcher.awaitLine("24 of 24");
        Script producer = start("ResilientProducer", TOPIC, "25");
        producer.awaitLine("Record 1 is in");
        start("KillNode", controller).awaitOutput(0);
        assertTrue(producer.process.isAlive(), "The kill must hit a running producer.");

        watcher.awaitLine("16 of 24");
        assertNotEquals(controller, start("FindController").awaitOutput(0).strip());
        TestEngine.docker("start", "kafka0" + controller).exits(0);
        assertTrue(watcher.awaitOutput(0).strip().endsWith("24 of 24 replicas are in sync."));

        long acknowledged = producer.awaitOutput(0)
                .lines()
                .filter(line -> line.startsWith("Record "))
                .count();
        assertEquals(2_000 + acknowledged, countRecords());
    }

    private void requireOtherProjectToSurvive() throws Exception {
        String labels = "--label=com.docker.compose.project=other --label=kraft-lab.node=9";
        String decoy = TestEngine.docker(
                        ("run -d --network=none --entrypoint=sleep " + labels + " " + TestEngine.IMAGE + " 600")
                                .split(" "))
                .exits(0)
                .out()
                .strip();
        try {
            start("KillNode", "9").awaitOutput(1);
            assertEquals(
                    "true",
                    TestEngine.docker("inspect", "-f", "{{.State.Running}}", decoy)
                            .out()
                            .strip());
        } finally {
            TestEngine.docker("rm", "-f", decoy);
        }
    }

    private static long countRecords() throws Exception {
        try (Admin admin = TestCluster.admin()) {
            Map<TopicPartition, OffsetSpec> ends = IntStream.range(0, 8)
                    .mapToObj(partition -> new TopicPartition(TOPIC, partition))
                    .collect(Collectors.toMap(partition -> partition, _ -> OffsetSpec.latest()));
            return admin.listOffsets(ends).all().get().values().stream()
                    .mapToLong(end -> end.offset())
                    .sum();
        }
    }
}
