package scripts.lib.steps.resilientproducer;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import scripts.lib.core.cli.Output;
import scripts.lib.core.util.Daemons;
import scripts.lib.core.util.Phrases;
import scripts.lib.core.writes.Coverage;
import scripts.lib.core.writes.Stall;

/** Announces a long stall and its end. Stalls of several partitions that overlap share their notices. */
final class StallNotices {
    static final int MAX_LISTED_PARTITIONS = 16;
    private static final long NOTICE_DELAY_MS = 1_500;

    /** By default, the metadata shows the effect of a dead broker only after nine seconds. */
    private static final long SECOND_LOOK_DELAY_MS = 11_000;

    private final Output output;
    private final String topic;
    private final Duration limit;
    private final Supplier<String> findCause;
    private final Set<Integer> partitions = new ConcurrentSkipListSet<>();
    private Duration longest = Duration.ZERO;
    private Instant latestEnd = Instant.MIN;
    private volatile String reportedState;
    private CompletableFuture<String> secondLook = new CompletableFuture<>();
    private CompletableFuture<String> cause = CompletableFuture.completedFuture("");
    private CompletableFuture<Void> delay = CompletableFuture.completedFuture(null);
    private CompletableFuture<?> notice = cause;

    /** @param limit a shorter stall isn't announced */
    StallNotices(Output output, String topic, Duration limit, Supplier<String> findCause) {
        this.output = output;
        this.topic = topic;
        this.limit = limit;
        this.findCause = findCause;
    }

    void accept(Coverage coverage) {
        List<Stall> stalls = Stream.concat(coverage.stalls().stream(), coverage.waiting().stream())
                .filter(stall -> stall.partition() >= 0)
                .sorted(Comparator.comparing(Stall::from))
                .toList();
        stalls.stream().filter(stall -> stall.length().compareTo(limit) > 0).forEach(this::add);

        boolean continues = stalls.stream()
                .anyMatch(stall -> !stall.hasEnded() && stall.from().isBefore(latestEnd));
        if (!partitions.isEmpty() && !continues) {
            flush();
            output.say("The stall has ended. The longest wait was %s. It affected %s.", seconds(longest), names());
            partitions.clear();
            longest = Duration.ZERO;
        }
    }

    private void add(Stall stall) {
        boolean isFirst = partitions.isEmpty();
        partitions.add(stall.partition());
        if (stall.length().compareTo(longest) > 0) {
            longest = stall.length();
        }

        Instant end = stall.from().plus(stall.length());
        latestEnd = end.isAfter(latestEnd) ? end : latestEnd;
        if (isFirst) {
            prepareNotice(stall);
        }
    }

    /**
     * The search for the cause has its own thread, because it would delay the ledger for seconds. The partitions
     * take turns, so the notice also waits a moment for others that are about to stall.
     */
    private void prepareNotice(Stall first) {
        Executor newThread = task -> Daemons.start("stall-cause", task);
        cause = CompletableFuture.supplyAsync(() -> " " + findCause.get(), newThread)
                .exceptionally(e -> "");
        delay = new CompletableFuture<Void>().completeOnTimeout(null, NOTICE_DELAY_MS, MILLISECONDS);
        notice = cause.thenAcceptBoth(delay, (found, elapsed) -> {
            String names = names();
            reportedState = names + "." + found;
            output.say(
                    "Writes stalled: %s acknowledged no record for at least %s, starting at %s.%s",
                    names, seconds(first.length()), Output.timestamp(first.from()), found);
        });

        Executor later = CompletableFuture.delayedExecutor(SECOND_LOOK_DELAY_MS, MILLISECONDS, newThread);
        secondLook = CompletableFuture.supplyAsync(findCause, later);
        secondLook.thenAcceptBoth(notice, (found, printed) -> reportChange(found));
    }

    private void reportChange(String found) {
        if (!partitions.isEmpty() && !reportedState.equals(names() + ". " + found)) {
            output.say("The stall continues in %s. %s", names(), found);
        }
    }

    /** If the cause hasn't been found yet, this prints the notice without it. */
    void flush() {
        secondLook.cancel(false);
        cause.complete("");
        delay.complete(null);
        notice.join();
    }

    private String names() {
        String numbers = Phrases.firstOf(List.copyOf(partitions), MAX_LISTED_PARTITIONS);
        return (partitions.size() == 1 ? "partition " : "partitions ") + numbers + " of " + topic;
    }

    static String seconds(Duration length) {
        return String.format(Locale.ROOT, "%.2f s", length.toMillis() / 1e3);
    }
}
