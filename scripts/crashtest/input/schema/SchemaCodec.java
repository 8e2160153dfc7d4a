package scripts.crashtest.input.schema;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Converts between JSON and the binary form of one schema. Those for Avro and Protobuf are in scripts/crashtest/codecs.
 * Every method throws IllegalArgumentException, with a message for the user, if its input is invalid.
 *
 * <p>A Protobuf file has several message types. A list of indexes selects one, and the other formats ignore that list.
 */
public interface SchemaCodec {
    /** The field of decoded JSON that names a type. Without it, two types with the same fields would look the same. */
    String TYPE_FIELD = "@type";

    /** Creates the codecs of one format. */
    interface Parser {
        /** @param references the schemas that this one imports, by their names */
        SchemaCodec parse(String text, Map<String, SchemaCodec> references);
    }

    /** Returns the indexes of a message type, or of the first one. */
    default List<Integer> findMessage(Optional<String> name) {
        return List.of();
    }

    byte[] encode(String json, List<Integer> message);

    /**
     * Returns the same JSON for equal values, and different JSON for different values. If the JSON can't show a part of
     * the payload, this method must throw.
     */
    String decode(byte[] payload, List<Integer> message);

    /** Returns a text that is the same for two spellings of a schema. */
    String identity();

    /** Returns the form that a client gets if it asks the registry for "format=serialized". */
    default String serialized() {
        return identity();
    }
}
