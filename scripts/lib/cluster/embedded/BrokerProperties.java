package scripts.lib.cluster.embedded;

import java.io.IOException;
import java.io.StringReader;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.OwnFiles;

/**
 * The broker settings that the user has chosen. The data directory keeps the settings while any node runs, so that a
 * node that starts later gets the same ones.
 */
public final class BrokerProperties {
    /** A name with this prefix applies only to the nodes that have the role. */
    public static final String BROKER = "broker:";

    public static final String CONTROLLER = "controller:";

    private static final String FILE_NAME = "broker-overrides.properties";

    /** kraft-lab finds and deletes the nodes through these settings. */
    private static final Pattern RESERVED =
            Pattern.compile("(node|broker)\\.id|process\\.roles|(metadata\\.)?log\\.dirs?"
                    + "|(advertised\\.)?listeners|controller\\.(listener\\.names|quorum\\.(voters|bootstrap\\.servers))"
                    + "|inter\\.broker\\.listener\\.name|listener\\.security\\.protocol\\.map");

    public Map<String, String> values = new LinkedHashMap<>();

    /** Throws {@link Cli.Exit} if a setting can't be changed. */
    public void validate() {
        for (String name : values.keySet()) {
            String key = name.replaceFirst("^(" + BROKER + "|" + CONTROLLER + ")", "");
            Cli.require(
                    key.matches("[\\w.-]+"),
                    "'" + key + "' isn't the name of a broker setting. Use --broker-property KEY=VALUE.");
            if (RESERVED.matcher(key).matches()) {
                throw new Cli.Exit(Cli.USAGE, "kraft-lab sets " + key + " itself. Remove it from --broker-property.");
            }
        }
    }

    /** Returns the options that select the same settings. */
    public List<String> toArguments() {
        return values.entrySet().stream()
                .flatMap(setting -> Stream.of("--broker-property", setting.getKey() + "=" + setting.getValue()))
                .toList();
    }

    /** Stores the settings for a cluster that is starting. Running nodes must already have any requested settings. */
    void applyTo(Path dataDir, boolean isAnyNodeRunning) throws IOException {
        Properties properties = new Properties();
        properties.putAll(values);
        String text = values.isEmpty() ? "" : OwnFiles.text(properties);
        if (text.equals(storedText(dataDir)) || (isAnyNodeRunning && (values.isEmpty() || meansStored(dataDir)))) {
            return;
        }

        if (isAnyNodeRunning) {
            throw new Cli.Exit(
                    Cli.REFUSED,
                    "The cluster is already running with other broker settings. To apply the new ones, first stop"
                            + " the cluster with " + DataDirs.quotedCommand(dataDir, "down") + ".");
        }
        OwnFiles.replaceSecret(dataDir.resolve(FILE_NAME), text);
    }

    /** Returns true if Kafka would read the same values, even if they are spelled differently. */
    private boolean meansStored(Path dataDir) throws IOException {
        Properties stored = new Properties();
        stored.load(new StringReader(storedText(dataDir)));
        return stored.keySet().equals(values.keySet())
                && values.keySet().stream()
                        .allMatch(key -> normalize(values.get(key)).equals(normalize(stored.getProperty(key))));
    }

    private static String normalize(String value) {
        String text = value.strip().replaceAll("\\s*,\\s*", ",");
        if (text.matches("[+-]?\\d*\\.?\\d+")) {
            return new BigDecimal(text).stripTrailingZeros().toPlainString();
        }
        return text.matches("(?i)true|false") ? text.toLowerCase(Locale.ROOT) : text;
    }

    /** Returns the settings of a node with this role, without their prefixes. Those of the role take precedence. */
    public static Map<String, String> withRole(String role, Map<String, String> settings) {
        Map<String, String> own = new LinkedHashMap<>(settings);
        own.keySet().removeIf(name -> name.contains(":"));
        settings.forEach((name, value) -> {
            if (name.startsWith(role)) {
                own.put(name.substring(role.length()), value);
            }
        });
        return own;
    }

    /** Returns the lines that end a node's server.properties. */
    static String textFor(NodeSpec node, Path dataDir) throws IOException {
        Properties stored = new Properties();
        stored.load(new StringReader(storedText(dataDir)));
        Map<String, String> settings = Utils.propsToStringMap(stored);

        Properties own = new Properties();
        own.putAll(withRole(node.isBroker() ? BROKER : CONTROLLER, settings));
        if (node.isBroker() && node.isController()) {
            settings.keySet().removeIf(name -> !name.startsWith(CONTROLLER));
            own.putAll(withRole(CONTROLLER, settings));
        }
        return own.isEmpty() ? "" : OwnFiles.text(own);
    }

    private static String storedText(Path dataDir) throws IOException {
        Path file = dataDir.resolve(FILE_NAME);
        return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) ? Files.readString(file) : "";
    }

    static void delete(Path dataDir) throws IOException {
        Files.deleteIfExists(dataDir.resolve(FILE_NAME));
    }
}
