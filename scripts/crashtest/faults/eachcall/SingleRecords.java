package scripts.crashtest.faults.eachcall;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import scripts.crashtest.app.AppTimeouts;
import scripts.crashtest.app.InputProgress;
import scripts.crashtest.faults.Stage;
import scripts.crashtest.history.Entry;
import scripts.crashtest.input.InputRecords;

/** Feeds records one at a time, and waits until the application is done with them. */
final class SingleRecords {
    static final Duration QUIET_TIME = Duration.ofMillis(150);

    /** A nudge, and the one that a drain may add, take this many records. */
    private static final int RECORDS_FOR_NUDGES = 48;

    /** A cell feeds at most this many records to reach the next one of a key. */
    private static final int MAX_KEY_DISTANCE = 256;

    private static final Duration MIN_OUTPUT_WAIT = Duration.ofSeconds(1);
    private static final Duration MIN_COMMIT_WAIT = Duration.ofSeconds(3);
    private static final Duration COMMIT_MARGIN = Duration.ofMillis(350);

    final Background background = new Background();

    private final Stage stage;
    private final InputProgress progress;
    private final InputRecords records;

    /** The longest time from feeding a record until its output appeared, without a fault. */
    private Duration outputDelay = Duration.ZERO;

    /** The same until it was also committed. */
    private Duration commitDelay = Duration.ZERO;

    SingleRecords(Stage stage) {
        this.stage = stage;
        progress = stage.progress;
        records = stage.plan.records();
    }

    boolean hasSpare(int count) {
        return stage.pacing.hasSpareRecords(count);
    }

    /** Returns an empty sequence for the record that will be fed next. */
    CallSequence nextSequence() {
        return nextSequence(1);
    }

    /** @param batchSize the calls for the other records of this batch don't belong to the sequence */
    CallSequence nextSequence(int batchSize) {
        int index = progress.fed();
        return new CallSequence(background, records.id(index), call -> {
            List<Integer> inputs = new ArrayList<>(call.inputs());
            records.sourcesIn(call.content().getBytes(ISO_8859_1))
                    .filter(input -> input < index + batchSize)
                    .forEach(inputs::add);
            return !inputs.isEmpty() && !inputs.contains(index);
        });
    }

    /** Feeds a record without a fault, measures how long its output takes, and waits for its last call. */
    void feedAndMeasure() throws Exception {
        long startNanos = stage.clock.nanoTime();
        BooleanSupplier hasOutput = feed(1);
        awaitOutput(stage.plan.limits().outputDelay(), hasOutput);
        outputDelay = AppTimeouts.max(outputDelay, stage.clock.since(startNanos));
        if (awaitCommits()) {
            commitDelay = AppTimeouts.max(commitDelay, stage.clock.since(startNanos));
        }
        stage.waits.watchFor(QUIET_TIME);
    }

    /** Returns a test of whether any of these records has reached the output, as far as that has been read. */
    BooleanSupplier feed(int count) {
        int first = progress.fed();
        long sizeBefore = progress.output.size();
        stage.feeder.feedMore(count);
        return () -> progress.output.tracksIds()
                ? IntStream.range(first, first + count).anyMatch(progress.output::isSettled)
                : progress.output.size() > sizeBefore;
    }

    /** Feeds the next record of a key in a keyed table. Returns a test of whether it has reached the output. */
    BooleanSupplier feedUpdateOf(int earlier) {
        int index = progress.fed();
        stage.keyUpdates.feedUpdatesOf(earlier, 1);
        return () -> progress.output.isSettled(index);
    }

    /** Feeds records into a keyed table until the next one shares its partition with another key, if any key does. */
    void advanceToSharedPartition() throws Exception {
        int first = progress.fed();
        List<Integer> partitions = IntStream.range(first, first + stage.feeder.roomFor(MAX_KEY_DISTANCE))
                .mapToObj(stage.topics::partitionOf)
                .toList();
        int skipped = IntStream.range(0, partitions.size())
                .filter(position -> partitions.lastIndexOf(partitions.get(position)) > position)
                .findFirst()
                .orElse(0);
        if (skipped > 0) {
            feed(skipped);
            settle();
        }
    }

    /** Returns how many records follow this one, up to and including the next one with its key. */
    OptionalInt distanceToSameKey(int index) {
        byte[] key = records.get(index).key();
        return IntStream.rangeClosed(1, MAX_KEY_DISTANCE)
                .takeWhile(distance -> key != null && hasSpare(distance))
                .filter(distance ->
                        Arrays.equals(key, records.get(index + distance).key()))
                .findFirst();
    }

    /** Returns how long a record's calls and its output may take. */
    Duration handlingTime() {
        return AppTimeouts.max(MIN_OUTPUT_WAIT, outputDelay.multipliedBy(2));
    }

    boolean awaitOutput(Duration timeout, BooleanSupplier condition) throws Exception {
        return stage.waits.within(timeout, () -> {
            stage.readOutput();
            return condition.getAsBoolean();
        });
    }

    /** For an application that never commits, there is nothing to wait for. */
    boolean isCommitted(int index) {
        return !(progress.hasRequests || stage.traffic.commitsOffsets()) || progress.isCommitted(index);
    }

    /** Waits a little longer than a commit usually takes, unless one passes the record's held call. */
    void awaitEarlyCommit(int index) throws Exception {
        Duration timeout = commitDelay.plus(commitDelay.dividedBy(4)).plus(COMMIT_MARGIN);
        stage.waits.await("a commit that passes the held call", timeout, () -> isCommitted(index));
    }

    /** Waits until every record is committed, because a later crash would otherwise repeat it. Throws at a stall. */
    void settle() throws Exception {
        if (!stage.waits.within(stage.timeouts.patience(), () -> !stage.instances.isAnyStarting())) {
            throw stage.giveUp(Entry.StallKind.NOT_STARTED);
        }

        // A drain feeds further records to a slow application, which a small file can't spare.
        if (!hasSpare(RECORDS_FOR_NUDGES)) {
            awaitOutput(stage.timeouts.patience(), () -> progress.handledPrefix() == progress.fed());
        }
        stage.drain();

        // An application may skip a record or give up on a commit, and then commits only with a later record.
        if (!awaitCommits() && !progress.hasRequests && hasSpare(RECORDS_FOR_NUDGES)) {
            feedEveryPartition();
        }
        stage.waits.watchFor(QUIET_TIME);
    }

    /** Only leaves a note if an input file can't spare the records. */
    void feedEveryPartition() throws Exception {
        if (hasSpare(RECORDS_FOR_NUDGES)) {
            stage.nudge();
            stage.drain();
            awaitCommits();
        } else {
            stage.note("The progress of every partition after a rebalance wasn't checked, because that needs "
                    + RECORDS_FOR_NUDGES + " spare records in the input file.");
        }
    }

    private boolean awaitCommits() throws Exception {
        // The application may have exited because of an error.
        stage.waits.within(stage.timeouts.patience(), () -> !stage.instances.isAnyStarting());
        return stage.waits.await(
                "the application's commit",
                AppTimeouts.max(MIN_COMMIT_WAIT, stage.timeouts.commitDelay().multipliedBy(2)),
                () -> IntStream.range(progress.committedPrefix(), progress.fed())
                        .allMatch(this::isCommitted));
    }
}
