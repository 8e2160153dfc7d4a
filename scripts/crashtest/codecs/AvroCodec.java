package scripts.crashtest.codecs;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import scripts.crashtest.input.schema.SchemaCodec;
import scripts.lib.core.util.JsonText;

/** Converts between Avro and plain JSON. CodecLibraries compiles this file when it is needed. */
public final class AvroCodec implements SchemaCodec {
    public static final Parser PARSER = AvroCodec::new;

    private static final ObjectMapper JSON = new ObjectMapper()
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS, DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private final Schema root;
    private final Map<String, Schema> namedTypes = new LinkedHashMap<>();

    private AvroCodec(String text, Map<String, SchemaCodec> references) {
        references.values().forEach(imported -> namedTypes.putAll(((AvroCodec) imported).namedTypes));
        try {
            // Confluent's serializers accept invalid names and defaults, which don't affect the binary form.
            Schema.Parser parser = new Schema.Parser(NameValidator.NO_VALIDATION)
                    .setValidateDefaults(false)
                    .addTypes(namedTypes.values());
            root = parser.parse(text);
            namedTypes.putAll(parser.getTypes());
        } catch (RuntimeException e) {
            // The parser also throws NullPointerException, for an undefined name.
            throw new IllegalArgumentException(
                    e.getCause() instanceof JsonProcessingException syntax ? describe(syntax) : e.getMessage(), e);
        }
    }

    private static String describe(JsonProcessingException problem) {
        String place = problem.getLocation() == null
                ? ""
                : " in line " + problem.getLocation().getLineNr();
        return "It isn't valid JSON" + place + ". " + JsonText.explain(problem);
    }

    @Override
    public String identity() {
        return root.toString();
    }

    @Override
    public byte[] encode(String json, List<Integer> message) {
        try {
            return AvroWriter.write(root, JSON.readTree(json));
        } catch (IOException | AvroRuntimeException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    @Override
    public String decode(byte[] payload, List<Integer> message) {
        try {
            return JSON.writeValueAsString(AvroReader.read(root, payload));
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException("The record doesn't fit its schema.", e);
        }
    }
}
