package scripts.lib.steps.perftest;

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

/** Reports a given CPU load. Its producer sends nothing until perf has taken enough samples, so it misses any rate. */
public final class BusyClient extends TestLoads.Offline {
    private static final int SAMPLES = 4;
    private static final long POLL_NANOS = 1_000_000;

    private record Throttling(MetricName metricName, Object metricValue) implements Metric {}

    private final AtomicInteger samples = new AtomicInteger();
    private final double cpuShare;
    private final double throttledMs;

    public BusyClient(double cpuShare, double throttledMs) {
        this.cpuShare = cpuShare;
        this.throttledMs = throttledMs;
    }

    @Override
    protected double cpuShare() {
        samples.incrementAndGet();
        return cpuShare;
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

        MetricName name = new MetricName("produce-throttle-time-max", "producer-metrics", "", Map.of());
        producer.setMockMetrics(name, new Throttling(name, throttledMs));
        return producer;
    }
}
