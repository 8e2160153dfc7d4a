package scripts.crashtest.input.schema;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** @param references the schemas that this one imports, by their names */
public record Schema(SchemaFormat format, String text, Map<String, Schema> references) {
    private static final Map<Schema, SchemaCodec> CODECS = new HashMap<>();

    /** Throws IllegalArgumentException if the schema is invalid, and {@link Cli.Exit} if a library is unavailable. */
    SchemaCodec codec() {
        synchronized (CODECS) {
            if (!CODECS.containsKey(this)) {
                Map<String, SchemaCodec> imported = new LinkedHashMap<>();
                references.forEach((name, schema) -> imported.put(name, schema.codec()));
                CODECS.put(this, CodecLibraries.parserFor(format).parse(text, imported));
            }
            return CODECS.get(this);
        }
    }
}
