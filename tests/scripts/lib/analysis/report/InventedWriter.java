package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import scripts.lib.core.cli.Output;
import scripts.lib.core.events.Event;
import scripts.lib.core.writes.Coverage;
import scripts.lib.core.writes.Stall;
import scripts.lib.core.writes.StallMeter;

/** Writes to an invented cluster, and measures that with the meter of the real writers. All times are seconds. */
final class InventedWriter {
    static final double SEND_INTERVAL = 0.1;

    private static final double LATENCY = 0.004;
    private static final double LOAD_INTERVAL = 5;

    enum Kind {
        STEADY,
        SPARSE,
        SOME_PARTITIONS,
        FROZEN,
        KILLED,
        STARTS_LATE,
        ENDS_EARLY
    }

    private record Action(double at, Runnable task) {}

    final Kind kind;

    /** The highest rate that the writer has reported for an interval, or 0 if it is no load test. */
    double highestRate;

    private final InventedCluster cluster;
    private final InventedProcess process;
    private final Coverage.Writer writer;
    private final boolean isLoadTest;
    private final List<Action> actions = new ArrayList<>();
    private final StallMeter meter;
    private final double frozenFrom;
    private final double frozenUntil;
    private double now;
    private long records;

    InventedWriter(Kind kind, InventedCluster cluster, InventedProcess process, Random random) {
        this.kind = kind;
        this.cluster = cluster;
        this.process = process;
        isLoadTest = process.source.equals("perf");
        writer = new Coverage.Writer(process.name, "t", cluster.partitions, isLoadTest ? process.name : null);

        InventedCluster.Fault fault = cluster.faults.get(random.nextInt(cluster.faults.size()));
        double nearFault = fault.at() + random.nextDouble(-3, fault.led() + 3);
        frozenFrom = kind == Kind.FROZEN ? nearFault : 0;
        frozenUntil = kind == Kind.FROZEN ? nearFault + random.nextDouble(3, 30) : 0;
        double start = kind == Kind.STARTS_LATE ? nearFault : random.nextDouble(1, 5);
        double end = kind == Kind.KILLED || kind == Kind.ENDS_EARLY ? nearFault : cluster.seconds;
        meter = StallMeter.recorded(
                nanos(start), () -> kind == Kind.FROZEN && now >= frozenUntil ? nanos(frozenUntil) : Long.MIN_VALUE);

        double interval = kind == Kind.SPARSE ? random.nextDouble(0.3, 20) : SEND_INTERVAL;
        int used = kind == Kind.SOME_PARTITIONS ? 1 + random.nextInt(cluster.partitions) : cluster.partitions;
        for (int partition = 0; partition < used; partition++) {
            for (double at = start + random.nextDouble(interval); at < end; at += interval) {
                send(partition, at);
            }
        }
        for (double at = start + 1; at < end; at++) {
            schedule(at, this::report);
        }
        for (double at = start + LOAD_INTERVAL; isLoadTest && kind != Kind.FROZEN && at < end; at += LOAD_INTERVAL) {
            schedule(at, this::reportLoad);
        }
        if (kind != Kind.KILLED) {
            schedule(end, () -> emit(meter.finish(nanos(now))));
        }

        actions.sort(Comparator.comparingDouble(Action::at));
        for (Action action : actions) {
            now = action.at;
            if (now <= end) {
                action.task.run();
            }
        }
    }

    private long nanos(double at) {
        return Event.micros(process.clockAt(at)) * 1000;
    }

    /** A frozen process does everything when it resumes. */
    private void schedule(double at, Runnable task) {
        actions.add(new Action(at >= frozenFrom && at < frozenUntil ? frozenUntil : at, task));
    }

    private void send(int partition, double at) {
        if (at >= frozenFrom && at < frozenUntil) {
            return;
        }

        // A load test leaves the choice of the partition to the client.
        StallMeter.Cohort[] cohort = new StallMeter.Cohort[1];
        schedule(at, () -> cohort[0] = meter.sent(isLoadTest ? Stall.UNKNOWN_PARTITION : partition, nanos(at)));
        schedule(cluster.writableFrom(partition, at + LATENCY), () -> {
            cohort[0].leave();
            meter.acknowledged(partition, nanos(at), nanos(now));
            records++;
        });
    }

    private void report() {
        if (meter.isDue(nanos(now + LATENCY))) {
            emit(meter.report(nanos(now)));
        }
    }

    private void emit(Coverage coverage) {
        coverage.emit(writer, (type, fields) -> process.emit(now, type, fields));
    }

    private void reportLoad() {
        double rate = records / LOAD_INTERVAL;
        var fields = Output.ordered("records", records, "recordsPerSec", rate, "avgMs", 4, "maxMs", 4);
        fields.putAll(Output.ordered("run", process.name, "ms", LOAD_INTERVAL * 1e3, "recordsStalls", true));
        process.emit(now, "perf-window", fields);
        highestRate = Math.max(highestRate, rate);
        records = 0;
    }
}
