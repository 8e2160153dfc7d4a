//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.core.cli;

import java.util.*;
import java.util.regex.*;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.config.ConfigDef;
import picocli.CommandLine;

/** Finds the secrets in Kafka's settings and in addresses. Every command uses this finder. */
public record KafkaSecrets(Secrets secrets) {
    private static final Pattern SECRET_NAME =
            Pattern.compile("(?i)(password|passwd|passphrase|(?<![a-z])(pass|sig)|pwd|secret"
                    + "|token|credentials?|authorization|user.info"
                    + "|(api|access|account|private|secret|master).?key)\\d*$");

    private static final String QUOTED = "\"((?:[^\"\\\\]++|\\\\.)*+)\"|'([^']*+)'";
    private static final Pattern NAME = Pattern.compile("(?<![\\w.-])([\\w.-]++)(?:\\s*+=|(?<=password):)\\s*+");
    private static final Pattern VALUE = Pattern.compile(QUOTED + "|[^\\s;&]++");

    private static final Pattern JAAS_WORD = Pattern.compile("[\\w$.-]++");
    private static final Pattern VALID_JAAS = Pattern.compile("(?:\\s*+" + JAAS_WORD + "\\s++[A-Za-z]++(?:\\s++"
            + JAAS_WORD + "\\s*+=\\s*+(?:" + QUOTED + "|[A-Za-z_$][\\w$.-]*+))*+\\s*+;)++\\s*+");

    /** A password follows a user's name, and may contain any character. A token can also stand alone in a URL. */
    private static final List<Pattern> CREDENTIALS = List.of(
            Pattern.compile("(?s)://[^\\s/:@]*+:(?!\\d++[/,?\\s])(.{1,2000})@"),
            Pattern.compile("(?s)(?:^|[=,])(?!jdbc:)[\\w.-]++:(?!//|\\d++,)(.{1,2000})@[\\w.-]++:\\d++(?=,|$)"),
            Pattern.compile("https?://([^\\s/:@]++)@"));

    /** Kafka gives its own secrets a type. A listener's or a plug-in's prefix may precede their names. */
    static boolean isSecret(String name) {
        return SECRET_NAME.matcher(name).find()
                || AdminClientConfig.configDef().configKeys().values().stream()
                        .anyMatch(key -> key.type == ConfigDef.Type.PASSWORD && name.endsWith(key.name));
    }

    /** Searches the arguments, and keeps the names among the parsed values visible. */
    void addTyped(List<String> arguments, List<CommandLine.Model.ArgSpec> parsed) {
        parsed.stream()
                .flatMap(argument -> argument.stringValues().stream())
                .filter(Secrets.NAME.asMatchPredicate())
                .forEach(secrets.typedNames::add);
        addArguments(arguments);
    }

    /** No command has an option such as --password, but an option with several values can swallow one. */
    void addArguments(List<String> arguments) {
        String previous = "";
        for (String argument : arguments) {
            if (previous.matches("-[\\w.-]+") && SECRET_NAME.matcher(previous).find()) {
                secrets.add(previous + " ", argument);
            }
            addSetting(argument);
            previous = argument;
        }
    }

    /** The text is an address or has the form NAME=VALUE. A value may contain further settings, as JAAS does. */
    void addSetting(String text) {
        CREDENTIALS.stream()
                .flatMap(form -> form.matcher(text).results())
                .forEach(found -> secrets.add(SecretValue.leadOf(text, found.start(1)), found.group(1)));

        boolean isJaas = text.contains("LoginModule") || text.contains("jaas.config=");
        Matcher setting = NAME.matcher(text);
        while (setting.find()) {
            String name = setting.group(1);
            boolean isKeyInUrl = name.equals("key") && text.contains("://");
            if (name.endsWith("jaas.config")) {
                addIfMalformedJaas(setting.group(), text.substring(setting.end()));
            } else if (isSecret(name) || isKeyInUrl || (isJaas && name.startsWith("user_"))) {
                addValue(text, setting, isJaas);
            }
        }
    }

    private void addValue(String text, MatchResult setting, boolean isJaas) {
        String lead = setting.group();
        String rest = text.substring(setting.end());
        Matcher value = VALUE.matcher(rest);
        if (value.lookingAt()) {
            secrets.add(lead, value.group());
        }

        if (lead.contains("user.info")) {
            secrets.add(lead, rest.substring(rest.indexOf(':') + 1));
        }

        // Outside JAAS, nothing has to be quoted, so the value may last until the next parameter or the end.
        char before = setting.start() == 0 ? '=' : text.charAt(setting.start() - 1);
        if (before == '?' || before == '&') {
            secrets.add(lead, rest.split("&", 2)[0]);
        } else if (!isJaas && before != ';') {
            secrets.add(lead, before == '=' ? rest : rest.split("\\s", 2)[0]);
        }
    }

    /** Kafka's error about a malformed value can quote any word of it, so all unusual words count as secrets. */
    private void addIfMalformedJaas(String lead, String jaas) {
        if (!VALID_JAAS.matcher(jaas).matches()) {
            secrets.add(lead, jaas);
            JAAS_WORD.matcher(jaas).results().forEach(word -> secrets.addPart(lead, word.group()));
        }
    }
}
