package toolkit;

import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.TimeUnit;
import java.util.stream.*;
import java.util.stream.Collectors;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.KillNode;
import scripts.lib.cluster.embedded.BrokerJars;
import scripts.lib.cluster.embedded.LocalNode;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.LocalProcess;
import support.ChildArchive;
import support.OwnCluster;
import support.Repository;
import support.TestCluster;

/**
 * Runs each script that asks a cluster on older brokers, and compares what comes of it with the table in
 * docs/guides/external-clusters.md. {@link support.TestDownloads} fetches the brokers. Set OLDER_KAFKA=3.7.2 to test
 * only that version.
 */
@Tag("soak") // Repeats every script on four older Kafka setups.
@Tag("shapes")
class OlderKafkaTest {
    private static final Path PAGE = Repository.ROOT.resolve("docs/guides/external-clusters.md");
    private static final String WORKS = "works";
    private static final String ZOOKEEPER = "3.9.1 with ZooKeeper";

    /** The shortest thing that a script exists for. Where the code is 130, Ctrl-C follows when that word is printed. */
    private static final String USES = """
        create-topic       | 0   |            | t --partitions 3
        perf               | 0   |            | --topic t --num-records 99 --throughput -1 --record-size 9
        perf-test          | 0   |            | --topic t --num-records 9 --throughput -1 --record-size 9
        consumer-perf      | 0   |            | --topic t --num-records 99
        find-controller    | 0   |            | --long
        health             | 0   |            |
        nodes              | 0   |            | HOOKS
        watch-isr          | 0   |            | --until in-sync
        watch-leaders      | 130 | leader     |
        dashboard          | 130 | http://    | --port 0
        probe              | 0   |            |
        resilient-producer | 0   |            | --topic t --count 9 --ledger DIR/sent.jsonl
        resilient-consumer | 0   |            | --topic t --ledger DIR/read.jsonl --until-caught-up
        check-delivery     | 0   |            | DIR/sent.jsonl
        check-processing   | 0   |            | DIR/read.jsonl
        check-topic        | 0   |            | --topic t
        check-replicas     | 0   |            | --topic t
        kill-node          | 0   |            | 2 HOOKS
        start-node         | 0   |            | 2 HOOKS
        find-max-rate      | 15  |            | --topic t --record-size 9 --slo avg=1us --step 1s --from 4
        compare-settings   | 0   |            | --topic t --record-size 9 --rounds 2 --duration 1s \
        --setting acks=1 --setting acks=all
        lab                | 0   |            | --records 999 --out DIR/run --runtime external HOOKS
        """;

    private record Use(String script, int code, String word, List<String> words) {
        static Use parse(String line) {
            String[] cells = Stream.of(line.split("\\|", -1)).map(String::strip).toArray(String[]::new);
            List<String> words = cells[3].isEmpty() ? List.of() : List.of(cells[3].split(" "));
            return new Use(cells[0], Integer.parseInt(cells[1]), cells[2], words);
        }
    }

    /** A cluster of other brokers, and the commands that break and start its nodes. */
    private record Brokers(Path folder, String bootstrap, String killCommand, String startCommand) {
        List<String> arguments(Use use) {
            List<String> arguments = new ArrayList<>();
            for (String word : use.words) {
                if (word.equals("HOOKS")) {
                    arguments.addAll(List.of("--kill-command", killCommand, "--start-command", startCommand));
                } else {
                    arguments.add(word.replace("DIR", folder.toString()));
                }
            }
            arguments.addAll(List.of("-b", bootstrap));
            return arguments;
        }
    }

    @TempDir
    Path folder;

    private OwnCluster cluster;

    @ParameterizedTest
    @ValueSource(strings = {"3.7.2", "3.9.1", "4.0.1", ZOOKEEPER})
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void eachScriptDoesWhatTheTableSays(String version) throws Exception {
        String only = System.getenv().getOrDefault("OLDER_KAFKA", version);
        assumeTrue(only.equals(version), "OLDER_KAFKA is " + only + ".");
        String kafka = version.split(" ")[0];
        try {
            BrokerJars.classPath(kafka);
        } catch (Cli.Exit notHere) {
            assumeTrue(false, "Kafka " + kafka + " couldn't be downloaded before the tests started.");
        }
        cluster = new OwnCluster(Path.of(data()));
        List<String> wrong = new ArrayList<>();
        try {
            Brokers brokers = version.equals(ZOOKEEPER) ? withZooKeeper(kafka) : embedded(kafka);
            Map<String, String> column = column(version);
            for (Use use : USES.lines().map(Use::parse).toList()) {
                ContractTest.Ended run = run(use, brokers.arguments(use));
                String last = run.err().strip().lines().reduce("", (before, line) -> line);
                System.out.println(version + " " + use.script + ": " + run.code() + " " + last);
                String cell = column.getOrDefault(use.script, "missing");
                if (run.code() == use.code ? !cell.equals(WORKS) : !run.err().contains(cell)) {
                    wrong.add(use.script + " should say '" + cell + "': " + run);
                }
            }
        } finally {
            TestCluster.cluster(data(), "down", "--force");
            end();
        }
        assertEquals(List.of(), wrong, String.join("\n", wrong));
    }

    private static ContractTest.Ended run(Use use, List<String> arguments) throws Exception {
        ContractTest.Alias alias = ContractTest.scripts().stream()
                .filter(script -> script.name().equals(use.script))
                .findFirst()
                .orElseThrow();
        String[] all =
                Stream.concat(alias.arguments().stream(), arguments.stream()).toArray(String[]::new);
        if (use.code != 130) return ContractTest.run(alias, all);
        TestCluster.Child child = TestCluster.child(alias.type(), all);
        TestCluster.await(
                use.word, () -> !child.process().isAlive() || child.text().contains(use.word));
        return new ContractTest.Ended(child.interrupt(), "", child.text());
    }

    /** Returns what the table says of a version, by script. */
    private static Map<String, String> column(String version) throws Exception {
        List<String[]> rows = Files.readAllLines(PAGE).stream()
                .dropWhile(line -> !line.startsWith("| script | 3.7"))
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> Stream.of(line.split("\\|")).map(String::strip).toArray(String[]::new))
                .toList();
        String[] header = rows.get(0);
        int number = IntStream.range(0, header.length)
                .filter(i -> List.of(header[i].split(", ")).contains(version))
                .findFirst()
                .orElseThrow();
        Map<String, String> column = new HashMap<>();
        for (String[] row : rows.subList(2, rows.size())) {
            for (String script : row[1].replace("`", "").split(", ")) column.put(script, row[number]);
        }
        return column;
    }

    // ---- Clusters ----

    private String data() {
        return folder.resolve("cluster").toString();
    }

    private Brokers embedded(String kafka) throws Exception {
        cluster.up("--kafka", kafka, "--timeouts", "fast");
        String pid = "$(sed -n 's/.*\"pid\" : \\([0-9]*\\).*/\\1/p' " + data() + "/{name}/node.json)";
        String start = String.join(" ", ChildArchive.java()) + " " + KillNode.class.getName()
                + " {id} --restore --data-dir " + data();
        return new Brokers(folder, cluster.bootstrap(), "kill -KILL " + pid, start);
    }

    /** Ends the processes of the cluster with ZooKeeper. */
    private void end() throws Exception {
        try (Stream<Path> files = Files.list(folder)) {
            for (Path pid :
                    files.filter(file -> file.toString().endsWith(".pid")).toList()) {
                Optional<ProcessHandle> process =
                        ProcessHandle.of(Long.parseLong(Files.readString(pid).strip()));
                process.ifPresent(ProcessHandle::destroyForcibly);
                TestCluster.await(
                        "the end of " + pid,
                        () -> process.filter(LocalProcess::isAlive).isEmpty());
            }
        }
    }

    private Brokers withZooKeeper(String kafka) throws Exception {
        int zooKeeperPort = cluster.controllerPort(1);
        Files.writeString(folder.resolve("classes"), BrokerJars.argument(kafka));
        Files.writeString(
                folder.resolve("0"),
                "dataDir=" + folder + "/zookeeper\nclientPort=" + zooKeeperPort + "\nadmin.enableServer=false\n");
        for (int id : NodeSpec.IDS) {
            Files.writeString(
                    folder.resolve("" + id), """
                        broker.id=%d
                        listeners=PLAINTEXT://localhost:%d
                        log.dirs=%s/data%1$d
                        zookeeper.connect=localhost:%4$d
                        zookeeper.session.timeout.ms=6000
                        default.replication.factor=3
                        offsets.topic.num.partitions=3
                        """.formatted(id, cluster.clientPort(id), folder, zooKeeperPort));
        }
        // A session of its own: the command that starts a node ends its children when it is given up.
        Path start =
                Files.writeString(folder.resolve("start.sh"), """
                    cd %s || exit
                    main=kafka.Kafka
                    [ "$1" != 0 ] || main=org.apache.zookeeper.server.quorum.QuorumPeerMain
                    setsid %s/bin/java -Xmx256m -XX:TieredStopAtLevel=1 @classes $main "$PWD/$1" > "$1.log" 2>&1 &
                    echo $! > "$1.pid"
                    """.formatted(folder, System.getProperty("java.home")));
        for (int id = 0; id <= NodeSpec.IDS.size(); id++) {
            new ProcessBuilder("sh", start.toString(), "" + id)
                    .redirectOutput(new File("/dev/null"))
                    .start()
                    .waitFor();
            int port = id == 0 ? zooKeeperPort : cluster.clientPort(id);
            TestCluster.await("node " + id, () -> LocalNode.isOpen(port));
        }
        String bootstrap = NodeSpec.IDS.stream()
                .map(id -> "localhost:" + cluster.clientPort(id))
                .collect(Collectors.joining(","));
        // ZooKeeper refuses a broker while the session of its life before goes on.
        return new Brokers(
                folder, bootstrap, "kill -KILL $(cat " + folder + "/{id}.pid) && sleep 7", "sh " + start + " {id}");
    }
}
