package scripts.lib.steps.perftest;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;

/**
 * The outcome of a load test. The errors count the failed sends by type. The file errors explain which files are
 * incomplete. A client that was saturated may have been slower than the cluster.
 */
public record LoadResult(
        LoadSummary summary,
        Map<String, Long> errors,
        Map<MetricName, Metric> metrics,
        GcPauses pauses,
        boolean wasSaturated,
        List<String> fileErrors) {
    static final String TIMEOUT = "an acknowledgement timeout";

    /** A client that kept the requested rate didn't limit it, however busy it was. A negative rate is unlimited. */
    public boolean wasLimitedByClient(double rate) {
        return wasSaturated
                && summary.records() > summary.failed()
                && (rate < 0 || !summary.withoutWarmup().reached(rate));
    }

    /** Averages a metric over the producers. It covers about the last minute, and is NaN if it wasn't measured. */
    double averageOf(String metric) {
        return metrics.entrySet().stream()
                .filter(each -> each.getKey().name().equals(metric)
                        && each.getKey().group().equals("producer-metrics"))
                .mapToDouble(each -> (Double) each.getValue().metricValue())
                .average()
                .orElse(Double.NaN);
    }

    /** This JVM's garbage collections. Concurrent cycles are left out, because they don't pause it. */
    public record GcPauses(long count, long ms) {
        static final GcPauses NONE = new GcPauses(0, 0);

        static GcPauses since(GcPauses earlier) {
            long count = 0;
            long ms = 0;
            for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
                if (!collector.getName().matches(".*(Cycles|Concurrent).*")) {
                    count += collector.getCollectionCount();
                    ms += collector.getCollectionTime();
                }
            }
            return new GcPauses(count - earlier.count, ms - earlier.ms);
        }
    }
}
