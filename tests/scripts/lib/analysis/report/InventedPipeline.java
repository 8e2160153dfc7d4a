package scripts.lib.analysis.report;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import scripts.lib.core.cli.Output;

/** Invents the event files of a user's pipeline, in which each fault stalls the only partition for a known time. */
final class InventedPipeline {
    static final double CATCH_UP_SECONDS = 12;
    static final double SEND_INTERVAL_SECONDS = 0.1;

    private static final Instant START = Instant.parse("2027-01-05T00:00:00Z");
    private static final double LATENCY_SECONDS = 0.005;
    private static final double LATE_LOOK_SECONDS = 25;

    enum Writer {
        PRODUCER,
        PERF,
        PERF_WITHOUT_STALLS
    }

    enum Watcher {
        NONE,
        THROUGHOUT,
        LOOKS_LATE
    }

    record Fault(double at, double stallSeconds) {
        double end() {
            return at + stallSeconds;
        }
    }

    final List<Fault> faults = new ArrayList<>();
    final List<Writer> writers = new ArrayList<>();
    final Watcher watcher;

    /** The sum of the load tests' rates. */
    double loadRate;

    private final Random random;
    private final double seconds;
    private final List<List<String>> files = new ArrayList<>();

    InventedPipeline(long seed) throws IOException {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        for (int count = random.nextInt(4); count > 0; count--) {
            writers.add(Writer.values()[random.nextInt(Writer.values().length)]);
        }
        watcher = Watcher.values()[random.nextInt(Watcher.values().length)];

        // A producer has an event for each record, so only load tests run for a day.
        int length = List.of(60, 240, 7_200, 86_400).get(random.nextInt(writers.contains(Writer.PRODUCER) ? 2 : 4));
        seconds = length;
        int count = length == 60 ? 1 : 1 + random.nextInt(3);
        for (int i = 0; i < count; i++) {
            faults.add(new Fault(
                    i * length / count + (length > 7_200 ? 41 : 11) + random.nextInt(10) + 0.25,
                    1 + random.nextInt(80) / 10.0));
        }

        addFaults();
        addWatcher();
        for (Writer writer : writers) {
            files.add(new ArrayList<>());
            if (writer == Writer.PRODUCER) {
                addProducer();
            } else {
                addLoadTest(writer == Writer.PERF);
            }
        }
    }

    private static String time(double seconds) {
        return START.plusNanos(Math.round(seconds * 1e6) * 1000).toString();
    }

    private void emit(double at, String source, String type, Object... fields) throws IOException {
        Map<String, Object> event = new LinkedHashMap<>(Output.ordered("ts", time(at), "source", source, "type", type));
        event.putAll(Output.ordered(fields));
        files.get(files.size() - 1).add(JSON.std.asString(event));
    }

    private void addFaults() throws IOException {
        files.add(new ArrayList<>());
        for (Fault fault : faults) {
            emit(fault.at, "kill-node", "fault", "node", 3, "mode", "kill", "at", time(fault.at));
            emit(fault.at + 10, "kill-node", "restored", "node", 3, "at", time(fault.at + 10));
        }
    }

    private void addWatcher() throws IOException {
        files.add(new ArrayList<>());
        if (watcher == Watcher.NONE) {
            return;
        }

        startWatching(0);
        for (Fault fault : faults) {
            emitIsr(fault.end(), List.of(1, 2));
            if (watcher == Watcher.THROUGHOUT) {
                emitIsr(fault.at + CATCH_UP_SECONDS, List.of(1, 2, 3));
            } else {
                startWatching(fault.at + LATE_LOOK_SECONDS);
            }
        }
    }

    private void startWatching(double at) throws IOException {
        emit(at, "watch-isr", "controller", "controller", 1, "epoch", 1);
        emitIsr(at + 0.01, List.of(1, 2, 3));
    }

    private void emitIsr(double at, List<Integer> brokers) throws IOException {
        emit(
                at,
                "watch-isr",
                "isr",
                "online",
                1,
                "partitions",
                1,
                "underReplicated",
                3 - brokers.size(),
                "inSync",
                brokers.size(),
                "replicas",
                3,
                "brokers",
                brokers);
    }

    private double acknowledgedAt(double sent) {
        return faults.stream()
                .filter(fault -> sent >= fault.at && sent < fault.end())
                .mapToDouble(Fault::end)
                .findFirst()
                .orElse(sent + LATENCY_SECONDS);
    }

    private void addProducer() throws IOException {
        String name = "p" + files.size();
        emit(0, "resilient-producer", "producer", "state", "start", "producer", name, "topic", "t");
        for (int seq = 1; seq * SEND_INTERVAL_SECONDS < seconds; seq++) {
            double sent = seq * SEND_INTERVAL_SECONDS;
            double at = acknowledgedAt(sent);
            emit(
                    at,
                    "resilient-producer",
                    "ack",
                    "seq",
                    seq,
                    "topic",
                    "t",
                    "partition",
                    0,
                    "latencyUs",
                    Math.round((at - sent) * 1e6),
                    "producer",
                    name);
        }
        emit(seconds, "resilient-producer", "producer", "state", "end", "producer", name, "topic", "t");
    }

    private void addLoadTest(boolean recordsStalls) throws IOException {
        int rate = 100 * (1 + random.nextInt(5));
        loadRate += rate;
        String run = "load" + files.size();
        double interval = seconds > 7_200 ? 30 : 5;

        double backlog = 0;
        for (double from = 0; from < seconds; from += interval) {
            double to = from + interval;
            double maxMs = LATENCY_SECONDS * 1e3;
            double records = rate * interval + backlog;
            backlog = 0;
            for (Fault fault : faults) {
                backlog += fault.at < to && fault.end() > to ? rate * (to - fault.at) : 0;
                maxMs = fault.end() > from && fault.end() <= to ? fault.stallSeconds * 1e3 : maxMs;
            }

            long count = Math.round(records - backlog);
            List<Object> fields = new ArrayList<>(List.of("records", count, "recordsPerSec", count / interval));
            fields.addAll(List.of("avgMs", count == 0 ? 0 : 5, "maxMs", count == 0 ? 0 : maxMs));
            if (recordsStalls) {
                fields.addAll(List.of("run", run, "ms", interval * 1e3, "recordsStalls", true));
            }
            emit(to, "perf", "perf-window", fields.toArray());
        }

        emit(seconds, "perf", "perf-summary", "records", Math.round(rate * seconds), "recordsPerSec", rate, "run", run);

        for (Fault fault : recordsStalls ? faults : List.<Fault>of()) {
            for (int partition : List.of(-1, 0)) {
                emit(
                        fault.end(),
                        "perf",
                        "stall",
                        "topic",
                        "t",
                        "partition",
                        partition,
                        "from",
                        time(fault.at),
                        "ms",
                        Math.round(fault.stallSeconds * 1e3),
                        "ended",
                        true,
                        "run",
                        run);
            }
        }
    }

    /** Writes the files in a random order, either separately or joined, and returns their names. */
    List<String> writeTo(Path directory) throws IOException {
        List<List<String>> shuffled = new ArrayList<>(files);
        shuffled.removeIf(List::isEmpty);
        Collections.shuffle(shuffled, random);
        List<List<String>> contents = random.nextBoolean()
                ? shuffled
                : List.of(shuffled.stream().flatMap(List::stream).toList());

        List<String> names = new ArrayList<>();
        for (List<String> lines : contents) {
            names.add(Files.write(directory.resolve(names.size() + ".jsonl"), lines)
                    .toString());
        }
        return names;
    }
}
