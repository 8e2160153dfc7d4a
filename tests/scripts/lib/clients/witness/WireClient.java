package scripts.lib.clients.witness;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/** A minimal client that can pipeline requests, and reads the responses one at a time. */
public final class WireClient implements AutoCloseable {
    private static final int NO_RESPONSE_TIMEOUT_MS = 300;

    final Socket socket;
    private final String clientId;
    private int lastCorrelationId;

    WireClient(String clientId, int port) throws IOException {
        this.clientId = clientId;
        this.socket = new Socket("localhost", port);
    }

    static void sendFrame(Socket target, ByteBuffer message) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(Frames.SIZE_PREFIX_BYTES + message.remaining());
        target.getOutputStream()
                .write(frame.putInt(message.remaining()).put(message).array());
    }

    static ProduceRequestData produceRequest(int acks, SimpleRecord... records) {
        PartitionProduceData partition =
                new PartitionProduceData().setRecords(MemoryRecords.withRecords(Compression.NONE, records));
        TopicProduceData topic =
                new TopicProduceData().setTopicId(Uuid.ONE_UUID).setPartitionData(List.of(partition));

        ProduceRequestData data = new ProduceRequestData().setAcks((short) acks);
        data.topicData().add(topic);
        return data;
    }

    void sendRequest(ApiKeys api) throws IOException {
        ApiMessage request = api.messageType.newRequest();
        if (request instanceof ProduceRequestData produce) {
            produce.setAcks((short) -1);
        }
        sendRequest(api, request);
    }

    public void sendRequest(ApiKeys api, ApiMessage request) throws IOException {
        sendRequest(api, api.latestVersion(), request);
    }

    public void sendRequest(ApiKeys api, short version, ApiMessage request) throws IOException {
        RequestHeader header = new RequestHeader(api, version, clientId, ++lastCorrelationId);
        sendFrame(socket, RequestUtils.serialize(header.data(), header.headerVersion(), request, version));
    }

    public ByteBuffer readResponse() throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return ByteBuffer.wrap(in.readNBytes(in.readInt()));
    }

    /** Reads the response to the latest request into {@code response}. No other request may be outstanding. */
    public <T extends ApiMessage> T readResponse(ApiKeys api, short version, T response) throws IOException {
        ByteBuffer message = readResponse();
        if (message.getInt() != lastCorrelationId) {
            throw new IOException("the response belongs to another request");
        }
        if (api.responseHeaderVersion(version) >= 1) {
            message.get(); // Skip the empty tagged fields.
        }

        response.read(new ByteBufferAccessor(message), version);
        if (message.hasRemaining()) {
            throw new IOException("the response has a different version");
        }
        return response;
    }

    /**
     * Reads a Heartbeat response, and returns its correlation ID and error, as in "1 NONE". Returns null if the
     * connection is closed.
     */
    String readHeartbeat() throws IOException {
        try {
            ByteBuffer response = readResponse();
            int correlationId = response.getInt();
            response.get(); // Skip the empty tagged fields.
            short version = ApiKeys.HEARTBEAT.latestVersion();
            return correlationId + " "
                    + Errors.forCode(new HeartbeatResponseData(new ByteBufferAccessor(response), version).errorCode());
        } catch (EOFException | SocketException closed) {
            return null;
        }
    }

    /** Returns true if no data arrives within a short timeout. */
    boolean receivesNothing() throws IOException {
        socket.setSoTimeout(NO_RESPONSE_TIMEOUT_MS);
        try {
            socket.getInputStream().read();
            return false;
        } catch (SocketTimeoutException timeout) {
            return true;
        } finally {
            socket.setSoTimeout(0);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
