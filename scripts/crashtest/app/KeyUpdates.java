package scripts.crashtest.app;

import java.time.Duration;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import scripts.crashtest.history.Entry;

/**
 * Updates the keys of earlier records on purpose, however many keys there are. That shows whether a sink keeps one row
 * for each key, and whether an old record can overwrite a newer one there.
 */
public final class KeyUpdates {
    /** This includes the record of another key that may follow the pair. */
    public static final int MAX_RECORDS_WITH_PAIR = 3;

    private static final int BURST_RECORDS = 24;
    private static final int MAX_OVERTAKEN_RECORDS = 100;
    private static final Duration OVERTAKING_TIMEOUT = Duration.ofSeconds(5);

    private final RunningApp app;
    private final KeyedSink sink;
    private final InputProgress progress;

    public KeyUpdates(RunningApp app, KeyedSink sink) {
        this.app = app;
        this.sink = sink;
        progress = app.progress();
    }

    /** Feeds several records of each key at once, which an application may reorder. Call this after a drain. */
    public void feedBurst() {
        int keys = Math.min(sink.keys().count, BURST_RECORDS / 2);

        // A fault may have kept the last inspection from deciding about some records.
        if (app.feeder().roomFor(sink.keys().count) == sink.keys().count) {
            feedWithUpdates(keys, IntStream.range(progress.fed(), progress.fed() + BURST_RECORDS - keys));
        }
    }

    /**
     * Feeds two records of one key directly after each other, so that Kafka stores them in one batch. If another key
     * shares their partition, its record ends the batch, so that the loss of both updates can't go unnoticed. The loss
     * of only the first update stays invisible.
     */
    public void feedPair() {
        int first = progress.fed();
        InputTopics topics = app.state().input.topics();
        IntStream neighbor = IntStream.range(0, first)
                .filter(index -> sink.keys().numberOf(index) != sink.keys().numberOf(first))
                .filter(index -> !app.state().plan.records().isAltered(index))
                .filter(index -> topics.partitionOf(index) == topics.partitionOf(first))
                .limit(1);
        feedWithUpdates(1, IntStream.concat(IntStream.of(first), neighbor));
    }

    /** Feeds one record with the key of each of these earlier ones. The paced input must be paused or held. */
    public void feedUpdatesOf(int first, int count) {
        feedWithUpdates(0, IntStream.range(first, first + count));
    }

    /**
     * Feeds one record with the key of each of these earlier ones. No fault may be active.
     *
     * @param template returns the earlier record whose template a key gets
     */
    public void feedRepetitions(List<Integer> records, IntUnaryOperator template) {
        int index = progress.fed();
        for (int earlier : records) {
            Entry.SameTemplate repetition = new Entry.SameTemplate(index++, template.applyAsInt(earlier));
            sink.keys().add(repetition);
            app.record(repetition);
        }
        feedWithUpdates(0, records.stream().mapToInt(Integer::intValue));
    }

    private void feedWithUpdates(int recordsInTurn, IntStream updated) {
        int end = progress.fed() + recordsInTurn;
        for (int earlier : updated.toArray()) {
            Entry.SameKey update = new Entry.SameKey(end++, earlier);
            sink.keys().add(update);
            app.record(update);
        }
        app.feeder().feedUpTo(end);
    }

    /**
     * Lets newer records pass those that a paused instance may still write. The input stays held until the next
     * inspection, because it could otherwise repair the rows.
     *
     * @param first the first record that wasn't handled at the pause
     */
    public void overtake(int first) throws Exception {
        sink.holdInput();
        if (awaitOtherInstance()) {
            int count = Math.min(Math.min(sink.keys().count, progress.fed() - first), MAX_OVERTAKEN_RECORDS);
            feedUpdatesOf(first, count);
            awaitOtherInstance();
        }
    }

    private boolean awaitOtherInstance() throws Exception {
        return new AppWaits(app).within(OVERTAKING_TIMEOUT, () -> {
            app.pollOutput();
            return sink.isCurrent();
        });
    }
}
