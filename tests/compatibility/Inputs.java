package compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.ResilientProducer;
import support.ChildArchive;
import support.PlantedRun;
import support.Repository;
import support.SampleApp;
import support.TestCluster;

/** Creates the files and topics that both releases read. */
final class Inputs {
    /**
     * This excerpt of a real run on an overloaded machine has a short stall just after a kill, followed by a long one.
     */
    private static final Path BUSY_MACHINE = Repository.ROOT.resolve("tests/compatibility/busy-machine.jsonl");

    private static final Path STORED = Repository.ROOT.resolve("tests/released/b6def437");

    /** The baseline runs these, so the candidate has to read the baseline's ledgers. */
    private static final List<String> CLIENTS = List.of(
            "resilient-producer --topic compared --count 30 --rate 500 --ledger {in}/ledger.jsonl",
            "resilient-producer --topic compared-single --count 3 --rate 500 --ledger {in}/wrong-ledger.jsonl",
            "resilient-consumer --topic compared --group compared --members 1 --until-caught-up"
                    + " --ledger {in}/consumers.jsonl",
            "perf --topic compared-load --num-records 30 --throughput -1 --record-size 20"
                    + " --ledger {in}/load-ledger.jsonl");

    private final Path directory;

    Inputs(Path directory) {
        this.directory = directory;
    }

    /** Creates the inputs that need no cluster, and returns the names of the directories that contain a run. */
    List<String> createFiles() throws Exception {
        copyFiles(STORED.resolve("run"), directory.resolve("run"));
        Files.copy(
                BUSY_MACHINE, Files.createDirectory(directory.resolve("busy")).resolve("events.jsonl"));
        Path failover = PlantedRun.controllerKilled().memberKilled().write(directory.resolve("failover"));
        PlantedRun dataLoss = new PlantedRun().boot("fast", "all", 0).writes(3);
        dataLoss.cutPower(4).start(1, 2, 3).writes(3).finishWithChecks(5, 0).write(directory.resolve("data-loss"));

        String events = Files.readString(failover);
        String guess = """
            {"ts":"2000-01-01T00:00:00.000000Z","source":"guess","type":"guess","question":"wait","guess":"5s"}
            """;
        Files.writeString(directory.resolve("guessed.jsonl"), guess + events);
        Files.writeString(directory.resolve("damaged.jsonl"), events + "not JSON\n");
        createCrashTestFiles();
        return List.of("run", "busy", "failover", "data-loss");
    }

    /** The application commits before it writes, so the crash loses records. */
    private void createCrashTestFiles() throws Exception {
        copyFiles(STORED.resolve("crash-test"), directory.resolve("history"));
        Files.writeString(directory.resolve("crash.txt"), "set nodes 1\ncrash app with writes held for 1s\n");
        Files.writeString(
                directory.resolve("app.sh"),
                "exec " + javaCommand() + " " + SampleApp.class.getName()
                        + " \"$KAFKA_STREAMS_STATE_DIR\" commits-first\n");
    }

    /** Creates the topics, and the ledgers that describe them. The cluster must be healthy. */
    void createTopicsAndLedgers(Release baseline) throws Exception {
        TestCluster.createTopic("compared", "compared-load", "compared-writes", "--partitions", "3");
        // With several partitions, the examples of anomalies would depend on the order of the fetches.
        TestCluster.createTopic("compared-single", "--partitions", "1");
        // This topic rejects every record.
        TestCluster.createTopic("compared-empty", "--partitions", "1", "--config", "max.message.bytes=1");

        for (String client : CLIENTS) {
            List<String> words = Comparison.expand(client, Map.of("{in}", directory.toString()));
            baseline.run(words, output -> false).exits(0);
        }

        // This ledger claims that another producer wrote the records, so the log lacks all of them.
        Path wrongLedger = directory.resolve("wrong-ledger.jsonl");
        String text = Files.readString(wrongLedger).replaceAll("\"producer\":\"[^\"]+\"", "\"producer\":\"other\"");
        Files.writeString(wrongLedger, text);

        Files.writeString(directory.resolve("scenario.txt"), "pause 1 for 100ms\n");
        Files.writeString(directory.resolve("client.sh"), clientScript());
    }

    /** Returns a program for the witness to observe. It finds the witness through {@code KAFKA_BOOTSTRAP}. */
    private static String clientScript() {
        return javaCommand() + " " + ResilientProducer.class.getName()
                + " --topic compared-writes --count 1 > /dev/null 2>&1\n";
    }

    private static String javaCommand() {
        return ChildArchive.java().stream()
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }

    private static void copyFiles(Path from, Path to) throws IOException {
        Files.createDirectory(to);
        for (Path file : list(from)) {
            Files.copy(file, to.resolve(file.getFileName()));
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }
}
