package scripts.lib.teaching.mystery;

import java.io.PrintWriter;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.*;
import java.util.concurrent.*;
import java.util.stream.Collectors;
import scripts.lib.core.cli.Messages;

/**
 * Prints a line a second: how many writes were acknowledged, and how long the slowest of them took; and in the end the
 * slowest write to each partition.
 */
public final class MysteryRates implements AutoCloseable {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("HH:mm:ss").withZone(ZoneOffset.UTC);

    private static final int LAST_SECONDS = 10;

    private final PrintWriter out;
    private final Messages words;
    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "mystery-rates");
        thread.setDaemon(true);
        return thread;
    });
    /** Milliseconds of the slowest write to each partition in the last seconds; 0: there was none. */
    private final SortedMap<Integer, Deque<Long>> slowest = new TreeMap<>();

    private int acknowledged;
    private long slowestUs;

    public MysteryRates(PrintWriter out, Messages words) {
        this.out = out;
        this.words = words;
    }

    /** Begins with the next full second. */
    public void start() {
        long toNext = 1000 - System.currentTimeMillis() % 1000;
        clock.scheduleAtFixedRate(this::print, toNext, 1000, TimeUnit.MILLISECONDS);
    }

    /** Takes an event of the run; acknowledgements count. */
    public synchronized void accept(Map<String, Object> event) {
        if (!"ack".equals(event.get("type"))) {
            return;
        }
        acknowledged += ((Number) event.getOrDefault("records", 1)).intValue();
        long latencyUs = ((Number) event.get("latencyUs")).longValue();
        slowestUs = Math.max(slowestUs, latencyUs);
        Deque<Long> ofPartition =
                slowest.computeIfAbsent((Integer) event.get("partition"), p -> new ArrayDeque<>(List.of(0L)));
        ofPartition.add(Math.max(ofPartition.removeLast(), 1 + latencyUs / 1000));
    }

    private synchronized void print() {
        String second = TIME.format(Instant.now().minusMillis(500)); // the one that has just ended
        String key = acknowledged == 0 ? "mystery.second-silent" : "mystery.second";
        out.println("   " + words.text(key, second, acknowledged, slowestUs / 1e3));
        acknowledged = 0;
        slowestUs = 0;
        slowest.values().forEach(seconds -> {
            seconds.add(0L);
            if (seconds.size() > LAST_SECONDS) {
                seconds.remove();
            }
        });
    }

    private String milliseconds(long ms) {
        return ms == 0 ? "-" : words.text("mystery.ms", ms);
    }

    /** Ends the lines, and prints the slowest write to each partition in the last seconds. */
    public synchronized void end() {
        close();
        String partitions = slowest.entrySet().stream()
                .map(partition -> partition.getKey() + ": " + milliseconds(Collections.max(partition.getValue())))
                .collect(Collectors.joining(", "));
        out.println("   " + words.text("mystery.partitions", LAST_SECONDS, partitions));
    }

    @Override
    public void close() {
        clock.shutdownNow();
    }
}
