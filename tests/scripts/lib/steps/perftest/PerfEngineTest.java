package scripts.lib.steps.perftest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.util.ExitCodes.Exit;

/** Tests the engine of perf without a command line, and the table of its latencies. */
class PerfEngineTest {
    private static final int RECORD_BYTES = 1_000;
    private static final int UNLIMITED = -1;
    private static final LoadListener QUIET = new LoadListener() {};

    private long sends;
    private Optional<Path> ledger = Optional.empty();

    private final MockProducer<byte[], byte[]> producer = new MockProducer<>() {
        @Override
        public Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
            sends++;
            callback.onCompletion(null, null);
            return null;
        }
    };

    private LoadSummary measure(LoadSettings.Pace pace, LoadListener listener) throws Exception {
        var workload = LoadSettings.Workload.of("t", RECORD_BYTES);
        var recording = new LoadSettings.Recording(Duration.ofMillis(1), Optional.empty(), ledger);
        var settings = new LoadSettings(workload, pace, recording);
        var clients = new Clients(new Properties(), Duration.ofMinutes(1), "the mock");
        return new LoadTest(TestLoads.stubbed(producer, null), clients, settings, listener)
                .measure()
                .summary();
    }

    /** Acknowledgements keep arriving while each interval ends. */
    @Test
    void anIntervalCountsTheBytesOfExactlyItsRecords() throws Exception {
        List<LoadSummary> intervals = new ArrayList<>();
        var listener = new LoadListener() {
            @Override
            public void onInterval(LoadSummary.Interval interval) throws InterruptedException {
                intervals.add(interval.summary());
                if (intervals.size() == 20) {
                    throw new InterruptedException();
                }
            }
        };

        LoadSummary run = measure(
                new LoadSettings.Pace(UNLIMITED, Long.MAX_VALUE, LoadSettings.Pace.FOREVER, 0, Optional.empty()),
                listener);

        intervals.forEach(interval -> assertEquals(interval.records() * RECORD_BYTES, interval.bytes()));
        assertEquals(List.of(sends, sends * RECORD_BYTES), List.of(run.records(), run.bytes()));
        assertTrue(run.interrupted());
    }

    @Test
    void separatesTheWarmupFromTheSteadyState() throws Exception {
        LoadSummary run =
                measure(new LoadSettings.Pace(10_000, 100, LoadSettings.Pace.FOREVER, 30, Optional.empty()), QUIET);

        assertEquals(100, run.latencies().count(LatencyKind.RESPONSE));
        assertEquals(70, run.steady().records());
        assertEquals(70 * RECORD_BYTES, run.steady().bytes());
    }

    @Test
    void keepsTheLedgerOfAnEarlierRunButNoneOfItsOwnCheckpoints(@TempDir Path directory) throws Exception {
        String earlierRun = RangeLedger.BEGINNING + "1}\n";
        ledger = Optional.of(Files.writeString(directory.resolve("ledger"), earlierRun));

        measure(new LoadSettings.Pace(UNLIMITED, 0, LoadSettings.Pace.FOREVER, 0, Optional.empty()), QUIET);

        assertEquals(earlierRun, Files.readString(directory.resolve("ledger.before-1")));
        assertEquals(2, directory.toFile().list().length);
    }

    @Test
    void sendsNothingIfItConnectsAfterTheStart(@TempDir Path directory) throws Exception {
        String earlierRun = RangeLedger.BEGINNING + "1}\n";
        ledger = Optional.of(Files.writeString(directory.resolve("ledger"), earlierRun));
        LoadSettings.Pace late =
                new LoadSettings.Pace(UNLIMITED, 1, LoadSettings.Pace.FOREVER, 0, Optional.of(Instant.EPOCH));

        var exit = assertThrows(Exit.class, () -> measure(late, QUIET));

        assertEquals(Cli.USAGE, exit.code);
        assertTrue(exit.getMessage().contains("passed while perf was connecting"), exit.getMessage());
        assertEquals(0, sends);
        assertEquals(earlierRun, Files.readString(ledger.get()));
        assertTrue(producer.closed());
    }

    /** Connecting may take long, but no record is waiting during that time. */
    @Test
    void reportsEachSilenceOnceAndOnlyWhileRecordsWait() {
        long second = Duration.ofSeconds(1).toNanos();
        var silence = new Silence();

        assertFalse(silence.hasBegun(60 * second, 0, 1));
        assertFalse(silence.hasBegun(64 * second, 0, 1));
        assertTrue(silence.hasBegun(65 * second, 0, 1));
        assertFalse(silence.hasBegun(75 * second, 0, 1));
        assertFalse(silence.hasBegun(76 * second, 1, 1));
        assertFalse(silence.hasBegun(90 * second, 1, 1));
        assertTrue(silence.hasBegun(95 * second, 1, 2));
    }

    @Test
    void theTableStaysAlignedAndInventsNoFigures() {
        var latencies = new Latencies(LatencyKind.SERVICE, LatencyKind.RESPONSE, LatencyKind.FAILED);
        latencies.get(LatencyKind.RESPONSE).recordValueWithCount(12_345_000, 1_000_000_000);
        latencies.get(LatencyKind.FAILED).recordValue(1_500);

        assertEquals(
                List.of(
                        "latency, ms       count     avg     p50     p95     p99   p99.9  p99.99     max",
                        "service               0       -       -       -       -       -       -       -",
                        "response     1000000000   12341   12345   12345   12345   12345   12345   12345",
                        "failed                1    1.50    1.50    1.50    1.50    1.50    1.50    1.50"),
                Formats.table(latencies));
    }
}
