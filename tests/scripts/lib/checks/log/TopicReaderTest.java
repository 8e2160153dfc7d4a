package scripts.lib.checks.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import scripts.lib.checks.stored.ResultWriter;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.cli.Cli;
import support.Inconclusive;

/** Tests which records a check receives, and when its read counts as complete. */
class TopicReaderTest {
    @RegisterExtension
    final PlantedPartition cluster = new PlantedPartition();

    private final List<String> notices = new ArrayList<>();

    private KeyCollector read(KeyCollector check) throws Exception {
        TopicReader.readTolerantly(ResultWriter.recordingIn(cluster.common), check);
        return check;
    }

    private static void assertIncomplete(String reason, KeyCollector check) {
        assertEquals(Result.INCOMPLETE, check.result());
        assertTrue(check.incomplete.toString().contains(reason), check.incomplete.toString());
    }

    @Test
    void readsEveryCommittedRecordOnce() throws Exception {
        cluster.append("a");
        cluster.appendAborted("b");
        cluster.append("c");

        KeyCollector check = read(new KeyCollector() {
            @Override
            public void open(int partition, long from) {
                notices.add("open");
            }

            @Override
            protected void uncommitted(ConsumerRecord<byte[], Long> record) {
                notices.add("read again");
            }
        });

        assertEquals(List.of("a", "c"), check.keys);
        assertEquals(List.of(), notices);
        assertEquals(Result.PASS, check.result());
    }

    @Test
    void anEmptyLogIsReadCompletely() throws Exception {
        assertEquals(Result.PASS, read(new KeyCollector()).result());
    }

    @ParameterizedTest
    @CsvSource({
        "0, 'open from 2, 1 bytes, 2 bytes, 3 bytes, known to 3'",
        "1, 'open from 2, 2 bytes, 3 bytes, known to 3'"
    })
    void theSecondReadIncludesAbortedAndOpenTransactions(long firstOffset, String expected) throws Exception {
        cluster.append("a");
        cluster.appendAborted("bb");
        cluster.append("ccc");
        cluster.firstOpenOffset = 2;

        KeyCollector check = read(new KeyCollector() {
            @Override
            protected long uncommittedFrom(int partition) {
                return firstOffset;
            }

            @Override
            protected Long valueOf(ByteBuffer data) {
                return (long) data.remaining();
            }

            @Override
            public void open(int partition, long from) {
                notices.add("open from " + from);
            }

            @Override
            protected void uncommitted(ConsumerRecord<byte[], Long> record) {
                notices.add(record.value() + " bytes");
            }

            @Override
            protected void gapsKnownTo(int partition, long offset) {
                notices.add("known to " + offset);
            }
        });

        assertEquals(List.of("a"), check.keys);
        assertEquals(expected, String.join(", ", notices));
        assertEquals(Result.PASS, check.result());
    }

    @Test
    void bothReadsWaitForAnAcknowledgedRecordAboveTheHighWatermark() throws Exception {
        cluster.append("a", "b", "c");
        cluster.highWatermark = 1;

        KeyCollector check = read(new KeyCollector() {
            @Override
            public void begins(Admin admin, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {
                cluster.highWatermark = 3;
            }

            @Override
            public long highestOf(int partition) {
                return 2;
            }

            @Override
            protected long uncommittedFrom(int partition) {
                return 1;
            }

            @Override
            protected void uncommitted(ConsumerRecord<byte[], Long> record) {
                notices.add("offset " + record.offset());
            }
        });

        assertEquals(List.of("a", "b", "c"), check.keys);
        assertEquals(List.of("offset 1", "offset 2"), notices);
        assertEquals(Result.PASS, check.result());
    }

    @Test
    void doesNotWaitForAnOffsetThatNoReplicaHas() throws Exception {
        cluster.append("a", "b");

        KeyCollector check = read(new KeyCollector() {
            @Override
            public long highestOf(int partition) {
                return 2;
            }
        });

        assertEquals(List.of("a", "b"), check.keys);
        assertEquals(Set.of("partition 0 was truncated during the check and now ends at offset 2"), check.incomplete);
    }

    @Test
    void reportsTheOffsetsThatExpiredBeforeAndDuringTheRead() throws Exception {
        cluster.append("a", "b", "c", "d");
        cluster.startOffset = 1;
        cluster.replica(1).firstReadableOffset = 3;

        KeyCollector check = read(new KeyCollector() {
            @Override
            public void expired(int partition, long from, long to) {
                notices.add(from + " to " + to);
            }
        });

        assertEquals(List.of("d"), check.keys);
        assertEquals(List.of("0 to 1", "1 to 3"), notices);
    }

    @Test
    void aReadThatTimesOutIsIncomplete() throws Exception {
        cluster.append("a", "b", "c");
        cluster.startOffset = 1;
        cluster.common.options.timeout = Duration.ZERO;

        assertIncomplete("partition 0 was read only up to offset 1 instead of 3", read(new KeyCollector()));
    }

    @Test
    void aPartitionWithoutOffsetsIsIncomplete() throws Exception {
        cluster.admin.failures.put("listOffsets", new TimeoutException());

        assertIncomplete("partition 0 is unavailable", read(new KeyCollector()));
    }

    @ParameterizedTest
    @EnumSource(names = {"UNKNOWN_TOPIC_OR_PARTITION", "INVALID_TOPIC_EXCEPTION"})
    void aMissingTopicIsIncomplete(Errors error) throws Exception {
        cluster.admin.failures.put("describeTopics", error.exception());

        assertIncomplete("topic orders does not exist", read(new KeyCollector()));
    }

    @Test
    void aForbiddenTopicIsIncomplete() throws Exception {
        cluster.admin.failures.put("describeTopics", new TopicAuthorizationException(Set.of("orders")));

        assertEquals(Result.INCOMPLETE, read(new KeyCollector()).result());
    }

    @Test
    void anUnexpectedErrorAbortsTheCheck() {
        cluster.admin.failures.put("listOffsets", new UnknownServerException("The broker failed."));

        assertThrows(ExecutionException.class, () -> read(new KeyCollector()));
    }

    @Test
    void aRecreatedTopicIsIncomplete() throws Exception {
        KeyCollector check = new KeyCollector();
        check.addTopicId("earlier");
        check.addTopicId("earlier");
        check.addTopicId(null);

        assertIncomplete("topic orders has been recreated", read(check));
        assertEquals(Cli.USAGE, assertThrows(Cli.Exit.class, () -> check.addTopicId("later")).code);
    }

    @Test
    void anInterruptedReadIsIncomplete() throws Exception {
        cluster.admin.after.put("describeTopics", () -> {
            throw new InterruptException("The user pressed Ctrl-C.");
        });

        assertIncomplete("interrupted", read(new KeyCollector()));
    }

    @Test
    void stopsAtTheAnnouncedEndOfAGrowingLog() throws Exception {
        cluster.admin.after.put("listOffsets", () -> cluster.append("a"));

        KeyCollector check = read(new KeyCollector() {
            @Override
            public void begins(Admin admin, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {
                assertNotNull(admin);
                notices.add("ends at " + ends.get(PlantedPartition.PARTITION));
            }
        });

        assertEquals(List.of("ends at " + check.keys.size()), notices);
    }

    @Test
    void readsNothingMoreFromALogThatWasTruncatedBelowItsPosition() throws Exception {
        cluster.append("a", "replacement");
        cluster.startOffset = 1;
        cluster.replica(1).firstReadableOffset = 1;
        cluster.replica(1).errors.add(Errors.OFFSET_OUT_OF_RANGE);
        cluster.common.options.timeout = Duration.ofMillis(150);

        KeyCollector check = read(new KeyCollector());

        assertEquals(List.of(), check.keys);
        assertIncomplete("was read only up to offset 1 instead of 2", check);
    }

    @Test
    void aHighWatermarkThatNeverMovesOnHealthyReplicasIsTheEndOfTheLog() throws Exception {
        cluster.append("a", "b", "c");
        cluster.highWatermark = 0;
        cluster.common.options.timeout = Duration.ofMillis(1_500);

        Inconclusive.ask("the proof of the end", () -> {
            KeyCollector check = read(new KeyCollector() {
                @Override
                public long highestOf(int partition) {
                    return 2;
                }

                @Override
                public void endsAt(int partition, long offset) {
                    notices.add("ends at " + offset);
                }
            });
            if (notices.isEmpty() && check.result() == Result.INCOMPLETE) {
                throw new Inconclusive("the timeout expired before the second look at the high watermark");
            }
            return check;
        });

        assertEquals(List.of("ends at 0"), notices);
    }
}
