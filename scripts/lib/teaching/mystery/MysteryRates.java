package scripts.lib.teaching.mystery;

import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.parsed.RunEvent;
import scripts.lib.core.util.Daemons;
import scripts.lib.steps.resilientproducer.Sender;

/**
 * Prints the number of acknowledged records, the maximum latency and the producer's backlog once per second during a
 * mystery. At the end, it prints the recent maximum latency of each partition.
 */
public final class MysteryRates implements AutoCloseable {
    private static final DateTimeFormatter TIME_FORMAT =
            DateTimeFormatter.ofPattern("HH:mm:ss").withZone(ZoneOffset.UTC);

    private static final long INTERVAL_MS = 1000;
    private static final int SUMMARY_WINDOW_SECONDS = 10;

    /** The latency of a second without acknowledgements. Real latencies are rounded up to at least 1 ms. */
    private static final long NO_WRITES = 0;

    /** A healthy producer always has a few records in flight, so a younger backlog isn't shown. */
    private static final Duration MIN_SHOWN_BACKLOG_AGE = Duration.ofSeconds(1);

    private final PrintWriter out;
    private final Messages messages;
    private final Supplier<Sender.Backlog> backlog;
    private final ScheduledExecutorService scheduler =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("mystery-rates"));

    /** Holds each partition's maximum latency for every second in the window, ending with the current second. */
    private final SortedMap<Integer, Deque<Long>> maxLatenciesMsByPartition = new TreeMap<>();

    private int acksThisSecond;
    private long maxLatencyUsThisSecond;

    public MysteryRates(PrintWriter out, Messages messages, Supplier<Sender.Backlog> backlog) {
        this.out = out;
        this.messages = messages;
        this.backlog = backlog;
    }

    /** Starts printing at the next full second of the wall clock. */
    public void start() {
        long initialDelayMs = INTERVAL_MS - System.currentTimeMillis() % INTERVAL_MS;
        scheduler.scheduleAtFixedRate(this::finishSecond, initialDelayMs, INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    /** Records an acknowledgement, and ignores all other events. */
    public synchronized void accept(RunEvent event) {
        if (!(event instanceof RunEvent.Ack ack)) {
            return;
        }

        acksThisSecond += (int) ack.records();
        long latencyUs = ack.send().latencyMicros();
        maxLatencyUsThisSecond = Math.max(maxLatencyUsThisSecond, latencyUs);

        Deque<Long> maxLatenciesMs = maxLatenciesMsByPartition.computeIfAbsent(
                ack.send().partition().partition(), partition -> new ArrayDeque<>(List.of(NO_WRITES)));
        long latencyMs = 1 + latencyUs / 1000;
        maxLatenciesMs.add(Math.max(maxLatenciesMs.removeLast(), latencyMs));
    }

    synchronized void finishSecond() {
        // Label the line with the second that has just ended.
        String time = TIME_FORMAT.format(Instant.now().minusMillis(INTERVAL_MS / 2));
        out.println("   " + describeSecond(time, backlog.get()));

        acksThisSecond = 0;
        maxLatencyUsThisSecond = 0;
        for (Deque<Long> maxLatenciesMs : maxLatenciesMsByPartition.values()) {
            maxLatenciesMs.add(NO_WRITES);
            if (maxLatenciesMs.size() > SUMMARY_WINDOW_SECONDS) {
                maxLatenciesMs.remove();
            }
        }
    }

    private String describeSecond(String time, Sender.Backlog waiting) {
        boolean isBacklogShown = waiting.oldest().compareTo(MIN_SHOWN_BACKLOG_AGE) >= 0;
        String silentKey = isBacklogShown ? "mystery.second-none" : "mystery.second-silent";
        String key = acksThisSecond == 0 ? silentKey : "mystery.second";
        String acknowledged = messages.text(key, time, acksThisSecond, maxLatencyUsThisSecond / 1e3);
        if (!isBacklogShown) {
            return acknowledged;
        }

        long oldestSeconds = waiting.oldest().toSeconds();
        return acknowledged + "; " + messages.text("mystery.waiting", waiting.messages(), oldestSeconds);
    }

    /** Stops the periodic output, and prints the maximum latency of each partition within the summary window. */
    public synchronized void stopAndSummarize() {
        close();

        String latencies = maxLatenciesMsByPartition.entrySet().stream()
                .map(entry -> entry.getKey() + ": " + formatLatency(Collections.max(entry.getValue())))
                .collect(Collectors.joining(", "));
        out.println("   " + messages.text("mystery.partitions", SUMMARY_WINDOW_SECONDS, latencies));
    }

    private String formatLatency(long latencyMs) {
        return latencyMs == NO_WRITES ? "-" : messages.text("mystery.ms", latencyMs);
    }

    @Override
    public void close() {
        scheduler.shutdownNow();
    }
}
