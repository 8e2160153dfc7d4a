package scripts.lib.clients.witness;

import java.io.*;
import java.net.*;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.message.ProduceRequestData.*;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.record.internal.*;
import org.apache.kafka.common.requests.*;

/** A client that sends requests without waiting for answers, and reads these one by one. */
public final class WireClient implements AutoCloseable {
    final Socket socket;
    private final String id;
    private int last;

    WireClient(String id, int port) throws IOException {
        this.id = id;
        this.socket = new Socket("localhost", port);
    }

    static void send(Socket to, ByteBuffer message) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(4 + message.remaining());
        to.getOutputStream()
                .write(frame.putInt(message.remaining()).put(message).array());
    }

    static ProduceRequestData produce(int acks, SimpleRecord... records) {
        PartitionProduceData partition =
                new PartitionProduceData().setRecords(MemoryRecords.withRecords(Compression.NONE, records));
        TopicProduceData topic =
                new TopicProduceData().setTopicId(Uuid.ONE_UUID).setPartitionData(List.of(partition));
        ProduceRequestData data = new ProduceRequestData().setAcks((short) acks);
        data.topicData().add(topic);
        return data;
    }

    void ask(ApiKeys api) throws IOException {
        ApiMessage request = api.messageType.newRequest();
        if (request instanceof ProduceRequestData produce) {
            produce.setAcks((short) -1);
        }
        ask(api, request);
    }

    public void ask(ApiKeys api, ApiMessage request) throws IOException {
        ask(api, api.latestVersion(), request);
    }

    public void ask(ApiKeys api, short version, ApiMessage request) throws IOException {
        RequestHeader header = new RequestHeader(api, version, id, ++last);
        send(socket, RequestUtils.serialize(header.data(), header.headerVersion(), request, version));
    }

    public ByteBuffer answer() throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return ByteBuffer.wrap(in.readNBytes(in.readInt()));
    }

    /** Returns what the last request is answered, if no other waits for an answer. */
    public <T extends ApiMessage> T answer(ApiKeys api, short version, T answer) throws IOException {
        ByteBuffer message = answer();
        if (message.getInt() != last) {
            throw new IOException("an answer to another request");
        }
        if (api.responseHeaderVersion(version) >= 1) {
            message.get(); // no tags
        }
        answer.read(new ByteBufferAccessor(message), version);
        if (message.hasRemaining()) {
            throw new IOException("an answer of another version");
        }
        return answer;
    }

    /** Returns the number of the request that is answered next, with the error; null: the connection has ended. */
    String heartbeat() throws IOException {
        try {
            ByteBuffer answer = answer();
            int number = answer.getInt();
            answer.get(); // no tags
            short version = ApiKeys.HEARTBEAT.latestVersion();
            return number + " "
                    + Errors.forCode(new HeartbeatResponseData(new ByteBufferAccessor(answer), version).errorCode());
        } catch (EOFException | SocketException end) {
            return null;
        }
    }

    /** Returns whether no answer comes for a moment. */
    boolean hearsNothing() throws IOException {
        socket.setSoTimeout(300);
        try {
            socket.getInputStream().read();
            return false;
        } catch (SocketTimeoutException silence) {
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
