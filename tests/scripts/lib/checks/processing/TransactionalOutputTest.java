package scripts.lib.checks.processing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.checks.verdict.Result;
import scripts.lib.clients.group.ProcessingMode;

/** Checks a group that transformed one record, with the input and the output as a consumer receives them. */
class TransactionalOutputTest {
    private static final TopicPartition INPUT = new TopicPartition("t", 0);

    private OutputLog output;
    private ProcessingChecker checker;

    @BeforeEach
    void readTheLedgerAndTheInput(@TempDir Path directory) throws Exception {
        var group = new PlantedGroup(ProcessingMode.EXACTLY_ONCE);
        group.work(0, 0);
        Path file = directory.resolve("group.jsonl");
        group.write(file);

        GroupLedger ledger = GroupLedger.read(List.of(file.toFile()), PlantedGroup.TOPIC_ID);
        output = new OutputLog(ledger);
        checker = new ProcessingChecker(ledger, Map.of(INPUT, 1L), output);
        checker.begins(null, Map.of(INPUT, 0L), Map.of(INPUT, 1L));
        checker.record(firstRecordOf("t"));
        checker.reached(0, 1);
    }

    private static ConsumerRecord<byte[], Long> firstRecordOf(String topic) {
        byte[] key = "key-0".getBytes(UTF_8);
        return new ConsumerRecord<>(
                topic, 0, 0, 0, TimestampType.CREATE_TIME, key.length, 0, key, 0L, new RecordHeaders(), Optional.of(0));
    }

    @Test
    void theLedgerDeterminesTheOutputTopicAndTheIsolationLevel() {
        assertEquals("out", output.topic);
        assertEquals("read_committed", checker.isolation());
    }

    @Test
    void aPartitionThatWasAddedLaterIsReadFromItsStart() {
        assertEquals(0, checker.startOf(1));
    }

    @ParameterizedTest
    @CsvSource({"0:0, g/m-1:1, PASS", "0:1, g/m-1:1, FAIL", "0:0, other/m-1:1, FAIL"})
    void theHeadersMustNameTheInputAndTheGroup(String input, String by, Result expected) {
        ConsumerRecord<byte[], Long> record = firstRecordOf("out");
        record.headers().add("input", input.getBytes(UTF_8)).add("by", by.getBytes(UTF_8));
        output.record(record);

        assertEquals(expected, checker.verdict().outcome().result());
    }

    @ParameterizedTest
    @CsvSource({"0, FAIL", "1, INCOMPLETE"})
    void aMissingOutputFailsTheCheckUnlessItMayHaveExpired(long logStart, Result expected) {
        output.expired(0, 0, logStart);

        assertEquals(expected, checker.verdict().outcome().result());
    }

    @Test
    void interruptingTheReadOfTheOutputInterruptsTheCheck() {
        output.interrupt();

        assertEquals(Result.INCOMPLETE, checker.verdict().outcome().result());
        assertTrue(checker.interrupted);
    }
}
