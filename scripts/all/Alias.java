package scripts.all;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A command in {@code jbang-catalog.json}.
 *
 * @param group the heading under which the command is listed
 * @param arguments the arguments that precede the user's
 */
record Alias(
        String name,
        String group,
        String description,
        String mainClass,
        List<String> arguments,
        List<String> jvmOptions) {
    /** Returns the commands in the order of the catalog, without those for developing kraft-lab. */
    static List<Alias> readAll() throws IOException {
        Map<?, ?> fieldsByName;
        try (InputStream catalog = Alias.class.getResourceAsStream("/jbang-catalog.json")) {
            fieldsByName = (Map<?, ?>) JSON.std.mapFrom(catalog).get("aliases");
        }

        List<Alias> aliases = new ArrayList<>();
        for (Map.Entry<?, ?> entry : fieldsByName.entrySet()) {
            Map<?, ?> fields = (Map<?, ?>) entry.getValue();
            String script = (String) fields.get("script-ref");
            if (script.startsWith("scripts/")) {
                aliases.add(new Alias(
                        (String) entry.getKey(),
                        (String) fields.get("group"),
                        (String) fields.get("description"),
                        script.replace(".java", "").replace('/', '.'),
                        strings(fields.get("arguments")),
                        strings(fields.get("runtime-options"))));
            }
        }
        return aliases;
    }

    private static List<String> strings(Object field) {
        return field instanceof List<?> list
                ? list.stream().map(String.class::cast).toList()
                : List.of();
    }
}
