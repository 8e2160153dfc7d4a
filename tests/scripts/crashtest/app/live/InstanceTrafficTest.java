package scripts.crashtest.app.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.crashtest.calls.Call;
import scripts.lib.clients.witness.ResponseHandler;

/** Checks what the observer of an instance concludes from its requests. */
class InstanceTrafficTest {
    private OfflineSession session;

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        session = new OfflineSession(directory);
    }

    @AfterEach
    void close() throws Exception {
        session.close();
    }

    private void addOffsetToTransaction() {
        var partition = new TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition().setCommittedOffset(5);
        var topic = new TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic()
                .setName("in")
                .setPartitions(List.of(partition));
        session.request(
                new TxnOffsetCommitRequestData().setTransactionalId("tx").setTopics(List.of(topic)));
    }

    private ResponseHandler endTransaction(boolean commits) {
        return session.request(new EndTxnRequestData().setTransactionalId("tx").setCommitted(commits));
    }

    @Test
    void aRepeatedEndTxnIsACommitUntilItSucceeds() {
        addOffsetToTransaction();

        endTransaction(true).onResponse(new EndTxnResponseData().setErrorCode(Errors.NOT_COORDINATOR.code()));
        endTransaction(true).onNoResponse();
        endTransaction(true).onResponse(new EndTxnResponseData());
        endTransaction(true);

        assertEquals(Collections.nCopies(3, Call.kafkaCommit(1)), session.calls);
    }

    @Test
    void anAbortDiscardsTheOffsetsOfItsTransaction() {
        addOffsetToTransaction();

        endTransaction(false);
        endTransaction(true);

        assertEquals(List.of(), session.calls);
    }

    @Test
    void onlyTheFirstFetchOfAProcessShowsWhichRecordsItSkipped() {
        TopicPartition partition = new TopicPartition("in", 0);
        session.fetch("in", 0);
        session.instance.traffic.onStart();

        session.fetch("in", 5);
        session.fetch("in", 9);

        assertTrue(session.instance.hasStartedAfter(partition, 4));
        assertFalse(session.instance.hasStartedAfter(partition, 5));
    }
}
