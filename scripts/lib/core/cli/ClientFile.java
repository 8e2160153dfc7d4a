package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.*;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import scripts.lib.core.util.TextDecoder;

/**
 * Finds the reason why a client would ignore a file's settings. Java reads any text as properties, and Kafka skips the
 * names that it doesn't know, so a command would act on the local cluster instead.
 */
public final class ClientFile {
    /** This property lists the names that aren't mistakes, however much they resemble Kafka's. */
    public static final String UNCHECKED = "kraft-lab.unchecked";

    /** @param line matches the start of a line that reveals the format */
    private record Format(String name, String line) {}

    /** These formats are refused even if some line happens to be a property. */
    private static final List<Format> OTHER_SYNTAXES = List.of(
            new Format("JSON", "(\\[\\s*)?\\{|\"[^\"]+\"\\h*:"),
            new Format("YAML", "[\\w.-]+:\\h*(#.*)?\\R(\\h*(#.*)?\\R)*+(\\h+\\S|- )"),
            new Format("INI or TOML", "\\[.+]"),
            new Format("XML", "<"),
            new Format("a script that sets environment variables", "(export|set)\\h+\\w+=|\\$env:"),
            new Format("JAAS or HOCON", "[\\w.-]+\\s*\\{"),
            new Format("a certificate or a key", "\\A-----BEGIN"));

    private static final List<Format> OTHER_NAMES = List.of(
            new Format("Spring's configuration", "spring\\."),
            new Format("a list of environment variables", "[A-Z][A-Z\\d_]+="));

    /**
     * @param javaNames the Java client's names for this setting, separated by spaces
     * @param foreign matches the last letters of its names in librdkafka and in frameworks
     * @param lines shows the setting for Java, with the file's value in place of %s
     */
    private record Setting(String javaNames, String foreign, String lines) {}

    private static final List<Setting> CONNECTION_SETTINGS = List.of(
            new Setting(
                    "bootstrap.servers",
                    "(^|kafka)bootstrap|bootstrapservers?|(^|kafka)brokers|brokerlist",
                    "'bootstrap.servers=%s'"),
            new Setting("security.protocol", "securityprotocol", "'security.protocol=%s'"),
            new Setting("sasl.mechanism", "saslmechanisms?", "'sasl.mechanism=%s'"),
            new Setting(
                    "sasl.jaas.config",
                    "sasl(jaasconfig|(plain)?username)",
                    "'sasl.jaas.config=org.apache.kafka.common.security.%2$sLoginModule required"
                            + " username=\"USER\" password=\"PASSWORD\";'"),
            new Setting(
                    "ssl.truststore.location ssl.truststore.certificates",
                    "^sslca(location|file)",
                    "'ssl.truststore.type=PEM', 'ssl.truststore.location=%s'"),
            new Setting(
                    "ssl.keystore.location ssl.keystore.key",
                    "^ssl(certificatelocation|certfile)",
                    "'ssl.keystore.type=PEM', 'ssl.keystore.location=FILE_WITH_KEY_AND_CERTIFICATE'"));

    private ClientFile() {}

    /** @param given the names of the connection's settings that the command line supplies */
    static Optional<String> findProblem(String text, Properties file, Set<String> given) {
        String lines = text.replaceAll("\\\\\\R", "");
        Optional<String> otherSyntax = findFormat(OTHER_SYNTAXES, lines);
        if (otherSyntax.isPresent() || file.isEmpty()) {
            return otherSyntax;
        }

        boolean hasKnownName = file.stringPropertyNames().stream().anyMatch(ClientFile::isKnown);
        Optional<String> problem = findFormat(OTHER_NAMES, lines)
                .filter(format -> !hasKnownName)
                .or(() -> findIgnoredSettings(file, given));

        // A file may have only a plug-in's properties, but then it can't be meant to choose the cluster.
        if (problem.isEmpty() && !hasKnownName && !given.contains("bootstrap.servers")) {
            return Optional.of("it doesn't contain a Kafka property. If it is for a plug-in, add --bootstrap-server");
        }
        return problem;
    }

    /** Like {@link #findProblem}, for a file whose connection settings won't be used. */
    public static Optional<String> findOtherFormat(byte[] bytes, Properties file) {
        Set<String> replaced = CONNECTION_SETTINGS.stream()
                .map(setting -> setting.javaNames.split(" ")[0])
                .collect(Collectors.toSet());
        return findProblem(TextDecoder.decodeUnicode(bytes).orElse(new String(bytes, ISO_8859_1)), file, replaced);
    }

    private static Optional<String> findFormat(List<Format> formats, String text) {
        return formats.stream()
                .filter(format -> Pattern.compile("(?m)^\\h*(" + format.line + ")")
                        .matcher(text)
                        .find())
                .map(format -> "it looks like " + format.name + ". Write one Kafka property per line, such as"
                        + " bootstrap.servers=HOST:PORT")
                .findFirst();
    }

    private static Optional<String> findIgnoredSettings(Properties file, Set<String> given) {
        Set<String> names = new TreeSet<>(file.stringPropertyNames());
        names.addAll(given);
        List<String> unchecked = uncheckedNames(file);
        boolean isScram =
                file.values().stream().anyMatch(value -> value.toString().startsWith("SCRAM-"));

        Map<String, String> linesByName = new LinkedHashMap<>();
        for (Setting setting : CONNECTION_SETTINGS) {
            if (Collections.disjoint(names, List.of(setting.javaNames.split(" ")))) {
                names.stream()
                        .filter(name ->
                                !unchecked.contains(name) && letters(name).matches(".*(" + setting.foreign + ")"))
                        .findFirst()
                        .ifPresent(name -> linesByName.put(
                                name,
                                String.format(
                                        Locale.ROOT,
                                        setting.lines,
                                        file.get(name),
                                        isScram ? "scram.Scram" : "plain.Plain")));
            }
        }
        return Optional.of("the Java client would ignore " + String.join(", ", linesByName.keySet()) + ". It needs "
                        + String.join(", ", linesByName.values()))
                .filter(problem -> !linesByName.isEmpty());
    }

    /** Each client's names take time to load, so the most likely ones come first. */
    private static boolean isKnown(String name) {
        return AdminClientConfig.configNames().contains(name)
                || ProducerConfig.configNames().contains(name)
                || ConsumerConfig.configNames().contains(name);
    }

    public static List<String> uncheckedNames(Properties properties) {
        return List.of(properties.getProperty(UNCHECKED, "").split("[,\\s]+"));
    }

    static String letters(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
    }
}
