package scripts.lib.steps.perftest;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** What a load test sends, how fast it sends, and which files it writes. */
public record LoadSettings(Workload workload, Pace pace, Recording recording) {
    static final long DEFAULT_TRANSACTION_MS = 3_000;

    /**
     * @param isReadBack whether a consumer reads the records back, to measure the end-to-end latency
     * @param transactionMs how long a transaction stays open, if the producer has a transactional.id
     */
    public record Workload(
            List<String> topics, Contents contents, int producers, boolean isReadBack, long transactionMs) {
        /** Returns a workload in which one producer sends records without keys. */
        public static Workload of(String topic, int recordBytes) {
            Sizes sizes = new Sizes(new TreeMap<>(Map.of(1.0, new Sizes.Range(recordBytes, recordBytes))));
            Contents contents = new Contents(Generator.NONE, sizes, 0);
            return new Workload(List.of(topic), contents, 1, false, DEFAULT_TRANSACTION_MS);
        }
    }

    public record Contents(Generator keys, Generator values, long seed) {}

    /** The rate, the count and the warm-up are totals across the producers. A negative rate is unlimited. */
    public record Pace(double recordsPerSecond, long count, Duration duration, long warmup, Optional<Instant> startAt) {
        /** Twice this duration still fits in a long of nanoseconds. */
        public static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE / 2);
    }

    public record Recording(Duration interval, Optional<Path> hdrLog, Optional<Path> ledger) {
        public static final Recording DEFAULT =
                new Recording(Duration.ofSeconds(5), Optional.empty(), Optional.empty());

        /** Fails if a run would overwrite a file that perf didn't write. */
        void checkFiles() throws IOException {
            if (hdrLog.isPresent()) {
                ResultFiles.requireReplaceable(hdrLog.get(), "#" + LatencyLog.TITLE, "--hdr-log");
            }
            if (ledger.isPresent()) {
                ResultFiles.requireReplaceable(ledger.get(), RangeLedger.BEGINNING, "--ledger");
            }
        }
    }
}
