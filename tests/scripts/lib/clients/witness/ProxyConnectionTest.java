package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.EOFException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests how the proxy matches responses with requests. */
@Timeout(60)
class ProxyConnectionTest {
    @Test
    void recordsBatchAsIndeterminateIfResponseHasWrongCorrelationId() throws Exception {
        WireFixture wire = new WireFixture();
        try (wire;
                var client = wire.client("app")) {
            wire.broker.sendsWrongCorrelationId = true;
            client.sendRequest(ApiKeys.PRODUCE, WireClient.produceRequest(-1, new SimpleRecord(new byte[1])));
            client.readResponse();

            assertThrows(EOFException.class, client::readResponse, "the proxy must close the connection");
        }

        assertTrue(wire.ledgerText.contains("\"outcome\":\"indeterminate\""), wire.ledgerText);
    }
}
