package scripts.lib.experiments.drill;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigException;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.ClientFile;
import scripts.lib.core.cli.ClientHints;
import scripts.lib.core.cli.ConnectionOptions;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.util.TextDecoder;
import scripts.lib.experiments.drill.ShippedFile.Kind;

/** Sorts the lines of a shipped file by the {@link SettingRules}, and refuses the file with all of its problems. */
public final class ShippedFileReader {
    private static final String SERVICE_ADVICE =
            "To test the service itself, run './jbang crash-test --scenario failover"
                    + " --max-stall 10s --input TOPIC --output TOPIC -- COMMAND'.";

    /** In a damaged file, a line of a password or a key can take the place of a name. */
    private static final Pattern PRINTABLE_NAME = Pattern.compile("[a-z][a-z\\d_-]*(\\.[a-z\\d_-]+)+");

    private static final String ROLES_OR_VOTERS = "((broker|controller)[\\s,]*)+|\\d+@.*";

    private static final String OF_LISTENER_OR_PROVIDER =
            "listener\\.name\\..*\\.(ssl|sasl)\\..*|config\\.providers\\..*";

    private static final String INVISIBLE = "[\\p{Z}\\p{Cf}]";

    /** Kafka's own assignors for the consumer protocol have short names too. */
    private static final String KAFKAS_CLASSES = "((org\\.apache\\.kafka\\.(clients\\.consumer|common\\.replica"
            + "|coordinator\\.group\\.assignor)\\.\\w+|uniform|range)[\\s,]*)+";

    private final Kind kind;
    private final Properties file;
    private final Map<String, ConfigKey> keys;
    private final SortedMap<String, String> applied = new TreeMap<>();
    private final Map<String, String> topology = new HashMap<>();
    private final List<String> setAside = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private boolean needsService;

    private ShippedFileReader(Kind kind, Properties file) {
        this.kind = kind;
        this.file = file;
        keys = kind.keys();
        for (String name : new TreeSet<>(file.stringPropertyNames())) {
            if (keys.containsKey(name)) {
                sort(keys.get(name), file.getProperty(name).strip());
            } else {
                setAside.add(name);
            }
        }
    }

    /** Returns the settings that tune this kind of program, without those that repeat Kafka's defaults. */
    public static Map<String, String> tuningIn(Kind kind, Properties properties) {
        ShippedFileReader reader = new ShippedFileReader(kind, properties);
        reader.applied.entrySet().removeIf(setting -> {
            ConfigKey key = reader.keys.get(setting.getKey());
            return Objects.equals(key.defaultValue, ConfigDef.parseType(key.name, setting.getValue(), key.type));
        });
        return reader.applied;
    }

    private void sort(ConfigKey key, String value) {
        SettingRules.Rule rule = SettingRules.of(key);
        if (value.isEmpty() && rule.treatment() != SettingRules.Treatment.APPLIED) {
            setAside.add(key.name);
            return;
        }

        switch (rule.treatment()) {
            case APPLIED -> apply(key, value);
            case REPLACED -> applied.put(key.name, rule.detail());
            case TOPOLOGY -> {
                topology.put(key.name, value);
                if (!value.matches(ROLES_OR_VOTERS)) {
                    problems.add(
                            "The lab can't tell from " + key.name + " which nodes to start. Write its real value.");
                }
            }
            case SET_ASIDE -> setAside.add(key.name);
            case APPLIED_IF_KAFKAS, REFUSED -> {
                if (rule.treatment() != SettingRules.Treatment.REFUSED && value.matches(KAFKAS_CLASSES)) {
                    apply(key, value);
                } else {
                    problems.add("The lab can't apply " + key.name + ". " + rule.detail());
                    needsService = kind != Kind.BROKER;
                }
            }
        }
    }

    private void apply(ConfigKey key, String value) {
        try {
            Object parsed = ConfigDef.parseType(key.name, value, key.type);
            Optional.ofNullable(key.validator).ifPresent(validator -> validator.ensureValid(key.name, parsed));
            applied.put(key.name, value);
        } catch (ConfigException e) {
            problems.add(e.getMessage().replaceFirst("\\.?$", "."));
        }
    }

    /** Placeholders stay unresolved, because a config provider would read production's secrets. */
    static ShippedFile read(Kind kind, Path path) {
        try {
            byte[] bytes = TextDecoder.readSmallFile(path);
            Properties file = TextDecoder.parseProperties(bytes);
            Optional<String> foreign = kind == Kind.BROKER ? Optional.empty() : ForeignSettings.find(file);
            foreign.or(() -> ClientFile.findOtherFormat(bytes, file)).ifPresent(problem -> {
                String advice =
                        kind == Kind.BROKER ? " This option takes a node's server.properties." : " " + SERVICE_ADVICE;
                throw new Cli.Exit(Cli.USAGE, "Cannot use " + path + ": " + problem + "." + advice);
            });

            String text = TextDecoder.decodeUnicode(bytes).orElse(new String(bytes, ISO_8859_1));
            return new ShippedFileReader(kind, file).finish(path, text.lines().toList());
        } catch (IOException e) {
            throw new Cli.Exit(Cli.USAGE, "Cannot read " + path + ": " + TextFile.describeError(e) + ".");
        }
    }

    private ShippedFile finish(Path path, List<String> lines) throws IOException {
        for (String name : setAside) {
            if (!keys.containsKey(name)) {
                findMistake(name).ifPresent(problems::add);
            }
        }
        if (problems.isEmpty() && !file.isEmpty() && Collections.disjoint(file.keySet(), keys.keySet())) {
            problems.add("It has no setting of a Kafka " + kind.name().toLowerCase(Locale.ROOT)
                    + ". Use Kafka's own names, without a prefix.");
        }
        if (needsService) {
            problems.add(SERVICE_ADVICE);
        }
        Cli.require(problems.isEmpty(), "Cannot use " + path + ". " + String.join(" ", problems));

        List<String> names = new ArrayList<>();
        List<Integer> otherLines = new ArrayList<>();
        List<String> unknown = new ArrayList<>();
        for (String name : setAside) {
            // A listener's own credentials have a prefix, which Kafka's list of settings doesn't show.
            boolean isKnown = keys.containsKey(name) || name.matches(OF_LISTENER_OR_PROVIDER);
            if (keys.containsKey(name) || PRINTABLE_NAME.matcher(name).matches()) {
                (isKnown ? names : unknown).add(name);
            } else {
                otherLines.add(lineOf(name, lines));
            }
        }
        otherLines.sort(null);
        return new ShippedFile(Optional.of(path), applied, topology, names, unknown, otherLines);
    }

    /** A real broker ignores a name that it doesn't know, so only a client's file is checked for its spelling. */
    private Optional<String> findMistake(String name) {
        String visible = name.replaceAll(INVISIBLE, "");
        if (keys.containsKey(visible)) {
            return Optional.of("The name " + visible + " has an invisible character, such as a no-break space, so Kafka"
                    + " would ignore it. Type that line again.");
        }
        if (kind != Kind.BROKER) {
            return name.matches(ConnectionOptions.CONNECTION_PROPERTIES) ? Optional.empty() : findMisspelling(name);
        }

        boolean needsZooKeeper =
                name.matches("zookeeper\\.(connect|session\\.timeout\\.ms)") && !topology.containsKey("process.roles");
        return Optional.of("With " + name + ", ZooKeeper detects a failure, but the lab runs only KRaft. To test the"
                        + " other settings on KRaft, remove that line.")
                .filter(_ -> needsZooKeeper);
    }

    /** With a misspelled timeout, the run would test Kafka's default instead. */
    private Optional<String> findMisspelling(String name) {
        Properties withOneUnknown = (Properties) file.clone();
        withOneUnknown
                .keySet()
                .removeIf(other ->
                        !other.equals(name) && !keys.containsKey(other) && !other.equals(ClientFile.UNCHECKED));
        try {
            ClientHints.checkSpelling(withOneUnknown, _ -> {});
            return Optional.empty();
        } catch (Cli.Exit e) {
            return Optional.of(e.getMessage());
        }
    }

    private static int lineOf(String name, List<String> lines) throws IOException {
        for (int index = 0; index < lines.size(); index++) {
            Properties line = new Properties();
            line.load(new StringReader(lines.get(index)));
            if (line.containsKey(name)) {
                return index + 1;
            }
        }
        return lines.size();
    }

    /** Reads the file if there is one. It adds a refusal to the problems, so that all files are reported together. */
    public static ShippedFile readIfGiven(Kind kind, Path path, List<String> problems) {
        try {
            return path == null ? ShippedFile.NONE : read(kind, path);
        } catch (Cli.Exit e) {
            problems.add(e.getMessage());
            return ShippedFile.NONE;
        }
    }
}
