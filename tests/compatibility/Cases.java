package compatibility;

import static compatibility.Precision.EXACT;
import static compatibility.Precision.WORDS;
import static scripts.lib.core.cli.Cli.ALL_FAILED;
import static scripts.lib.core.cli.Cli.ANOMALY;
import static scripts.lib.core.cli.Cli.INCOMPLETE;
import static scripts.lib.core.cli.Cli.INTERRUPTED;
import static scripts.lib.core.cli.Cli.MISSED;
import static scripts.lib.core.cli.Cli.REFUSED;
import static scripts.lib.core.cli.Cli.UNREACHABLE;
import static scripts.lib.core.cli.Cli.USAGE;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import support.TestCluster;

/**
 * The command lines that both releases run. They may contain these placeholders:
 *
 * <ul>
 *   <li>{@code {in}} is the directory with the files and ledgers from {@link Inputs}, which also creates the topics.
 *   <li>{@code {out}} is a new directory. The JSON files that the command writes there are compared too.
 *   <li>{@code {unique}} is a new name for a topic or a group.
 *   <li>{@code {data}} is the cluster's data directory.
 *   <li>{@code {node}} is the ID of a node other than the active controller. If a node is down, it is this one.
 *   <li>{@code {controller}} is the ID of the active controller while a node is down.
 *   <li>{@code {not-kafka}} is the address of a server that doesn't speak Kafka's protocol.
 * </ul>
 */
final class Cases {
    private static final String DATA = " --data-dir {data}";
    private static final String EMBEDDED = " --runtime embedded" + DATA;
    private static final String LOAD = " --topic compared-writes --record-size 20";

    /** A short pause may or may not be noticed. The stored runs cover the tables and events of outages. */
    private static final String[] EFFECTS_OF_A_SHORT_PAUSE = {
        "table*",
        "*outage*",
        "*availability*",
        "*wait[]*",
        "*send-error[]*",
        "*offline[]*",
        "*voter-back[]*",
        "* node[].state",
        "*.frozenSince*",
        "*.unseenMs*"
    };

    private Cases() {}

    static List<Case> usage(Collection<String> commands) {
        List<Case> cases = new ArrayList<>();
        for (String command : commands) {
            cases.add(Case.of(WORDS, command + " --no-such-option").exits(USAGE));
        }
        return cases;
    }

    /** @param runs the directories in {@code {in}} that contain a stored run */
    static List<Case> storedRuns(List<String> runs) {
        List<Case> cases = new ArrayList<>();
        for (String run : runs) {
            cases.add(stored("outages {in}/" + run + "/events.jsonl --all-partitions"));
            cases.add(stored("report {in}/" + run + " --out {out}/report.html"));
        }
        return cases;
    }

    static List<Case> withoutCluster() {
        return List.of(
                stored("outages {in}/damaged.jsonl").exits(INCOMPLETE),
                stored("merge-latency {in}/run/perf.hlog {in}/run/perf.hlog"),
                stored("grade {in}/run --out {out}/grades.html"),
                stored("report {in}/history --out {out}/report.html"),
                measured("crash-test --input in --output out --scenario {in}/crash.txt --out {out} -- sh {in}/app.sh")
                        .exits(ANOMALY),
                stored("guess {in}/guessed.jsonl"),
                Case.of(EXACT, "guess wait=4s --events {out}/events.jsonl"),
                Case.of(EXACT, "failover-matrix --list"),
                Case.of(WORDS, "completion bash"),
                Case.of(WORDS, "find-controller -b {not-kafka}").alsoAsJson().exits(UNREACHABLE),
                Case.of(WORDS, "watch-isr --once -b {not-kafka}").alsoAsJson().exits(UNREACHABLE),
                Case.of(WORDS, "health -b {not-kafka}").alsoAsJson().exits(UNREACHABLE));
    }

    /** The cases that inject faults come last, so that the others see a cluster at rest. */
    static List<Case> healthy() {
        List<Case> cases = new ArrayList<>(queriesOfHealthyCluster());
        cases.addAll(checks());
        cases.addAll(clients());
        cases.addAll(faults());
        return cases;
    }

    private static List<Case> queriesOfHealthyCluster() {
        return List.of(
                query("cluster status" + DATA),
                query("cluster up" + DATA),
                query("nodes" + EMBEDDED),
                query("find-controller"),
                query("find-controller --long"),
                query("watch-isr --once --topic compared"),
                query("health"),
                query("health --restart {node}"),
                Case.of(EXACT, "kill-node {node} --dry-run" + EMBEDDED),
                Case.of(WORDS, "completion topics"),
                measured("probe --topic compared-writes").alsoAsJson(),
                measured("find-controller --watch --json").interruptedAt("}").exits(INTERRUPTED),
                measured("watch-isr --topic compared --interval 50ms --json")
                        .interruptedAt("\"isr\"")
                        .exits(INTERRUPTED),
                measured("watch-leaders --topic compared --json")
                        .interruptedAt("\"partition\":2")
                        .ignoring("controller*")
                        .exits(INTERRUPTED),
                measured("dashboard --port 0 --json").interruptedAt("\"page\"").exits(INTERRUPTED));
    }

    private static List<Case> checks() {
        return List.of(
                query("check-delivery {in}/ledger.jsonl"),
                query("check-delivery {in}/load-ledger.jsonl"),
                query("check-delivery {in}/wrong-ledger.jsonl").exits(ANOMALY),
                query("check-processing {in}/consumers.jsonl"),
                query("check-topic --topic compared"),
                query("check-topic --topic compared-empty").exits(INCOMPLETE),
                query("check-replicas --topic compared" + DATA));
    }

    private static List<Case> clients() {
        return List.of(
                measured("create-topic {unique} --partitions 1").alsoAsJson(),
                query("create-topic --create --topic {unique} --replica-assignment 1:2:3,3:1:2 --config"
                        + " retention.ms=3600000"),
                measured("perf --num-records 50 --throughput -1 --ledger {out}/ledger.jsonl" + LOAD)
                        .alsoAsJson(),
                measured("perf --duration 10m --throughput 50 --reporting-interval 100" + LOAD)
                        .interruptedAt("records sent")
                        .exits(INTERRUPTED),
                measuredOnce("perf-test --num-records 50 --throughput 500 --hdr-log {out}/perf.hlog" + LOAD),
                measured("consumer-perf --topic compared --num-records 30 --group {unique}")
                        .alsoAsJson(),
                measured("resilient-producer --topic compared-writes --count 3 --rate 100 --ledger {out}/ledger.jsonl")
                        .alsoAsJson(),
                measured("resilient-producer --topic compared-empty --count 1")
                        .alsoAsJson()
                        .exits(ALL_FAILED),
                measuredOnce("resilient-consumer --topic compared --group {unique} --members 1 --until-caught-up"
                        + " --ledger {out}/ledger.jsonl"),
                measured("witness --events {out}/events.jsonl --ledger {out}/ledger.jsonl -- sh {in}/client.sh"),
                measuredOnce("find-max-rate --slo avg=1us --step 1s --from 1" + LOAD)
                        .exits(MISSED),
                measuredOnce("compare-settings --rounds 2 --duration 200ms --throughput 100 --setting acks=1"
                        + " --setting acks=all" + LOAD));
    }

    private static List<Case> faults() {
        String pause = "kill-node {node} --mode pause --force" + EMBEDDED;
        return List.of(
                Case.of(WORDS, pause + " --json", "start-node {node} --json" + EMBEDDED),
                Case.of(
                        WORDS,
                        "power-off {node} --force --json" + DATA,
                        "power-off {node} --undo --json" + DATA,
                        "start-node {node} " + TestCluster.PATIENT + EMBEDDED),
                measured("lab --scenario {in}/scenario.txt --records 50 --out {out}" + EMBEDDED)
                        .ignoring(EFFECTS_OF_A_SHORT_PAUSE),
                measuredOnce("failover-matrix --fault pause-leader --fault-duration 100ms --rate 50 --out {out}/matrix"
                        + EMBEDDED));
    }

    static List<Case> nodeDown() {
        return List.of(
                query("cluster status" + DATA).exits(UNREACHABLE),
                query("nodes" + EMBEDDED),
                query("find-controller"),
                query("find-controller --long"),
                query("watch-isr --once --topic compared"),
                query("health").exits(MISSED),
                Case.of(EXACT, "kill-node controller --kill-command true --no-wait")
                        .exits(REFUSED),
                query("health --restart {controller}").exits(REFUSED),
                query("check-delivery {in}/ledger.jsonl"),
                query("check-replicas --topic compared" + DATA),
                measured("probe --topic compared-writes").alsoAsJson());
    }

    /** The output depends only on files, so every figure is compared. */
    private static Case stored(String commandLine) {
        return Case.of(EXACT, commandLine).alsoAsJson();
    }

    /** The output describes the state of the cluster. Only times and the replication lag change between two runs. */
    private static Case query(String commandLine) {
        return Case.of(EXACT, commandLine)
                .alsoAsJson()
                .ignoring("*Ms", "*.ms", "*.at", "*.lag", "*.LAG", "*.CAUGHT UP");
    }

    /** The output contains measurements. A busy machine causes additional events, which are ignored. */
    private static Case measured(String commandLine) {
        return Case.of(WORDS, commandLine).ignoring("*stall[]*", "*busy*", "*commit[]*", "*.waiting[]*");
    }

    /** The command is too slow to run twice, so its events go to a file instead of stdout. */
    private static Case measuredOnce(String commandLine) {
        return measured(commandLine + " --events {out}/events.jsonl");
    }
}
