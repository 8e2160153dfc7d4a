package scripts.lib.steps.perftest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import support.TestCluster;

/** Tests when perf says that it was the limit. The CPU times are computed, so that the machine has no influence. */
@Tag("slow")
class PerfSaturationTest {
    private static final int SAMPLES = 4;
    private static final long POLL_NANOS = 1_000_000;

    /** Its producer sends nothing until perf has taken enough samples, and so misses any fixed rate. */
    private static final class Client extends TestLoads.Offline {
        private final AtomicInteger samples = new AtomicInteger();
        private final double cpuShare;
        private final double throttledMs;

        Client(double cpuShare, double throttledMs) {
            this.cpuShare = cpuShare;
            this.throttledMs = throttledMs;
        }

        @Override
        Saturation.Sample sampleCpu() {
            samples.incrementAndGet();
            long nanos = System.nanoTime();
            return new Saturation.Sample(nanos, 0, Map.of(1L, (long) (cpuShare * nanos)), 0);
        }

        @Override
        public Producer<byte[], byte[]> producer(Properties config) {
            var producer = new PerfVerdictTest.OnePartition() {
                @Override
                public Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
                    while (samples.get() < SAMPLES) {
                        LockSupport.parkNanos(POLL_NANOS);
                    }
                    return super.send(record, callback);
                }
            };

            Throttling metric = new Throttling(
                    new MetricName("produce-throttle-time-max", "producer-metrics", "", Map.of()), throttledMs);
            producer.setMockMetrics(metric.metricName(), metric);
            return producer;
        }
    }

    private record Throttling(MetricName metricName, Object metricValue) implements Metric {}

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        a busy client without a rate   | 1.0 |   0 |   -1 | 1
        a busy client below its rate   | 1.0 |   0 | 1000 | 1
        a client that waits            | 0.1 |   0 |   -1 | 0
        a busy client under a quota    | 1.0 | 500 |   -1 | 0
        """)
    void theSentenceAppearsOnlyIfTheClientWasTheLimit(
            String situation, double cpuShare, double throttledMs, int rate, long sentences) {
        TestCluster.Run run = PerfVerdictTest.run(
                        new Client(cpuShare, throttledMs),
                        "--topic t --num-records 20 --record-size 10 --json --throughput " + rate)
                .exits(0);

        long said = run.err()
                .lines()
                .filter(line -> line.startsWith("perf itself was saturated"))
                .count();
        assertEquals(sentences, said, situation + ": " + run.err());
        assertEquals(sentences > 0, run.event("perf-summary").get("clientSaturated"));
    }

    @ParameterizedTest
    @CsvSource({"1000, 1000, false", "1000, 2000, true", "0, -1, false"})
    void aBusyClientWasNotTheLimitIfItKeptItsRateOrSentNothing(double rate, double requestedRate, boolean expected) {
        LoadResult result = new LoadResult(
                TestLoads.summary(rate, 10, 5), Map.of(), Map.of(), LoadResult.GcPauses.NONE, true, List.of());

        assertEquals(expected, result.wasLimitedByClient(requestedRate));
    }
}
