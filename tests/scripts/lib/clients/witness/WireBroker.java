package scripts.lib.clients.witness;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import support.MockServerSocket;

/**
 * A fake broker that responds to every request immediately and without an error. It records the type of each request,
 * and advertises a Metadata version that is newer than the proxy supports.
 */
public final class WireBroker implements AutoCloseable {
    public static final int NODE_ID = 7;

    final BlockingQueue<ApiKeys> received = new LinkedBlockingQueue<>();

    /** If this is set, responses carry a correlation ID that matches no request. */
    volatile boolean sendsWrongCorrelationId;

    private final ServerSocket server;

    WireBroker() throws IOException {
        this(0);
    }

    /** @param port the port of a broker that has been closed, or 0 for a new one */
    WireBroker(int port) throws IOException {
        server = new MockServerSocket("localhost", port);
        startDaemon(() -> {
            while (true) {
                Socket client = server.accept();
                startDaemon(() -> serve(client));
            }
        });
    }

    public int port() {
        return server.getLocalPort();
    }

    /** Loads the classes that the broker needs to respond, because scripts give up on a broker after 1.5 seconds. */
    void warmUp() throws IOException {
        try (WireClient client = new WireClient("first", port())) {
            for (ApiKeys api : List.of(ApiKeys.API_VERSIONS, ApiKeys.METADATA)) {
                client.sendRequest(api);
                client.readResponse();
            }
        }

        received.clear();
    }

    private interface Task {
        void run() throws IOException;
    }

    private static void startDaemon(Task task) {
        Thread thread = new Thread(() -> {
            try {
                task.run();
            } catch (IOException | BufferUnderflowException closed) {
                // The test has finished, the proxy has closed the connection, or a request was malformed on purpose.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    private void serve(Socket client) throws IOException {
        try (client) {
            DataInputStream in = new DataInputStream(new BufferedInputStream(client.getInputStream()));
            while (true) {
                ByteBuffer request = ByteBuffer.allocate(in.readInt());
                in.readFully(request.array());
                RequestHeader header = RequestHeader.parse(request);
                received.add(header.apiKey());

                if (expectsResponse(header, request)) {
                    respond(client, header);
                }
                if (header.apiKey() == ApiKeys.SASL_HANDSHAKE && header.apiVersion() == 0) {
                    exchangeSaslTokens(client, in, request);
                }
            }
        }
    }

    /** Reads raw SASL tokens, which have no headers, and responds like Kafka's SaslServerAuthenticator. */
    private static void exchangeSaslTokens(Socket client, DataInputStream in, ByteBuffer handshake) throws IOException {
        String mechanism = new SaslHandshakeRequestData(new ByteBufferAccessor(handshake), (short) 0).mechanism();
        int tokenCount = mechanism.equals("PLAIN") ? 1 : 2;

        for (int i = 0; i < tokenCount; i++) {
            in.readNBytes(in.readInt());
            WireClient.sendFrame(client, ByteBuffer.wrap(new byte[mechanism.equals("PLAIN") ? 0 : 40]));
        }
    }

    private static boolean expectsResponse(RequestHeader header, ByteBuffer request) {
        return header.apiKey() != ApiKeys.PRODUCE
                || new ProduceRequestData(new ByteBufferAccessor(request), header.apiVersion()).acks() != 0;
    }

    private void respond(Socket client, RequestHeader header) throws IOException {
        ApiMessage response = header.apiKey().messageType.newResponse();
        if (response instanceof ApiVersionsResponseData versions) {
            versions.apiKeys()
                    .add(new ApiVersionsResponseData.ApiVersion()
                            .setApiKey(ApiKeys.METADATA.id)
                            .setMaxVersion((short) (ApiKeys.METADATA.latestVersion() + 1)));
        }
        if (response instanceof MetadataResponseData metadata) {
            metadata.brokers()
                    .add(new MetadataResponseData.MetadataResponseBroker()
                            .setNodeId(NODE_ID)
                            .setHost("localhost")
                            .setPort(port()));
        }

        ResponseHeader responseHeader = header.toResponseHeader();
        if (sendsWrongCorrelationId) {
            responseHeader.data().setCorrelationId(-header.correlationId());
        }
        WireClient.sendFrame(
                client,
                RequestUtils.serialize(
                        responseHeader.data(), responseHeader.headerVersion(), response, header.apiVersion()));
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
