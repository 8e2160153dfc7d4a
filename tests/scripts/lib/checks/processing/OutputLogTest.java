package scripts.lib.checks.processing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;

class OutputLogTest {
    @Test
    void aHeaderWithoutAValueCountsAsAbsent() {
        var record = new ConsumerRecord<byte[], Long>("out", 0, 0, null, 0L);
        record.headers().add("input", null);

        assertEquals("", OutputLog.header(record, "input"));
    }
}
