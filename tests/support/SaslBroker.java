package support;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallback;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslServer;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslServer;
import scripts.lib.core.util.Daemons;

/** A mock broker that authenticates its clients with Kafka's own SASL servers, and then accepts their records. */
public final class SaslBroker implements AutoCloseable {
    public static final String TOPIC = "t";

    private static final int BROKER = 1;
    private static final Uuid TOPIC_ID = Uuid.randomUuid();

    private static final Map<ApiKeys, Integer> LATEST_VERSIONS = Map.of(
            ApiKeys.API_VERSIONS, (int) ApiKeys.API_VERSIONS.latestVersion(),
            ApiKeys.SASL_HANDSHAKE, 1,
            ApiKeys.SASL_AUTHENTICATE, 2,
            ApiKeys.METADATA, 12,
            ApiKeys.PRODUCE, 9);

    /** A record's decompressed value, and the way in which it arrived. */
    public record Write(String value, String mechanism, String compression) {}

    private final List<Write> writes = new CopyOnWriteArrayList<>();
    private final String password;
    private final String token;
    private final ServerSocket server;

    /** Any user may authenticate with this password or this OAuth token. */
    public SaslBroker(String password, String token) throws IOException {
        this.password = password;
        this.token = token;
        server = new MockServerSocket();
        Daemons.start("sasl-broker", this::accept);
    }

    public String address() {
        return "localhost:" + server.getLocalPort();
    }

    /** Returns the writes since the last call. */
    public List<Write> takeWrites() {
        List<Write> taken = List.copyOf(writes);
        writes.clear();
        return taken;
    }

    @Override
    public void close() throws IOException {
        server.close();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = server.accept();
                Daemons.start("sasl-broker", () -> new Session().serve(client));
            }
        } catch (IOException closed) {
            // The test has ended.
        }
    }

    private final class Session {
        private SaslServer sasl;

        void serve(Socket client) {
            try (client) {
                client.setTcpNoDelay(true);
                var in = new DataInputStream(client.getInputStream());
                var out = new DataOutputStream(client.getOutputStream());
                while (true) {
                    ByteBuffer request = ByteBuffer.wrap(in.readNBytes(in.readInt()));
                    RequestHeader header = RequestHeader.parse(request);
                    ApiMessage body = respond(header, new ByteBufferAccessor(request));

                    ResponseHeader id = header.toResponseHeader();
                    byte[] response = MessageUtil.byteBufferToArray(
                            RequestUtils.serialize(id.data(), id.headerVersion(), body, header.apiVersion()));
                    out.writeInt(response.length);
                    out.write(response);
                }
            } catch (IOException disconnected) {
                // The client has finished.
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException(e);
            }
        }

        private ApiMessage respond(RequestHeader header, ByteBufferAccessor request) throws GeneralSecurityException {
            short version = header.apiVersion();
            return switch (header.apiKey()) {
                case API_VERSIONS -> versions();
                case SASL_HANDSHAKE -> begin(new SaslHandshakeRequestData(request, version).mechanism());
                case SASL_AUTHENTICATE -> authenticate(new SaslAuthenticateRequestData(request, version).authBytes());
                case METADATA -> metadata();
                case PRODUCE -> store(new ProduceRequestData(request, version));
                default -> throw new IllegalStateException("Unexpected request: " + header);
            };
        }

        private ApiMessage begin(String mechanism) throws GeneralSecurityException {
            if (mechanism.equals("PLAIN")) {
                sasl = new PlainSaslServer(SaslBroker.this::checkPlainPassword);
            } else if (mechanism.equals("OAUTHBEARER")) {
                sasl = new OAuthBearerSaslServer(new TokenChecker());
            } else {
                sasl = scramServer(ScramMechanism.forMechanismName(mechanism));
            }
            return new SaslHandshakeResponseData().setMechanisms(List.of(mechanism));
        }

        private ApiMessage authenticate(byte[] message) {
            var response = new SaslAuthenticateResponseData();
            try {
                return response.setAuthBytes(sasl.evaluateResponse(message));
            } catch (SaslException | SaslAuthenticationException e) {
                return response.setErrorCode(Errors.SASL_AUTHENTICATION_FAILED.code())
                        .setErrorMessage(e.getMessage());
            }
        }

        private ApiMessage store(ProduceRequestData request) {
            String mechanism = sasl != null && sasl.isComplete() ? sasl.getMechanismName() : "none";
            var partition =
                    request.topicData().iterator().next().partitionData().get(0);
            for (var batch : ((MemoryRecords) partition.records()).batches()) {
                for (var record : batch) {
                    String value = UTF_8.decode(record.value()).toString();
                    writes.add(new Write(value, mechanism, batch.compressionType().name));
                }
            }

            var response = new ProduceResponseData();
            response.responses()
                    .add(new ProduceResponseData.TopicProduceResponse()
                            .setName(TOPIC)
                            .setPartitionResponses(List.of(new ProduceResponseData.PartitionProduceResponse())));
            return response;
        }
    }

    private void checkPlainPassword(Callback[] callbacks) {
        for (Callback callback : callbacks) {
            if (callback instanceof PlainAuthenticateCallback plain) {
                plain.authenticated(password.equals(new String(plain.password())));
            }
        }
    }

    private SaslServer scramServer(ScramMechanism mechanism) throws GeneralSecurityException {
        ScramCredential stored = new ScramFormatter(mechanism).generateCredential(password, mechanism.minIterations());
        return new ScramSaslServer(mechanism, Map.of(), callbacks -> {
            for (Callback callback : callbacks) {
                if (callback instanceof ScramCredentialCallback scram) {
                    scram.scramCredential(stored);
                }
            }
        });
    }

    /** Kafka's OAuth server requires this interface, and not just any callback handler. */
    private final class TokenChecker implements AuthenticateCallbackHandler {
        @Override
        public void handle(Callback[] callbacks) {
            for (Callback callback : callbacks) {
                if (callback instanceof OAuthBearerValidatorCallback offered) {
                    if (offered.tokenValue().equals(token)) {
                        offered.token(new BasicOAuthBearerToken(token, Set.of(), Long.MAX_VALUE, "user", null));
                    } else {
                        offered.error("invalid_token", null, null);
                    }
                }
            }
        }

        @Override
        public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> jaasEntries) {}

        @Override
        public void close() {}
    }

    private static ApiMessage versions() {
        var response = new ApiVersionsResponseData();
        LATEST_VERSIONS.forEach((api, latest) -> response.apiKeys()
                .add(new ApiVersionsResponseData.ApiVersion().setApiKey(api.id).setMaxVersion(latest.shortValue())));
        return response;
    }

    private ApiMessage metadata() {
        var response = new MetadataResponseData();
        response.brokers()
                .add(new MetadataResponseData.MetadataResponseBroker()
                        .setNodeId(BROKER)
                        .setHost("localhost")
                        .setPort(server.getLocalPort()));
        response.topics()
                .add(new MetadataResponseData.MetadataResponseTopic()
                        .setName(TOPIC)
                        .setTopicId(TOPIC_ID)
                        .setPartitions(
                                List.of(new MetadataResponseData.MetadataResponsePartition().setLeaderId(BROKER))));
        return response;
    }
}
