//DEPS org.yaml:snakeyaml:2.7

package scripts.crashtest.app.config;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/** Lists the settings in a configuration file by their dotted names. */
public final class SettingsFile {
    /** Matches the names of the files that this class can read. */
    public static final Pattern NAME =
            Pattern.compile(".*\\.(properties|ya?ml|json|toml|ini|conf|cfg)|(.*[./\\\\])?env\\.\\w+|.*\\.env");

    /** Aliases can make a YAML document endless. */
    private static final int MAX_NODES = 100_000;

    private static final int MAX_NAME_LENGTH = 500;

    private static final Pattern SECTION = Pattern.compile("\\s*\\[+([\\w. -]+)]+\\s*");
    private static final Pattern ASSIGNMENT = Pattern.compile("(?:export +)?([\\w.-]+)\\s*[=:]\\s*(.*)");
    private static final Pattern QUOTED = Pattern.compile("([\"'])(.*?)\\1.*");

    /** Spring limits a document to the profiles in one of these settings. */
    private static final List<String> ACTIVATION = List.of("spring.config.activate.on-profile", "spring.profiles");

    private final String place;
    private final List<Setting> settings = new ArrayList<>();
    private final Map<String, String> document = new LinkedHashMap<>();
    private int nodes;

    private SettingsFile(String place) {
        this.place = place;
    }

    /**
     * Returns nothing for any other kind of file. The message of the exception continues a sentence about the file, and
     * doesn't quote its text, which may be secret.
     */
    public static List<Setting> read(String fileName, String place, String text) throws IOException {
        SettingsFile file = new SettingsFile(place);
        if (fileName.endsWith(".properties")) {
            file.readProperties(text);
        } else if (fileName.matches(".*\\.ya?ml")) {
            // Maven replaces @name@ during the build. Until then, the file isn't valid YAML.
            file.readYaml(text.replaceAll("(?<!\\w)@[\\w.-]+@", "value"));
        } else if (fileName.endsWith(".json")) {
            // JSON is YAML too, except for its tabs and its escaped slashes.
            file.readYaml(text.replace('\t', ' ').replace("\\/", "/"));
        } else if (NAME.matcher(fileName).matches()) {
            file.readAssignments(text);
        }
        return file.settings;
    }

    private void readProperties(String text) throws IOException {
        for (String part : text.split("(?m)^[#!]---$", -1)) {
            Properties properties = new Properties();
            try {
                properties.load(new StringReader(part));
            } catch (IllegalArgumentException e) {
                throw new IOException("has an invalid escape sequence", e);
            }
            properties.stringPropertyNames().forEach(name -> add(name, properties.getProperty(name)));
            endDocument();
        }
    }

    private void readYaml(String text) throws IOException {
        try {
            // The nodes have each value as it was written, and may have any tag.
            LoaderOptions options = new LoaderOptions();
            options.setMergeOnCompose(true);
            for (Node root : new Yaml(options).composeAll(new StringReader(text))) {
                // A file with a list at its top has data instead of settings.
                if (root instanceof MappingNode) {
                    flatten("", root);
                }
                endDocument();
            }
        } catch (YAMLException e) {
            throw new IOException("isn't valid YAML", e);
        }
    }

    private void readAssignments(String text) {
        String section = "";
        for (String line : text.lines().map(String::strip).toList()) {
            Matcher heading = SECTION.matcher(line);
            Matcher assignment = ASSIGNMENT.matcher(line);
            if (heading.matches()) {
                section = heading.group(1) + ".";
            } else if (assignment.matches()) {
                Matcher quoted = QUOTED.matcher(assignment.group(2));
                add(
                        section + assignment.group(1),
                        quoted.matches() ? quoted.group(2) : assignment.group(2).replaceFirst("\\s#.*", ""));
            } else if (line.contains("LoginModule")) {
                add("jaas", line);
            }
        }
        endDocument();
    }

    private void flatten(String name, Node node) throws IOException {
        if (++nodes > MAX_NODES || name.length() > MAX_NAME_LENGTH) {
            throw new IOException("is too large");
        }

        switch (node) {
            case MappingNode children -> {
                for (NodeTuple child : children.getValue()) {
                    String key = child.getKeyNode() instanceof ScalarNode scalar ? scalar.getValue() : "#";
                    flatten((name.isEmpty() ? "" : name + ".") + key, child.getValueNode());
                }
            }
            case SequenceNode list -> {
                add(name, "");
                List<Node> items = list.getValue();
                for (int i = 0; i < items.size(); i++) {
                    flatten(items.get(i) instanceof ScalarNode ? name : name + "#" + i, items.get(i));
                }
            }
            default -> add(name, ((ScalarNode) node).getValue());
        }
    }

    /** Spring accepts "properties[state.dir]" for "properties.state.dir", and "servers[0]" for an item of a list. */
    private void add(String name, String value) {
        document.merge(
                name.replaceFirst("\\[\\d+]$", "").replaceAll("\\.?\\[([^]]+)]", ".$1"),
                value.strip(),
                (earlier, later) -> earlier.isEmpty() ? later : earlier + "," + later);
    }

    private void endDocument() {
        Optional<String> profiles =
                ACTIVATION.stream().map(document::get).filter(Objects::nonNull).findFirst();
        document.forEach((name, value) -> settings.add(new Setting(name, value, profiles, place)));
        document.clear();
    }
}
