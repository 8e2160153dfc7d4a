package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.*;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Logs in as clients from before Kafka 1.0 do: with tokens that are no requests. They stay with the witness. */
@Timeout(60)
class OldLoginTest {
    private static final short OLD = 0;

    @ParameterizedTest
    @CsvSource({"PLAIN, _user_password", "PLAIN, _A_password", "SCRAM-SHA-256, 'n,,n=user,r=1;c=biws,r=12,p=3'"})
    void afterItTheClientIsGivenTheWitnessInsteadOfTheBrokers(String mechanism, String tokens) throws Exception {
        try (var wire = new WireFixture();
                var client = wire.client("old")) {
            login(client, mechanism, tokens);
            for (int n = 0; n < 2; n++) {
                client.ask(ApiKeys.METADATA, OLD, new MetadataRequestData().setTopics(List.of()));
                ByteBuffer answer = client.answer().position(4);
                var metadata = new MetadataResponseData(new ByteBufferAccessor(answer), OLD);
                int port = metadata.brokers().iterator().next().port();
                assertNotEquals(wire.broker.port(), port, "the client gets past the witness");
            }
        }
    }

    private static void login(WireClient client, String mechanism, String tokens) throws Exception {
        client.ask(ApiKeys.SASL_HANDSHAKE, OLD, new SaslHandshakeRequestData().setMechanism(mechanism));
        client.answer();
        for (String token : tokens.replace('_', '\0').split(";")) {
            WireClient.send(client.socket, ByteBuffer.wrap(token.getBytes(StandardCharsets.UTF_8)));
            client.answer();
        }
    }

    /** With PLAIN it passes as it is: in a token of an old client, and in a request of others. */
    @Test
    void noPasswordIsWrittenDown() throws Exception {
        WireFixture wire = new WireFixture();
        try (wire;
                var old = wire.client("old");
                var other = wire.client("other")) {
            login(old, "PLAIN", "_user_password");
            other.ask(ApiKeys.SASL_HANDSHAKE, new SaslHandshakeRequestData().setMechanism("PLAIN"));
            other.answer();
            byte[] token = "\0user\0password".getBytes(StandardCharsets.UTF_8);
            other.ask(ApiKeys.SASL_AUTHENTICATE, new SaslAuthenticateRequestData().setAuthBytes(token));
            other.answer();
            for (WireClient client : List.of(old, other)) {
                client.ask(ApiKeys.PRODUCE, WireClient.produce(-1, new SimpleRecord(new byte[1])));
                client.answer();
            }
        }
        String written = wire.written + wire.events;
        assertTrue(written.contains("old#") && written.contains("other#"), written);
        assertFalse(written.contains("password"), written);
    }
}
