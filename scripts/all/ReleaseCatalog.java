package scripts.all;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes the catalog of a release next to the release JAR. Its commands run that JAR, so JBang downloads two files
 * instead of several hundred sources. {@code mvn package} runs this class with the path of the JAR.
 */
public final class ReleaseCatalog {
    /** Kafka's compression libraries load native code, about which the JVM would warn. */
    private static final String NATIVE_ACCESS = "--enable-native-access=ALL-UNNAMED";

    /** Coursier calls sun.misc.Unsafe, about which the JVM would warn too. */
    private static final String UNSAFE_ACCESS = "--sun-misc-unsafe-memory-access=allow";

    private ReleaseCatalog() {}

    public static void main(String... args) throws IOException {
        Path jar = Path.of(args[0]);

        Map<String, Object> aliases = new LinkedHashMap<>();
        for (Alias alias : Alias.readAll()) {
            aliases.put(alias.name(), fields(alias, jar.getFileName().toString()));
        }

        JSON.std
                .with(JSON.Feature.PRETTY_PRINT_OUTPUT)
                .write(
                        Map.of("aliases", aliases),
                        jar.resolveSibling("jbang-catalog.json").toFile());
    }

    /** JBang resolves the JAR's name against the catalog's URL, so the catalog works wherever both files are served. */
    private static Map<String, Object> fields(Alias alias, String jarName) {
        List<String> jvmOptions = new ArrayList<>(alias.jvmOptions());
        jvmOptions.addAll(List.of(NATIVE_ACCESS, UNSAFE_ACCESS));

        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("script-ref", jarName);
        fields.put("description", alias.description());
        fields.put("java", "25+");
        fields.put("main", alias.mainClass());
        fields.put("arguments", alias.arguments());
        fields.put("runtime-options", jvmOptions);
        return fields;
    }
}
