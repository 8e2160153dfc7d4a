//DEPS org.yaml:snakeyaml:2.7

package scripts.crashtest.app.live;

import java.io.IOException;
import java.io.StringReader;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;

/** Lists the settings in a properties file or a YAML file by their dotted names. */
final class SettingNames {
    /** Aliases can make a YAML document endless. */
    private static final int MAX_NODES = 100_000;

    private static final int MAX_NAME_LENGTH = 500;

    private final Set<String> names = new TreeSet<>();
    private int nodes;

    private SettingNames() {}

    /**
     * Returns nothing for any other kind of file. The message of the exception continues a sentence about the file, and
     * doesn't quote its text, which may be secret.
     */
    static Set<String> in(String fileName, String text) throws IOException {
        SettingNames found = new SettingNames();
        if (fileName.endsWith(".properties")) {
            found.readProperties(text);
        } else if (fileName.matches(".*\\.ya?ml")) {
            found.readYaml(text);
        }
        return found.names;
    }

    private void readProperties(String text) throws IOException {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(text));
        } catch (IllegalArgumentException e) {
            throw new IOException("has an invalid escape sequence", e);
        }
        properties.stringPropertyNames().forEach(this::add);
    }

    private void readYaml(String text) throws IOException {
        // Maven replaces @name@ during the build. Until then, the file isn't valid YAML.
        String filtered = text.replaceAll("@[\\w.-]+@", "value");
        try {
            for (Object document : new Yaml(new SafeConstructor(new LoaderOptions())).loadAll(filtered)) {
                flatten("", document);
            }
        } catch (YAMLException | IllegalArgumentException | ClassCastException e) {
            throw new IOException("isn't valid YAML", e);
        }
    }

    private void flatten(String name, Object value) throws IOException {
        if (++nodes > MAX_NODES || name.length() > MAX_NAME_LENGTH) {
            throw new IOException("is too large");
        }

        if (value instanceof Map<?, ?> children) {
            for (var child : children.entrySet()) {
                flatten((name.isEmpty() ? "" : name + ".") + child.getKey(), child.getValue());
            }
        } else {
            add(name);
        }
    }

    /** Spring accepts "properties[state.dir]" for "properties.state.dir", and "servers[0]" for an item of a list. */
    private void add(String name) {
        names.add(name.replaceFirst("\\[\\d+]$", "").replaceAll("\\.?\\[([^]]+)]", ".$1"));
    }
}
