package scripts.crashtest.input.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.utils.internals.ByteUtils;
import scripts.lib.core.util.JsonText;

/**
 * Converts between JSON and the bytes of keys and values. With a registry, the bytes start with a frame: a zero byte,
 * the schema's ID, and for Protobuf the indexes of the message type. This class is thread-safe.
 */
public final class RecordCodec {
    /** Leaves every record as it is. */
    public static final RecordCodec NONE = new RecordCodec(Optional.empty(), Optional.empty());

    private static final byte ID_FRAME = 0;
    private static final byte GUID_FRAME = 1;
    private static final int FRAME_BYTES = 1 + Integer.BYTES;

    /** Binary data that only looks like a frame must not cause a request for each record. */
    private static final int MAX_LOOKUPS = 1_000;

    private static final Pattern CONTAINER_OR_LITERAL = Pattern.compile("(?s)\\s*[{\\[].*|true|false|null");

    private final Optional<RegistryClient> registry;
    private final Optional<SchemaFile> outputSchema;
    private final Map<String, Optional<Schema>> schemasByPlace = new ConcurrentHashMap<>();

    /** @param outputSchema decodes the output's values if there is no registry */
    public RecordCodec(Optional<RegistryClient> registry, Optional<SchemaFile> outputSchema) {
        this.registry = registry;
        this.outputSchema = outputSchema;
    }

    /**
     * Registers or finds the schema of a topic's values, and returns a function that encodes their JSON. That function
     * throws IllegalArgumentException if the JSON doesn't fit.
     */
    public UnaryOperator<byte[]> encoderFor(String topic, SchemaFile file) {
        byte[] frame = registry.map(client -> frameOf(client.idOf(topic + "-value", file.schema()), file))
                .orElse(new byte[0]);
        return json -> join(frame, file.encode(json));
    }

    private static byte[] join(byte[] frame, byte[] payload) {
        return ByteBuffer.allocate(frame.length + payload.length)
                .put(frame)
                .put(payload)
                .array();
    }

    private static byte[] frameOf(int id, SchemaFile file) {
        List<Integer> message = file.message();
        ByteBuffer frame = ByteBuffer.allocate(FRAME_BYTES * (message.size() + 2))
                .put(ID_FRAME)
                .putInt(id);
        if (file.schema().format() == SchemaFormat.PROTOBUF) {
            // An empty list stands for the first message type.
            List<Integer> written = message.equals(List.of(0)) ? List.of() : message;
            ByteUtils.writeVarint(written.size(), frame);
            written.forEach(index -> ByteUtils.writeVarint(index, frame));
        }
        return Arrays.copyOf(frame.array(), frame.position());
    }

    /** Returns the JSON of a key, or the same bytes if they have no known schema. */
    public byte[] decodeKey(byte[] key, Headers headers) {
        return decode(key, headers.lastHeader("__key_schema_id"), Optional.empty());
    }

    public byte[] decodeValue(byte[] value, Headers headers) {
        return decode(value, headers.lastHeader("__value_schema_id"), outputSchema);
    }

    /** @param frameHeader contains the frame instead of the bytes themselves, or is null */
    private byte[] decode(byte[] bytes, Header frameHeader, Optional<SchemaFile> unframed) {
        if (bytes == null) {
            return null;
        }

        byte[] undecoded = bytes;
        try {
            if (registry.isEmpty()) {
                return unframed.filter(file -> file.schema().format() != SchemaFormat.JSON)
                        .map(file -> toText(file.schema(), bytes, file.message()))
                        .orElse(bytes);
            }

            boolean isInHeader = frameHeader != null && frameHeader.value() != null;
            ByteBuffer frame = ByteBuffer.wrap(isInHeader ? frameHeader.value() : bytes);
            Optional<Schema> schema = readSchema(frame);
            if (schema.isEmpty()) {
                return bytes;
            }

            // The same payload can mean something else with another schema.
            undecoded = isInHeader ? join(frameHeader.value(), bytes) : bytes;
            List<Integer> message = schema.get().format() == SchemaFormat.PROTOBUF ? readIndexes(frame) : List.of();
            byte[] payload = isInHeader ? bytes : Arrays.copyOfRange(bytes, frame.position(), bytes.length);
            return toText(schema.get(), payload, message);
        } catch (IllegalArgumentException | BufferUnderflowException undecodable) {
            return undecoded;
        }
    }

    private Optional<Schema> readSchema(ByteBuffer frame) {
        byte kind = frame.get();
        if (kind != ID_FRAME && kind != GUID_FRAME) {
            return Optional.empty();
        }

        String place =
                kind == ID_FRAME ? "ids/" + frame.getInt() : "guids/" + new UUID(frame.getLong(), frame.getLong());
        if (place.equals("ids/0") || (schemasByPlace.size() >= MAX_LOOKUPS && !schemasByPlace.containsKey(place))) {
            return Optional.empty();
        }
        return schemasByPlace.computeIfAbsent(place, registry.orElseThrow()::find);
    }

    private static List<Integer> readIndexes(ByteBuffer frame) {
        List<Integer> indexes = new ArrayList<>();
        for (int count = ByteUtils.readVarint(frame); count > 0; count--) {
            indexes.add(ByteUtils.readVarint(frame));
        }
        return indexes.isEmpty() ? List.of(0) : indexes;
    }

    /**
     * A plain string loses its quotes, so that it equals the same key without a schema. It keeps them if it could be
     * mistaken for another value of its schema.
     */
    private static byte[] toText(Schema schema, byte[] payload, List<Integer> message) {
        String json = schema.codec().decode(payload, message);
        if (!json.startsWith("\"") || !json.endsWith("\"")) {
            return json.getBytes(UTF_8);
        }

        String content = json.substring(1, json.length() - 1);
        boolean needsQuotes = CONTAINER_OR_LITERAL.matcher(content).matches()
                || (schema.format() == SchemaFormat.JSON && JsonText.isValid(content));
        return (needsQuotes ? json : content).getBytes(UTF_8);
    }
}
