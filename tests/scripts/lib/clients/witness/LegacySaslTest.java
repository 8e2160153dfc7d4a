package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests authentication as clients before Kafka 1.0 perform it, with raw SASL tokens instead of requests. */
@Timeout(60)
class LegacySaslTest {
    private static final short VERSION_0 = 0;

    @ParameterizedTest
    @CsvSource({"PLAIN, _user_password", "PLAIN, _A_password", "SCRAM-SHA-256, 'n,,n=user,r=1;c=biws,r=12,p=3'"})
    void rewritesAddressesAfterRawTokenExchange(String mechanism, String tokens) throws Exception {
        try (var wire = new WireFixture();
                var client = wire.client("old")) {
            authenticate(client, mechanism, tokens);

            for (int i = 0; i < 2; i++) {
                client.sendRequest(ApiKeys.METADATA, VERSION_0, new MetadataRequestData().setTopics(List.of()));
                ByteBuffer response = client.readResponse().position(4);
                var metadata = new MetadataResponseData(new ByteBufferAccessor(response), VERSION_0);
                int port = metadata.brokers().iterator().next().port();

                assertNotEquals(wire.broker.port(), port, "the client would bypass the proxy");
            }
        }
    }

    /** @param tokens the tokens, separated by semicolons, with an underscore in place of each NUL byte */
    private static void authenticate(WireClient client, String mechanism, String tokens) throws Exception {
        client.sendRequest(ApiKeys.SASL_HANDSHAKE, VERSION_0, new SaslHandshakeRequestData().setMechanism(mechanism));
        client.readResponse();

        for (String token : tokens.replace('_', '\0').split(";")) {
            WireClient.sendFrame(client.socket, ByteBuffer.wrap(token.getBytes(StandardCharsets.UTF_8)));
            client.readResponse();
        }
    }

    /** The PLAIN mechanism sends the password in clear text, either as a raw token or in a SaslAuthenticate request. */
    @Test
    void keepsPasswordsOutOfLedgerAndEvents() throws Exception {
        WireFixture wire = new WireFixture();
        try (wire;
                var legacy = wire.client("old");
                var other = wire.client("other")) {
            authenticate(legacy, "PLAIN", "_user_password");

            other.sendRequest(ApiKeys.SASL_HANDSHAKE, new SaslHandshakeRequestData().setMechanism("PLAIN"));
            other.readResponse();
            byte[] token = "\0user\0password".getBytes(StandardCharsets.UTF_8);
            other.sendRequest(ApiKeys.SASL_AUTHENTICATE, new SaslAuthenticateRequestData().setAuthBytes(token));
            other.readResponse();

            for (WireClient client : List.of(legacy, other)) {
                client.sendRequest(ApiKeys.PRODUCE, WireClient.produceRequest(-1, new SimpleRecord(new byte[1])));
                client.readResponse();
            }
        }

        String output = wire.ledgerText + wire.events;
        assertTrue(output.contains("old#") && output.contains("other#"), output);
        assertFalse(output.contains("password"), output);
    }
}
