package bench;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Measures the age of the newest event in the producer's --events file, beside four busy loops. */
class EventDelay {
    private static final int BUSY_LOOPS = 4;
    private static final int SAMPLE_INTERVAL_MS = 100;
    private static final int TAIL_BYTES = 2_000;
    private static final Pattern ACK_TIME = Pattern.compile("\"ts\":\"([^\"]+)\"[^\\n]*\"type\":\"ack\"");

    private final Commands commands;

    EventDelay(Commands commands) {
        this.commands = commands;
    }

    /** The cluster must be running. The launchers of several checkouts take turns. */
    void measure(List<Path> launchers, int rounds) throws Exception {
        commands.time(commands.jbang() + " create-topic critical_data");
        for (Path launcher : launchers) {
            commands.time(launcher + " resilient-producer --rate 1500 --duration 5s");
        }

        Map<Path, List<Double>> ages = new TreeMap<>();
        List<Process> loops = new ArrayList<>();
        try {
            for (int i = 0; i < BUSY_LOOPS; i++) {
                loops.add(new ProcessBuilder("sh", "-c", "while :; do :; done").start());
            }
            for (int round = 0; round < rounds; round++) {
                for (Path launcher : launchers) {
                    ages.computeIfAbsent(launcher, any -> new ArrayList<>()).add(highestAgeSeconds(launcher));
                }
            }
        } finally {
            loops.forEach(Process::destroyForcibly);
        }
        ages.forEach(
                (launcher, seconds) -> System.out.println(launcher + ": highest age in s " + Commands.spread(seconds)));
    }

    private double highestAgeSeconds(Path launcher) throws Exception {
        Path events = Files.writeString(commands.home.resolve("events.jsonl"), "");
        Path ledger = commands.home.resolve("ledger.jsonl");
        Path log = commands.home.resolve("out");
        var builder = new ProcessBuilder(
                launcher.toString(),
                "resilient-producer",
                "--rate=1500",
                "--duration=35s",
                "--events=" + events,
                "--ledger=" + ledger);
        builder.environment().put("KRAFT_LAB_HOME", commands.home.toString());
        Process producer =
                builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();

        long highestMs = 0;
        while (!producer.waitFor(SAMPLE_INTERVAL_MS, TimeUnit.MILLISECONDS)) {
            highestMs = Math.max(highestMs, ageOfNewestAckMs(events));
        }

        long acks = Files.readAllLines(events).stream()
                .filter(ACK_TIME.asPredicate())
                .count();
        if (producer.exitValue() != 0 || !Files.readString(log).contains(": " + acks + " acknowledged")) {
            throw new IOException("The file has " + acks + " acknowledgements: " + Files.readString(log));
        }
        return highestMs / 1e3;
    }

    /** Returns 0 before the first acknowledgement, and after the producer's last event. */
    private static long ageOfNewestAckMs(Path events) throws IOException {
        Instant now = Instant.now();
        try (var file = new RandomAccessFile(events.toFile(), "r")) {
            long length = file.length();
            byte[] bytes = new byte[(int) Math.min(length, TAIL_BYTES)];
            file.seek(length - bytes.length);
            file.readFully(bytes);

            String tail = new String(bytes, StandardCharsets.UTF_8);
            var agesMs = ACK_TIME.matcher(tail)
                    .results()
                    .mapToLong(ack ->
                            Duration.between(Instant.parse(ack.group(1)), now).toMillis());
            return tail.contains("\"state\":\"end\"") ? 0 : agesMs.min().orElse(0);
        }
    }
}
