//DEPS info.picocli:picocli:4.7.7

package scripts.lib.core.cli;

import java.io.File;
import java.util.*;
import java.util.regex.*;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Finds the secrets in the user's commands and in their environment. Only the commands that run those need it. */
public final class ProgramSecrets {
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{?(\\w+)");
    private static final Pattern REFERENCE = Pattern.compile("(?s)\\$\\{?[A-Z_][A-Z_\\d]*}?|\\$\\(.*|.*\\{env\\.\\w+}");
    private static final Pattern BEFORE_SHELL_LINE = Pattern.compile("-[a-z]*c|--[\\w-]*command|--setup|--companion");

    private static final Pattern SETTING_OR_ADDRESS = Pattern.compile("[\\w.+-]++ *[=:]");

    /** A build puts such a value into the names of its files. */
    private static final Pattern BUILD_VARIABLE = Pattern.compile("(?i).*(sha\\d*|commit|revision|version|tag|_id)");

    /** Matches the value of each cookie or parameter in a header, or the token after its scheme. */
    private static final Pattern HEADER_PART =
            Pattern.compile("(?:(?:^|[;, ])[\\w.-]++=\\\\?\"?|^[A-Za-z]++ (?=\\S++$))([^\\s;,\"\\\\]++)");

    /** A variable such as USE_AUTH has such a value. */
    private static final Pattern SWITCH = Pattern.compile("(?i)true|false|yes|no|on|off|none|null|\\d?");

    private static final Pattern PLAIN_WORDS = Pattern.compile("[A-Z]?[a-z ./_-]{0,24}");

    private static final int MAX_QUOTED_CHARS = 2_000;

    private final Secrets secrets;
    private final Set<String> referencedVariables = new HashSet<>();
    private final SecretPlaces inArguments;

    public ProgramSecrets(Secrets secrets) {
        this.secrets = secrets;
        inArguments = new SecretPlaces(found -> add(found, SecretValue.Reach.IN_OWN_TEXT));
    }

    /** Returns the secrets in a command line, and in the environment that its programs inherit. */
    public static Secrets in(List<String> arguments, Map<String, String> environment) {
        Secrets secrets = new Secrets();
        new ProgramSecrets(secrets).collect(arguments, environment);
        return secrets;
    }

    /** Searches the command's own arguments. The environment matters only if one of them is a program. */
    public void collectTyped(List<String> arguments, List<CommandLine.Model.ArgSpec> matched) {
        var ownOptions =
                matched.stream().filter(argument -> !isProgram(argument)).toList();
        new KafkaSecrets(secrets).addTyped(List.of(), ownOptions);

        var programs = matched.stream().filter(ProgramSecrets::isProgram).toList();
        for (var program : programs) {
            addArguments(Stream.concat(Stream.of("--"), program.stringValues().stream())
                    .toList());
        }
        collect(arguments, programs.isEmpty() ? Map.of() : System.getenv());
    }

    static boolean isProgram(CommandLine.Model.ArgSpec argument) {
        return argument.paramLabel().equals("COMMAND");
    }

    public void collect(List<String> arguments, Map<String, String> environment) {
        addArguments(arguments);
        addEnvironment(environment);
        secrets.addPlacesIn(String.join(" ", arguments));
    }

    /** Searches the settings of a configuration file, which may have another value in each profile. */
    public void collectSettings(Map<String, Set<String>> valuesByName) {
        valuesByName.forEach((name, values) -> values.forEach(value -> addEnvironment(Map.of(name, value))));
    }

    private void addArguments(List<String> arguments) {
        for (int i = 0; i < arguments.size(); i++) {
            String previous = i == 0 ? "" : arguments.get(i - 1);
            String argument = arguments.get(i);
            boolean isWholeCommand = previous.equals("--") && i == arguments.size() - 1;
            if (argument.matches("(?s)--[\\w-]+=.*") && isOwnOption(argument.split("=", 2)[0])) {
                addArguments(List.of(argument.split("=", 2)));
            } else if (isWholeCommand || BEFORE_SHELL_LINE.matcher(previous).matches()) {
                addShellLine(argument);
            } else if (!previous.equals("--dependency") || argument.contains("@")) {
                // A dependency's name, such as "token", says nothing about its address.
                if (SETTING_OR_ADDRESS.matcher(argument).lookingAt()) {
                    new KafkaSecrets(secrets).addSetting(argument);
                }
                inArguments.searchArgument(previous, argument);
            }
        }

        // Some options are secret only after the name of their program, which is another argument.
        if (arguments.contains("--")) {
            inArguments.maskText(String.join(" ", arguments.subList(arguments.indexOf("--") + 1, arguments.size())));
        }
    }

    private static boolean isOwnOption(String name) {
        return BEFORE_SHELL_LINE.matcher(name).matches() || name.matches("--dependency|--input-header");
    }

    /** A secret is also needed as the program receives it, which may join several quoted parts. */
    private void addShellLine(String line) {
        addArguments(ShellWords.split(line).stream()
                .filter(word -> !word.equals(line))
                .toList());
        inArguments.maskText(line);
    }

    /** This follows the arguments, because a variable in the place of a secret contains one. */
    private void addEnvironment(Map<String, String> environment) {
        SecretPlaces places = new SecretPlaces(found -> {
            if (!SWITCH.matcher(found.value()).matches()) {
                add(found, SecretValue.Reach.IN_FOREIGN_TEXT);
            }
        });

        Set<String> referenced = Set.copyOf(referencedVariables);
        environment.forEach((name, value) -> {
            if (referenced.contains(name) && !PLAIN_WORDS.matcher(value).matches()) {
                secrets.add(name + "=", value);
            }
            places.searchVariable(name, value);
            if (!BUILD_VARIABLE.matcher(name).matches()) {
                places.maskText(value);
            }
        });
    }

    private void add(SecretPlaces.Found found, SecretValue.Reach reachOfToken) {
        String value = found.value();
        boolean isGuess = found.certainty() == SecretPlaces.Certainty.GUESS;
        if (found.certainty() != SecretPlaces.Certainty.LITERAL) {
            VARIABLE.matcher(value).results().forEach(reference -> referencedVariables.add(reference.group(1)));
            if (REFERENCE.matcher(value).matches() || (value.startsWith("/") && new File(value).exists())) {
                return;
            }
        }

        if (!isGuess) {
            secrets.add(found.lead(), value);
        } else if (secrets.typedNames.stream().noneMatch(name -> name.contains(value))) {
            secrets.add(found.lead(), value, SecretValue.isToken(value) ? reachOfToken : SecretValue.Reach.IN_PLACE);
        }

        // A program may print a single cookie. Others, such as a theme's name, are plain words.
        Matcher part = HEADER_PART.matcher(value);
        while (part.find()) {
            if (!PLAIN_WORDS.matcher(part.group(1)).matches() && (!isGuess || SecretValue.isToken(part.group(1)))) {
                secrets.add("", part.group(1), SecretValue.Reach.IN_FOREIGN_TEXT);
            }
        }
    }

    /** Masks whatever stands in the place of a secret, even if it wasn't collected. */
    public static String mask(String line) {
        return new SecretPlaces(found -> {}).maskText(line);
    }

    /** Masks a line of a log. That includes a secret that the program has read elsewhere, and logs by its name. */
    public static String hideInQuotedLine(Secrets secrets, String line) {
        String hidden = secrets.hide(line);
        return mask(hidden.substring(0, Math.min(hidden.length(), MAX_QUOTED_CHARS)));
    }

    /** Masks the arguments of a command that the user may repeat. */
    public static List<String> hideInArguments(Secrets secrets, List<String> arguments) {
        List<String> hidden = new ArrayList<>();
        String previous = "";
        for (String argument : arguments) {
            hidden.add(secrets.hide(previous + " ", argument, SecretValue.Reach.IN_FOREIGN_TEXT, secrets.typedNames));
            previous = argument;
        }
        return hidden;
    }

    /** Returns a shell command without its secrets, so that it can be compared with a stored one. */
    public static String maskCommand(String line) {
        return mask(in(List.of("--", line), Map.of()).hideInOwnText(line));
    }

    /** Compares two masked texts. Another release or another environment may have masked other words in one. */
    public static boolean mayBeSame(String first, String second) {
        return first.matches(withWildcards(second)) || second.matches(withWildcards(first));
    }

    private static String withWildcards(String masked) {
        return Stream.of(masked.split(Pattern.quote(Secrets.MASK), -1))
                .map(Pattern::quote)
                .collect(Collectors.joining("\\S+"));
    }
}
