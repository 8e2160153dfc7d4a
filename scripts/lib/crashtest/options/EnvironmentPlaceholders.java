package scripts.lib.crashtest.options;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import scripts.lib.core.cli.Cli;

/** Replaces {env.NAME} in the arguments of crash-test with the value of an environment variable. */
public final class EnvironmentPlaceholders {
    /** Maven and other programs have their own ${env.NAME}, which the application must get unchanged. */
    private static final Pattern PLACEHOLDER = Pattern.compile("(?<!\\$)\\{env\\.(\\w+)}");

    private static final String ATTACHED_OPTION = "^--[a-z-]+=";

    /** Maps each expanded argument to the way it was written. */
    private final Map<String, String> originals = new HashMap<>();

    /** Puts the placeholders back, because a command that is repeated later needs the values of that time. */
    String restore(String argument) {
        return originals.getOrDefault(argument, argument);
    }

    /** Throws {@link Cli.Exit} if a variable isn't set. */
    public List<String> expand(List<String> arguments, Map<String, String> environment) {
        List<String> missing = arguments.stream()
                .flatMap(argument -> PLACEHOLDER.matcher(argument).results())
                .map(placeholder -> placeholder.group(1))
                .filter(name -> !environment.containsKey(name))
                .distinct()
                .toList();
        if (!missing.isEmpty()) {
            String subject = missing.size() == 1
                    ? "variable " + missing.get(0) + " isn't"
                    : "variables " + String.join(", ", missing) + " aren't";
            throw new Cli.Exit(
                    Cli.USAGE,
                    "The environment " + subject + " set, but the options use {env." + missing.get(0) + "}.");
        }

        List<String> expanded = new ArrayList<>();
        for (String argument : arguments) {
            String value = PLACEHOLDER
                    .matcher(argument)
                    .replaceAll(placeholder -> Matcher.quoteReplacement(environment.get(placeholder.group(1))));
            expanded.add(value);

            // Another option may have the same value by coincidence, as with a small number.
            String original = argument.replaceFirst(ATTACHED_OPTION, "");
            String replaced = value.replaceFirst(ATTACHED_OPTION, "");
            if (!value.equals(argument) && !arguments.contains(replaced)) {
                originals.put(value, argument);
                originals.put(replaced, original);
            }
        }
        return expanded;
    }
}
