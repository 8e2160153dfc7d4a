package scripts.lib.clients.perf;

import java.time.Duration;
import java.util.Collection;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import scripts.lib.core.cli.Cli;

/** Reads what a group assigns to a consumer, until it has read enough, nothing more comes, or it is interrupted. */
public final class TopicRun implements ConsumerRebalanceListener {
    /** Why a run has ended. */
    public enum End {
        ENOUGH,
        NOTHING_MORE,
        CORRUPT,
        INTERRUPTED
    }

    private static final Duration POLL = Duration.ofMillis(100);
    /** The client throws no exception of its own for a wrong CRC. */
    private static final Pattern CORRUPT = Pattern.compile("(?i)\\bcorrupt\\b");

    public final long startMs = System.currentTimeMillis();
    public final RecordCheck records = new RecordCheck(startMs);
    private final long start = System.nanoTime();
    private final RebalanceClock rebalances = new RebalanceClock(System::nanoTime);
    private Consumption untilLastRecords = Consumption.NONE;
    private String corruption;

    /**
     * Reads.
     *
     * @param patience how long to wait for a next record
     * @param onPoll gets the time after each poll
     */
    public End read(
            org.apache.kafka.clients.consumer.Consumer<?, ?> consumer,
            long wanted,
            Duration patience,
            Consumer<Long> onPoll) {
        try {
            while (records.records() < wanted) {
                ConsumerRecords<?, ?> polled = consumer.poll(POLL);
                long now = System.nanoTime();
                if (!polled.isEmpty()) {
                    records.add(polled, System.currentTimeMillis());
                    untilLastRecords = until(now);
                } else if (now - start - untilLastRecords.nanos() > patience.toNanos()) {
                    return End.NOTHING_MORE;
                }
                onPoll.accept(now);
            }
            return End.ENOUGH;
        } catch (InterruptException e) {
            Thread.interrupted(); // it is handled, and the consumer has yet to be closed
            return End.INTERRUPTED;
        } catch (KafkaException e) {
            corruption = Cli.rootCause(e).getMessage();
            if (!CORRUPT.matcher(String.valueOf(corruption)).find()) throw e;
            return End.CORRUPT;
        }
    }

    /** Returns what the client says about the record that it refused. */
    public String corruption() {
        return corruption;
    }

    public Consumption until(long now) {
        return new Consumption(now - start, rebalances.nanosUntil(now), records.records(), records.bytes());
    }

    /** Returns the whole run, without the time in which it waited in vain for more. */
    public Consumption whole() {
        return records.records() == 0 ? until(System.nanoTime()) : untilLastRecords;
    }

    public int partitions() {
        return rebalances.partitions();
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        rebalances.onPartitionsRevoked(partitions);
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        records.forget(partitions);
        rebalances.onPartitionsAssigned(partitions);
    }
}
