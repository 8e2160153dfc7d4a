package scripts.lib.clients.witness;

import java.io.*;
import java.net.*;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.*;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.requests.*;

/** A broker of a later Kafka that answers every request at once, without an error, and remembers which it got. */
public final class WireBroker implements AutoCloseable {
    public static final int NODE = 7;

    final BlockingQueue<ApiKeys> received = new LinkedBlockingQueue<>();
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getByName("localhost"));

    WireBroker() throws IOException {
        start(() -> {
            while (true) {
                Socket client = server.accept();
                start(() -> serve(client));
            }
        });
    }

    public int port() {
        return server.getLocalPort();
    }

    /** Loads what it needs to answer: scripts give up on a broker that takes longer than 1.5 s. */
    void prepare() throws IOException {
        try (WireClient client = new WireClient("first", port())) {
            for (ApiKeys api : List.of(ApiKeys.API_VERSIONS, ApiKeys.METADATA)) {
                client.ask(api);
                client.answer();
            }
        }
        received.clear();
    }

    private interface Task {
        void run() throws IOException;
    }

    private static void start(Task task) {
        Thread thread = new Thread(() -> {
            try {
                task.run();
            } catch (IOException closed) {
                // The test is over, or the witness has closed the connection.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    private void serve(Socket client) throws IOException {
        try (client) {
            DataInputStream in = new DataInputStream(new BufferedInputStream(client.getInputStream()));
            while (true) {
                ByteBuffer request = ByteBuffer.wrap(in.readNBytes(in.readInt()));
                RequestHeader header = RequestHeader.parse(request);
                received.add(header.apiKey());
                if (isAnswered(header, request)) {
                    answer(client, header);
                }
                if (header.apiKey() == ApiKeys.SASL_HANDSHAKE && header.apiVersion() == 0) {
                    login(client, in, request);
                }
            }
        }
    }

    /** Takes the tokens of an old client, which have no headers, and answers as a SaslServerAuthenticator does. */
    private static void login(Socket client, DataInputStream in, ByteBuffer handshake) throws IOException {
        String mechanism = new SaslHandshakeRequestData(new ByteBufferAccessor(handshake), (short) 0).mechanism();
        int tokens = mechanism.equals("PLAIN") ? 1 : 2;
        for (int n = 1; n <= tokens; n++) {
            in.readNBytes(in.readInt());
            WireClient.send(client, ByteBuffer.wrap(new byte[mechanism.equals("PLAIN") ? 0 : 40]));
        }
    }

    private static boolean isAnswered(RequestHeader header, ByteBuffer request) {
        return header.apiKey() != ApiKeys.PRODUCE
                || new ProduceRequestData(new ByteBufferAccessor(request), header.apiVersion()).acks() != 0;
    }

    private void answer(Socket client, RequestHeader header) throws IOException {
        ApiMessage answer = header.apiKey().messageType.newResponse();
        if (answer instanceof ApiVersionsResponseData versions) {
            versions.apiKeys()
                    .add(new ApiVersionsResponseData.ApiVersion()
                            .setApiKey(ApiKeys.METADATA.id)
                            .setMaxVersion((short) (ApiKeys.METADATA.latestVersion() + 1)));
        }
        if (answer instanceof MetadataResponseData metadata) {
            metadata.brokers()
                    .add(new MetadataResponseData.MetadataResponseBroker()
                            .setNodeId(NODE)
                            .setHost("localhost")
                            .setPort(port()));
        }
        ResponseHeader id = header.toResponseHeader();
        WireClient.send(client, RequestUtils.serialize(id.data(), id.headerVersion(), answer, header.apiVersion()));
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
