package support;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import scripts.lib.analysis.report.ReportRun;
import scripts.lib.checks.processing.ProcessingAnomaly;

/**
 * Plants a run, at times in seconds. A test names single events and their times, or tells a story: three nodes with six
 * partitions, a producer that sends every 100 ms, and what is done to the nodes, each from where the one before ended.
 */
public final class PlantedRun extends PlantedEvents<PlantedRun> {
    private static final Instant BEGAN = Instant.parse("2026-11-23T12:00:00Z");
    private static final int PARTITIONS = 6;
    private static final List<Integer> NODES = List.of(1, 2, 3);
    private static final Integer[] DEDICATED = {101, 102, 103};

    private final String language;
    private String end;
    private double now;
    private int acknowledged;
    private int controller = 1;
    private int epoch = 3;
    /** How long the records waited that are acknowledged next, one of each partition. */
    private double waited;

    private int late;
    /** When the last record was acknowledged before the last fault. */
    private double lastAck;

    public PlantedRun() {
        this("en");
    }

    public PlantedRun(String language) {
        this(BEGAN, language);
    }

    public PlantedRun(Instant began, String language) {
        super(began, 1, "critical_data");
        this.language = language;
    }

    @Override
    protected PlantedRun self() {
        return this;
    }

    /**
     * Returns a run with two partitions: the controller dies at 10 s, 5.5 s of silence follow, it is back at 20 s and
     * in sync at 22 s.
     */
    public static PlantedRun controllerKilled() throws Exception {
        PlantedRun run = new PlantedRun();
        run.phase(0, "Boot three nodes", "start").phase(2, "Boot three nodes", "end");
        run.node(0.5, NODES, "up").controller(1, 1, 3).isr(1, 0, 1, 2, 3);
        run.event(2, "create-topic", "topic", "topic", run.topic, "created", true);
        run.with("partitions", List.of(Map.of("partition", 0, "leader", 1), Map.of("partition", 1, "leader", 2)));
        run.loaded(3, 1000, 3.5, 8.5, 9.5);
        run.fault(10, 1, "kill").node(10.15, 1, "refuses").controller(10.2, -1, -1);
        run.controller(12, 2, 4).isr(13, 2, 2, 3);
        run.restored(20, 1).node(20.4, 1, "answers").isr(22, 0, 1, 2, 3);
        for (int i = 0; i < 500; i++) {
            double at = i * 0.05;
            double took = at > 15.45 && at < 15.6 ? 5.6 : 0.004 + i / 1e6;
            if (at < 9.9 || at > 15.45) {
                run.ack(i % 2, at - took, at).with("seq", i);
            }
        }
        run.stall(-1, 9.85, 15.5).stall(0, 9.9, 15.5).stall(1, 9.85, 15.6);
        return run.delivery("pass", 388, 0).validate();
    }

    // ---- The lab ----

    /** @param state {@code start} or {@code end} */
    public PlantedRun phase(double at, String name, String state) {
        return event(at, "lab", "phase", "phase", name, "state", state, "language", language);
    }

    public PlantedRun experiment(String scenario, Object... settings) {
        event(0, "lab", "experiment", "scenario", scenario, "nodes", 3, "controllers", 0);
        return with("kafka", "4.4.0", "minInSync", 2, "rate", 10).with(settings);
    }

    /** Adds a second of a load test, and its latencies. */
    private PlantedRun loaded(double at, int records, double p50Ms, double p99Ms, double maxMs) {
        event(at, "perf", "perf-window", "records", records, "recordsPerSec", 1.0 * records, "mbPerSec", 1.0);
        return with("avgMs", p50Ms + 0.5, "p50Ms", p50Ms, "p99Ms", p99Ms, "maxMs", maxMs);
    }

    /** Adds that a node has lost its power, and records with it. */
    public PlantedRun powerCut(double at, int node) {
        fault(at, node, "kill").node(at + 0.1, node, "refuses");
        return event(at + 0.2, "lab", "power-cut", "node", node, "name", name(node), "partitions", 6, "records", 30);
    }

    // ---- Consumers ----

    /** Adds what a member of the group has done. */
    public PlantedRun member(double at, String member, String type, Object... fields) {
        return event(at, "resilient-consumer", type, "group", "lab", "member", member)
                .with(fields);
    }

    /** @param change {@code assigned} or {@code revoked} */
    public PlantedRun assignment(double at, String member, String change, Integer... partitions) {
        return member(at, member, "assignment", "change", change, "partitions", List.of(partitions));
    }

    public PlantedRun processed(double at, double sent, int partition, int records) {
        member(at, "m-1", "processed", "topic", topic, "partition", partition, "offset", Math.round(10 * at));
        return with("records", records, "from", ts(at - 0.1), "sent", ts(sent));
    }

    /**
     * Adds two members, of whom the first is killed at 10 s: its partition has no owner for 3 s, and its records wait
     * for 4 s. They leave at 24 s.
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

    // ---- What was found, each after all that happened ----

    private PlantedRun found(String source, String type, Object... fields) {
        return event(Math.ceil(latest + 1), source, type, fields);
    }

    /** Adds what check-delivery says of a producer. */
    public PlantedRun delivery(String verdict, int acknowledged, int lost) {
        found("check-delivery", "verdict", "verdict", verdict, "topic", topic, "acknowledged", acknowledged);
        return with("read", acknowledged - lost, "lost", lost);
    }

    /** Adds what check-delivery says of a load. */
    public PlantedRun load(String verdict, int acknowledged, int lost) {
        Object[] counts = {"acknowledged", acknowledged, "lost", lost};
        return found("check-delivery", "load-verdict", "verdict", verdict, "topic", "load")
                .with(counts);
    }

    /** Adds what check-processing says of the group. @param anomalies the name of each that was found, and how often */
    public PlantedRun processing(String verdict, String mode, Object... anomalies) {
        found("check-processing", "processing-verdict", "verdict", verdict, "group", "lab", "topic", topic);
        with("mode", mode, "members", List.of("m-1", "m-2"), "committed", 388, "processed", 388, "behind", 0);
        for (ProcessingAnomaly anomaly : ProcessingAnomaly.values()) {
            with(anomaly.field(), 0);
        }
        return with("incomplete", List.of(), "examples", List.of()).with(anomalies);
    }

    /** Adds what check-replicas says: so many of them are the same. */
    public PlantedRun replicas(String verdict, int replicas, int same) {
        return found("check-replicas", "replicas-verdict", "verdict", verdict, "replicas", replicas, "same", same);
    }

    /** Adds what outages says of a fault. @param phases the name of each, and its milliseconds */
    public PlantedRun outage(double at, int node, String mode, Object... phases) {
        Map<String, Object> gap = new TreeMap<>(Map.of("topic", topic, "partition", 0, "ended", true));
        double sum = 0;
        for (int i = 0; i < phases.length; i += 2) {
            gap.put((String) phases[i], phases[i + 1]);
            sum += ((Number) phases[i + 1]).doubleValue();
        }
        gap.put("ms", sum);
        return found("outages", "outage", "number", 1, "node", node, "mode", mode, "at", ts(at), "gap", gap);
    }

    /** Has the run end without a result. @param why the sentence of its verdict.json */
    public PlantedRun brokeOff(String why) {
        end = why;
        return this;
    }

    // ---- A story ----

    private void step(double seconds, String english, String russian) {
        String name = language.equals("ru") ? russian : english;
        phase(now, name, "start").phase(now + seconds, name, "end").with("ms", seconds * 1000);
    }

    /** Boots the cluster, loads it, and starts the producer. */
    public PlantedRun begin(String timeouts, String acks, int controllers) {
        step(
                4,
                "Boot the cluster",
                "\u0417\u0430\u043f\u0443\u0441\u043a \u043a\u043b\u0430\u0441\u0442\u0435\u0440\u0430");
        experiment("classic", "nodes", 3 + controllers, "controllers", controllers, "timeouts", timeouts);
        node(2, NODES, "up");
        if (controllers > 0) {
            node(2, List.of(DEDICATED), "up");
            controller = DEDICATED[0];
        }
        controller(3, controller, epoch);
        inSync(3.5, 18, null, controllers > 0 ? DEDICATED : new Integer[0]);
        for (int p = 0; p < PARTITIONS; p++) {
            led(4, p, 1 + p % 3, 1, 1, 2, 3);
        }
        now = 4;
        step(4, "Load test", "\u041d\u0430\u0433\u0440\u0443\u0437\u043a\u0430");
        for (int i = 1; i <= 4; i++) {
            loaded(4 + i, 250_000, 6.0, 38.0 + i, 90.0);
        }
        now = 9;
        return producer(now, "start", "p1").with("acks", acks);
    }

    /** Adds how many of 18 replicas are in sync, and since when the metadata is frozen, or null. */
    private PlantedRun inSync(double at, int replicas, String frozenSince, Integer... controllers) {
        event(at, "watch-isr", "isr", "online", PARTITIONS, "partitions", PARTITIONS, "underReplicated", 18 - replicas);
        with("inSync", replicas, "replicas", 18, "controllers", List.of(controllers));
        return with("frozenSince", frozenSince);
    }

    /** Has writes acknowledged for so long. */
    public PlantedRun writes(double seconds) {
        for (double end = now + seconds; now < end; now += 0.1) {
            int partition = acknowledged % PARTITIONS;
            ack(partition, now - latency(acknowledged), now).with("seq", acknowledged++, "producer", "p1");
        }
        return this;
    }

    private double latency(int record) {
        if (late == 0) {
            return 0.003 + 0.00009 * (record % 40);
        }
        return waited + 0.1 * (PARTITIONS - late--);
    }

    /** Kills a node: for so long no write is acknowledged, until the others have taken its partitions over. */
    public PlantedRun kill(int node, double silentSeconds) {
        lastAck = now - 0.1;
        step(silentSeconds, "Kill " + name(node), "\u041e\u0442\u043a\u0430\u0437 " + name(node));
        fault(now, node, "kill").node(now + 0.1, node, "refuses");
        if (node == controller) {
            controller = node % 100 % 3 + 1 + node / 100 * 100;
            controller(now + 0.2, -1, -1).controller(now + 1.7, controller, ++epoch);
        }
        if (silentSeconds > 0) {
            takeOver(node, silentSeconds);
        }
        return this;
    }

    private void takeOver(int node, double seconds) {
        Integer[] others = NODES.stream().filter(id -> id != node).toArray(Integer[]::new);
        double at = now + seconds - 0.3;
        for (int p = 0; p < PARTITIONS; p++) {
            led(at, p, 1 + p % 3 == node ? others[p % 2] : 1 + p % 3, 1, others);
        }
        inSync(at, 12, null);
        double ms = seconds * 1000;
        stall(-1, now, now + seconds).outage(now, node, "kill", "electMs", 1_700, "leadMs", ms - 2_000, "ackMs", 300);
        with("electedMs", 1_700, "firstAckMs", ms, "lastAckMs", ms + 40, "restoredMs", 20_000, "inSyncMs", ms + 18_000);
        with("partitions", List.of(), "notes", List.of());
        silentFor(seconds, seconds);
    }

    private void silentFor(double seconds, double longest) {
        now += seconds;
        waited = longest;
        late = PARTITIONS;
    }

    /** Kills a second of the three nodes, while nobody writes. */
    public PlantedRun loseQuorum(int node) {
        producer(now, "end", "p1").fault(now, node, "kill").node(now + 0.1, node, "refuses");
        return controller(now + 0.2, -1, -1).inSync(now + 5, 12, ts(now + 0.2));
    }

    /** Takes the power from all nodes for so long. */
    public PlantedRun cutPower(double seconds) {
        step(seconds, "Power cut", "\u041e\u0442\u043a\u043b\u044e\u0447\u0435\u043d\u0438\u0435");
        lastAck = now - 0.1;
        for (int node : NODES) {
            powerCut(now, node);
        }
        controller(now + 0.2, -1, -1)
                .controller(now + seconds + 1.7, 2, ++epoch)
                .stall(-1, now, now + seconds);
        for (int node : NODES) {
            outage(now, node, "kill", "quorumMs", seconds * 1000, "electMs", 1_700, "ackMs", 300);
            with("number", node);
        }
        silentFor(seconds, seconds + 2);
        return this;
    }

    /** Starts nodes again, with all replicas in sync three seconds later. */
    public PlantedRun start(int... nodes) {
        for (int node : nodes) {
            restored(now, node).node(now + 0.9, node, "answers");
        }
        return inSync(now + 3, 18, null);
    }

    /** Ends the producer, and says what the checks found. @param lost of its records, and of the load's */
    public PlantedRun checked(int lost, int lostOfLoad) {
        now += 4;
        producer(now, "end", "p1");
        List<Map<String, Object>> examples = new ArrayList<>();
        for (int i = 0; i < Math.min(lost, 10); i++) {
            String at = ts(lastAck - 2 + 0.1 * i);
            examples.add(Map.of("anomaly", "lost", "partition", 0, "offset", 50 + i, "timestamp", at));
        }
        delivery(lost > 0 ? "fail" : "pass", acknowledged, lost).with("examples", examples);
        if (lost > 0) {
            with("lostFrom", ts(lastAck - 2), "lostTo", ts(lastAck));
        }
        return load(lostOfLoad > 0 ? "fail" : "pass", 1_000_000, lostOfLoad);
    }

    // ---- Where it is read ----

    /** Writes the run into a folder, and reads it. */
    public ReportRun in(Path folder) throws IOException {
        write(folder);
        if (end != null) {
            Map<String, Object> step = Map.of("title", "", "complete", false);
            Map<String, Object> verdict = Map.of("verdict", "incomplete", "sentence", end, "steps", List.of(step));
            Files.writeString(folder.resolve("verdict.json"), JSON.std.asString(verdict));
        }
        ReportRun run = ReportRun.ofFolder(folder);
        run.list();
        run.readAll();
        return run;
    }

    /** Returns a run that gets its events now. */
    public ReportRun live() {
        ReportRun run = new ReportRun("live");
        events.forEach(run);
        return run;
    }
}
