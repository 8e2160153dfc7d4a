package support;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import scripts.lib.analysis.report.ReportRun;
import scripts.lib.checks.processing.ProcessingAnomaly;

/**
 * Builds a synthetic lab run, with times in seconds.
 *
 * <p>A test can add single events at explicit times. It can also simulate a scenario with methods such as {@code boot},
 * {@code writes} and {@code kill}, each of which continues where the previous one ended. The simulated cluster has
 * three brokers and six partitions, and its producer sends a record every 100 ms.
 */
public final class PlantedRun extends PlantedEvents<PlantedRun> {
    private static final Instant DEFAULT_START_TIME = Instant.parse("2026-11-23T12:00:00Z");
    private static final int PARTITIONS = 6;
    private static final int REPLICAS = 3 * PARTITIONS;
    private static final int REPLICAS_ON_TWO_BROKERS = 2 * PARTITIONS;
    private static final double SEND_INTERVAL_SECONDS = 0.1;
    private static final List<Integer> NODES = List.of(1, 2, 3);
    private static final Integer[] DEDICATED_CONTROLLERS = {101, 102, 103};

    private final String language;

    /** The final message of an aborted run, or null if the run was not aborted. */
    private String abortMessage;

    /** The current time of the simulated scenario. */
    private double now;

    private int acknowledged;
    private int controller = 1;
    private int epoch = 3;

    /** The base latency of the records that the most recent stall delayed. */
    private double stallLatencySeconds;

    /** How many of the next acknowledgements are delayed. A stall delays one record per partition. */
    private int delayedAcks;

    /** The time of the last acknowledgement before the most recent fault. */
    private double lastAckTime;

    public PlantedRun() {
        this("en");
    }

    public PlantedRun(String language) {
        this(DEFAULT_START_TIME, language);
    }

    public PlantedRun(Instant startTime, String language) {
        super(startTime, 1, "critical_data");
        this.language = language;
    }

    @Override
    protected PlantedRun self() {
        return this;
    }

    /**
     * Returns a run with two partitions. The active controller is killed at 10 s, and writes stall for about 5.5 s. The
     * node restarts at 20 s and is in sync at 22 s.
     */
    public static PlantedRun controllerKilled() throws Exception {
        PlantedRun run = new PlantedRun();
        run.phase(0, "Boot three nodes", "start").phase(2, "Boot three nodes", "end");
        run.node(0.5, NODES, "up").controller(1, 1, 3).isr(1, 0, 1, 2, 3);
        run.event(2, "create-topic", "topic", "topic", run.topic, "created", true);
        run.with("partitions", List.of(Map.of("partition", 0, "leader", 1), Map.of("partition", 1, "leader", 2)));
        run.perfWindow(3, 1000, 3.5, 8.5, 9.5);

        run.fault(10, 1, "kill").node(10.15, 1, "refuses").controller(10.2, -1, -1);
        run.controller(12, 2, 4).isr(13, 2, 2, 3);
        run.restored(20, 1).node(20.4, 1, "answers").isr(22, 0, 1, 2, 3);

        for (int i = 0; i < 500; i++) {
            double at = i * 0.05;
            double latencySeconds = at > 15.45 && at < 15.6 ? 5.6 : 0.004 + i / 1e6;
            if (at < 9.9 || at > 15.45) {
                run.ack(i % 2, at - latencySeconds, at).with("seq", i);
            }
        }
        run.stall(-1, 9.85, 15.5).stall(0, 9.9, 15.5).stall(1, 9.85, 15.6);
        return run.delivery("pass", 388, 0).validate();
    }

    /** Adds the start or end of a lab step. The state is {@code start} or {@code end}. */
    public PlantedRun phase(double at, String name, String state) {
        return event(at, "lab", "phase", "phase", name, "state", state, "language", language);
    }

    public PlantedRun experiment(String scenario, Object... settings) {
        event(0, "lab", "experiment", "scenario", scenario, "nodes", 3, "controllers", 0);
        return with("kafka", "4.4.0", "minInSync", 2, "rate", 10).with(settings);
    }

    public PlantedRun topicSettings(Map<String, String> settings) {
        return event(0, "lab", "topic-settings", "settings", settings);
    }

    /** Adds the throughput and latencies for one second of a load test. */
    private PlantedRun perfWindow(double at, int records, double p50Ms, double p99Ms, double maxMs) {
        event(at, "perf", "perf-window", "records", records, "recordsPerSec", 1.0 * records, "mbPerSec", 1.0);
        return with("avgMs", p50Ms + 0.5, "p50Ms", p50Ms, "p99Ms", p99Ms, "maxMs", maxMs);
    }

    /** Adds a power cut that kills a node and discards some of its records. */
    public PlantedRun powerCut(double at, int node) {
        fault(at, node, "kill").node(at + 0.1, node, "refuses");
        return event(at + 0.2, "lab", "power-cut", "node", node, "name", name(node), "partitions", 6, "records", 30);
    }

    /** Adds an event from a member of the consumer group. */
    public PlantedRun member(double at, String member, String type, Object... fields) {
        return event(at, "resilient-consumer", type, "group", "lab", "member", member)
                .with(fields);
    }

    /** Adds an assignment change, which is {@code assigned} or {@code revoked}. */
    public PlantedRun assignment(double at, String member, String change, Integer... partitions) {
        return member(at, member, "assignment", "change", change, "partitions", List.of(partitions));
    }

    public PlantedRun processed(double at, double sentAt, int partition, int records) {
        member(at, "m-1", "processed", "topic", topic, "partition", partition, "offset", Math.round(10 * at));
        return with("records", records, "from", ts(at - 0.1), "sent", ts(sentAt));
    }

    /**
     * Adds a group with two members. The first member is killed at 10 s, so its partition is unassigned for 3 s and its
     * records are delayed by 4 s. The second member leaves at 24 s.
     */
    public PlantedRun memberKilled() throws Exception {
        member(3, "m-2", "member", "state", "start").member(3, "m-1", "member", "state", "start");
        assignment(4, "m-2", "assigned", 0, 1).assignment(5, "m-2", "revoked", 1);
        assignment(5.5, "m-1", "assigned", 0);

        processed(9, 8.8, 0, 100).processed(9.5, 9.3, 1, 40);

        member(10, "m-1", "member", "state", "killed").assignment(13, "m-2", "assigned", 0, 1);
        processed(14.1, 10, 0, 7).member(14.2, "m-1", "commit-refused", "error", "CommitFailedException");
        return assignment(23.5, "m-2", "revoked")
                .member(24, "m-2", "member", "state", "end")
                .validate();
    }

    /** Adds the result of a check or an analysis, timed after all events so far. */
    private PlantedRun addResult(String source, String type, Object... fields) {
        return event(Math.ceil(latestTime + 1), source, type, fields);
    }

    /** Adds the check-delivery result for the producer. */
    public PlantedRun delivery(String verdict, int acknowledged, int lost) {
        addResult("check-delivery", "verdict", "verdict", verdict, "topic", topic, "acknowledged", acknowledged);
        return with("read", acknowledged - lost, "lost", lost);
    }

    /** Adds the check-delivery result for the load test. */
    public PlantedRun load(String verdict, int acknowledged, int lost) {
        Object[] counts = {"acknowledged", acknowledged, "lost", lost};
        return addResult("check-delivery", "load-verdict", "verdict", verdict, "topic", "load")
                .with(counts);
    }

    /** Adds the check-processing result. The anomalies are alternating field names and counts. */
    public PlantedRun processing(String verdict, String mode, Object... anomalies) {
        addResult("check-processing", "processing-verdict", "verdict", verdict, "group", "lab", "topic", topic);
        with("mode", mode, "members", List.of("m-1", "m-2"), "committed", 388, "processed", 388, "behind", 0);
        for (ProcessingAnomaly anomaly : ProcessingAnomaly.values()) {
            with(anomaly.field(), 0);
        }
        return with("incomplete", List.of(), "examples", List.of()).with(anomalies);
    }

    /** Adds the check-replicas result. */
    public PlantedRun replicas(String verdict, int replicas, int identical) {
        return addResult(
                "check-replicas", "replicas-verdict", "verdict", verdict, "replicas", replicas, "same", identical);
    }

    /**
     * Adds a record to partition 0 every 100 ms, from 9 s until the given time.
     *
     * @param stalls alternating starts and lengths of the times in which nothing is acknowledged
     */
    public PlantedRun writesWithStalls(double until, double... stalls) {
        for (int tenths = 90; tenths <= until * 10; tenths++) {
            double sent = tenths / 10.0;
            double at = sent;
            for (int i = 0; i < stalls.length; i += 2) {
                at = sent >= stalls[i] ? Math.max(at, stalls[i] + stalls[i + 1]) : at;
            }
            ack(0, sent, at);
        }
        return this;
    }

    /** Marks the run as aborted, so that it gets an incomplete verdict.json with the given message. */
    public PlantedRun aborted(String message) {
        abortMessage = message;
        return this;
    }

    private void step(double seconds, String english, String russian) {
        String name = language.equals("ru") ? russian : english;
        phase(now, name, "start").phase(now + seconds, name, "end").with("ms", seconds * 1000);
    }

    /** Boots the cluster, runs a load test, and starts the producer. */
    public PlantedRun boot(String timeouts, String acks, int controllers) {
        step(
                4,
                "Boot the cluster",
                "\u0417\u0430\u043f\u0443\u0441\u043a \u043a\u043b\u0430\u0441\u0442\u0435\u0440\u0430");
        experiment("classic", "nodes", 3 + controllers, "controllers", controllers, "timeouts", timeouts);
        node(2, NODES, "up");
        if (controllers > 0) {
            node(2, List.of(DEDICATED_CONTROLLERS), "up");
            controller = DEDICATED_CONTROLLERS[0];
        }
        controller(3, controller, epoch);
        inSync(3.5, REPLICAS, null, controllers > 0 ? DEDICATED_CONTROLLERS : new Integer[0]);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            led(4, partition, preferredLeader(partition), 1, 1, 2, 3);
        }

        now = 4;
        step(4, "Load test", "\u041d\u0430\u0433\u0440\u0443\u0437\u043a\u0430");
        for (int i = 1; i <= 4; i++) {
            perfWindow(4 + i, 250_000, 6.0, 38.0 + i, 90.0);
        }

        now = 9;
        return producer(now, "start", "p1").with("acks", acks);
    }

    /** Adds an ISR summary. {@code frozenSince} is the time when the metadata stopped updating, or null. */
    private PlantedRun inSync(double at, int replicas, String frozenSince, Integer... controllers) {
        event(at, "watch-isr", "isr", "online", PARTITIONS, "partitions", PARTITIONS);
        with("underReplicated", REPLICAS - replicas);
        with("inSync", replicas, "replicas", REPLICAS, "controllers", List.of(controllers));
        return with("frozenSince", frozenSince);
    }

    /** Adds successful writes for the given duration. */
    public PlantedRun writes(double seconds) {
        for (double end = now + seconds; now < end; now += SEND_INTERVAL_SECONDS) {
            int partition = acknowledged % PARTITIONS;
            ack(partition, now - nextLatencySeconds(acknowledged), now).with("seq", acknowledged++, "producer", "p1");
        }
        return this;
    }

    private double nextLatencySeconds(int record) {
        if (delayedAcks == 0) {
            return 0.003 + 0.00009 * (record % 40);
        }
        double latencySeconds = stallLatencySeconds + SEND_INTERVAL_SECONDS * (PARTITIONS - delayedAcks);
        delayedAcks--;
        return latencySeconds;
    }

    /** Kills a node. Writes stall for the given duration, until the other brokers take over its partitions. */
    public PlantedRun kill(int node, double stallSeconds) {
        lastAckTime = now - SEND_INTERVAL_SECONDS;
        step(stallSeconds, "Kill " + name(node), "\u041e\u0442\u043a\u0430\u0437 " + name(node));
        fault(now, node, "kill").node(now + 0.1, node, "refuses");

        if (node == controller) {
            controller = nextNode(node);
            controller(now + 0.2, -1, -1).controller(now + 1.7, controller, ++epoch);
        }
        if (stallSeconds > 0) {
            failOver(node, stallSeconds);
        }
        return this;
    }

    /** Returns the next of the three nodes with the same role, wrapping around after the third. */
    private static int nextNode(int node) {
        int position = node % CONTROLLER_ID_BASE;
        int base = node - position;
        return base + position % NODES.size() + 1;
    }

    private static int preferredLeader(int partition) {
        return NODES.get(partition % NODES.size());
    }

    private void failOver(int node, double seconds) {
        Integer[] survivors = NODES.stream().filter(id -> id != node).toArray(Integer[]::new);
        double at = now + seconds - 0.3;
        for (int partition = 0; partition < PARTITIONS; partition++) {
            int leader = preferredLeader(partition) == node ? survivors[partition % 2] : preferredLeader(partition);
            led(at, partition, leader, 1, survivors);
        }
        inSync(at, REPLICAS_ON_TWO_BROKERS, null);

        stall(-1, now, now + seconds);
        advancePastStall(seconds, seconds);
    }

    private void advancePastStall(double seconds, double latencySeconds) {
        now += seconds;
        stallLatencySeconds = latencySeconds;
        delayedAcks = PARTITIONS;
    }

    /** Stops the producer and kills a second node, which leaves the three-node cluster without a quorum. */
    public PlantedRun loseQuorum(int node) {
        producer(now, "end", "p1").fault(now, node, "kill").node(now + 0.1, node, "refuses");
        return controller(now + 0.2, -1, -1).inSync(now + 5, REPLICAS_ON_TWO_BROKERS, ts(now + 0.2));
    }

    /** Cuts the power to all nodes for the given duration. */
    public PlantedRun cutPower(double seconds) {
        step(seconds, "Power cut", "\u041e\u0442\u043a\u043b\u044e\u0447\u0435\u043d\u0438\u0435");
        lastAckTime = now - SEND_INTERVAL_SECONDS;
        for (int node : NODES) {
            powerCut(now, node);
        }
        controller(now + 0.2, -1, -1)
                .controller(now + seconds + 1.7, 2, ++epoch)
                .stall(-1, now, now + seconds);

        advancePastStall(seconds, seconds + 2);
        return this;
    }

    /** Restarts nodes. All replicas are in sync three seconds later. */
    public PlantedRun start(int... nodes) {
        for (int node : nodes) {
            restored(now, node).node(now + 0.9, node, "answers");
        }
        return inSync(now + 3, REPLICAS, null);
    }

    /** Stops the producer, and adds the delivery results for the producer and for the load test. */
    public PlantedRun finishWithChecks(int lost, int lostInLoadTest) {
        now += 4;
        producer(now, "end", "p1");

        List<Map<String, Object>> examples = new ArrayList<>();
        for (int i = 0; i < Math.min(lost, 10); i++) {
            String at = ts(lastAckTime - 2 + 0.1 * i);
            examples.add(Map.of("anomaly", "lost", "partition", 0, "offset", 50 + i, "timestamp", at));
        }

        delivery(lost > 0 ? "fail" : "pass", acknowledged, lost).with("examples", examples);
        if (lost > 0) {
            with("lostFrom", ts(lastAckTime - 2), "lostTo", ts(lastAckTime));
        }
        return load(lostInLoadTest > 0 ? "fail" : "pass", 1_000_000, lostInLoadTest);
    }

    /** Writes the run to a directory and reads it back as the report command would. */
    public ReportRun writeAndRead(Path directory) throws IOException {
        write(directory);
        if (abortMessage != null) {
            Map<String, Object> step = Map.of("title", "", "complete", false);
            Map<String, Object> verdict =
                    Map.of("verdict", "incomplete", "sentence", abortMessage, "steps", List.of(step));
            Files.writeString(directory.resolve("verdict.json"), JSON.std.asString(verdict));
        }

        ReportRun run = ReportRun.ofFolder(directory);
        run.list();
        run.readAll();
        return run;
    }

    /** Feeds the events directly to a run, as the live dashboard does. */
    public ReportRun toLiveRun() {
        ReportRun run = new ReportRun("live");
        events.forEach(run);
        return run;
    }
}
