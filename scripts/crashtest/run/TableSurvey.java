package scripts.crashtest.run;

import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import scripts.crashtest.app.KeyedSink;
import scripts.crashtest.checks.KeyedTableCheck;
import scripts.crashtest.faults.Stage;
import scripts.crashtest.history.Entry;
import scripts.crashtest.output.OutputRecorder;

/**
 * Confirms without a fault that the sink is the keyed table that the user has declared. Later, it tests whether a
 * missing record is of a kind that the application stores at all.
 */
final class TableSurvey {
    /** An application that filters records is unlikely to store this many in a row. */
    private static final int PROBE_RECORDS = 24;

    /** A template that no probe has reached by then is tested only if one of its records goes missing. */
    private static final Duration MAX_PROBE_TIME = Duration.ofSeconds(10);

    private final Stage stage;
    private final KeyedSink sink;
    private final OutputRecorder output;
    private final List<Integer> templates;

    /** These missing records have been repeated already. */
    private final Set<Integer> repeated = new HashSet<>();

    private boolean hasReplacedRow;
    private boolean hasFoundMisfit;
    private int lastProbe;

    TableSurvey(Stage stage) {
        this.stage = stage;
        sink = stage.keyedSink;
        output = stage.progress.output;
        templates = stage.plan.input().templates();
    }

    /**
     * Call this once the first records have been fed. If it feeds any of its own, it returns the time at which the
     * application had handled the first ones.
     */
    Optional<Instant> confirm() throws Exception {
        if (!stage.plan.isKeyedTable()) {
            return Optional.empty();
        }

        sink.awaitCurrent();
        Instant caughtUpAt = stage.clock.now();
        if (output.sinkRows().isEmpty() && Collections.max(templates) > 1) {
            // The newest record of every key may be a deletion. The input's first record is unlikely to be one.
            storesRepetitions(List.of(0));
        }
        if (output.sinkRows().isEmpty()) {
            // The baseline then explains why no ID was found.
            return Optional.empty();
        }

        giveEachKeyARecord();

        // Further records will repair these rows. The entry counts only if the table then proves to be keyed.
        List<Integer> missing = sink.missing().boxed().toList();
        if (!missing.isEmpty()) {
            stage.record(new Entry.CaughtUp(stage.feeder.count(), false));
        }

        if (storesRepetitions(missing) && probe()) {
            output.useKeyedTable(new Entry.KeyedTable(stage.feeder.count(), templates));
            stage.feeder.limitBy(sink);
        } else {
            hasFoundMisfit = true;
            stage.record(new Entry.NearlyKeyed(stage.feeder.count(), templates));
        }
        return Optional.of(caughtUpAt);
    }

    /** Shows which templates create a row. That can't be tested any more once every key has a row. */
    private void giveEachKeyARecord() throws Exception {
        int keys = sink.keys().count;
        if (Collections.max(templates) > 1 && keys > stage.feeder.count() && keys <= 2 * stage.feeder.count()) {
            stage.feeder.feedUpTo(keys);
            sink.awaitCurrent();
        }
    }

    private boolean hasOneRowPerKey() {
        BitSet rows = output.sinkRows();
        return rows.stream().map(sink.keys()::numberOf).distinct().count() == rows.cardinality();
    }

    /** Returns true if each of several updates replaces its key's row. */
    private boolean probe() throws Exception {
        int first = stage.feeder.count();
        int wanted = Math.max(PROBE_RECORDS, Collections.max(templates));
        int round = Math.min(Math.min(sink.keys().count, first), wanted);
        long startNanos = stage.clock.nanoTime();
        do {
            if (!replacesRows(() -> stage.keyUpdates.feedUpdatesOf(stage.feeder.count() - round, round))) {
                return false;
            }
        } while (stage.feeder.count() - first < wanted
                && stage.clock.since(startNanos).compareTo(MAX_PROBE_TIME) < 0);

        lastProbe = output.sinkRows().length() - 1;
        return true;
    }

    private boolean storesRepetitions(List<Integer> records) throws Exception {
        return records.isEmpty()
                || replacesRows(() -> stage.keyUpdates.feedRepetitions(records, IntUnaryOperator.identity()));
    }

    /** Returns true if each key ends with its newest record and no other. */
    private boolean replacesRows(Runnable updates) throws Exception {
        BitSet before = output.sinkRows();
        updates.run();
        boolean isCurrent = sink.awaitCurrent();

        before.andNot(output.sinkRows());
        hasReplacedRow |= !before.isEmpty();
        if (isCurrent && hasReplacedRow) {
            // An application may add the new row before it deletes the old one.
            stage.waits.within(stage.plan.limits().outputDelay(), () -> {
                stage.pollOutput();
                return hasOneRowPerKey();
            });
        }
        return isCurrent && hasOneRowPerKey();
    }

    /**
     * A record that deletes its row, or that the application ignores, looks like a loss. So this repeats each missing
     * record whose template or key hasn't been stored yet. Call this after a drain, while no fault is active.
     */
    void repeatMissingRecords() throws Exception {
        while (sink.hasGivenUp() && !hasFoundMisfit) {
            Map<Integer, Integer> byKey = new TreeMap<>();
            KeyedTableCheck.findUnproven(stage.history()).stream()
                    .filter(Predicate.not(repeated::contains))
                    .forEach(index -> byKey.putIfAbsent(sink.keys().numberOf(index), index));
            if (byKey.isEmpty()) {
                return;
            }

            List<Integer> records = List.copyOf(byKey.values());
            repeated.addAll(records);
            if (!repeat(records, IntUnaryOperator.identity())) {
                // A template that is known to be stored shows whether a fault has broken the application instead.
                hasFoundMisfit = true;
                byKey.putIfAbsent(sink.keys().numberOf(lastProbe), lastProbe);
                repeat(List.copyOf(byKey.values()), index -> lastProbe);
            }
        }
    }

    /** Returns true if the table has stored the new records. */
    private boolean repeat(List<Integer> records, IntUnaryOperator template) throws Exception {
        int first = stage.feeder.count();
        stage.keyUpdates.feedRepetitions(records, template);
        stage.drain();
        return sink.missing().noneMatch(index -> index >= first);
    }

    /** Returns true once the table has differed from a keyed one without a fault, after which the run can't pass. */
    boolean hasFoundMisfit() {
        return hasFoundMisfit;
    }
}
