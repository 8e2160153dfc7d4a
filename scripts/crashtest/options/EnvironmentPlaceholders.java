package scripts.crashtest.options;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.scenario.TypedOptions.Typed;

/** Replaces {env.NAME} in the arguments of crash-test with the value of an environment variable. */
public final class EnvironmentPlaceholders {
    /** Maven and other programs have their own ${env.NAME}, which the application must get unchanged. */
    private static final Pattern PLACEHOLDER = Pattern.compile("(?<!\\$)\\{env\\.(\\w+)}");

    private static final String ATTACHED_OPTION = "^-[a-z-]+=";

    /** These lists have the same length. A value is restored by its position, because two values may be equal. */
    private List<String> written = List.of();

    private List<String> expanded = List.of();

    /**
     * Puts the placeholders back, because a command that is repeated later needs the values of that time.
     *
     * @param options all options of the command line, in their order
     */
    List<Typed> restoreOptions(List<Typed> options) {
        List<Typed> restored = new ArrayList<>();
        int next = 0;
        for (Typed option : options) {
            int position = option.value().isPresent() ? find(option.value().get(), next) : -1;
            if (position < 0) {
                restored.add(option);
                continue;
            }

            boolean isAttached = !expanded.get(position).equals(option.value().get());
            String value = isAttached ? withoutName(written.get(position)) : written.get(position);
            restored.add(new Typed(option.name(), Optional.of(value)));
            next = position + 1;
        }
        return restored;
    }

    private int find(String value, int from) {
        return IntStream.range(from, expanded.size())
                .filter(position -> expanded.get(position).equals(value)
                        || withoutName(expanded.get(position)).equals(value))
                .findFirst()
                .orElse(-1);
    }

    private static String withoutName(String argument) {
        return argument.replaceFirst(ATTACHED_OPTION, "");
    }

    /** Puts the placeholders back into the application's command, which ends the arguments. */
    List<String> restoreCommand(List<String> command) {
        int start = Collections.lastIndexOfSubList(expanded, command);
        return start < 0 ? command : written.subList(start, start + command.size());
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
            String used = "{env." + String.join("}, {env.", missing) + "}";
            throw new Cli.Exit(Cli.USAGE, "The environment " + subject + " set, but the options use " + used + ".");
        }

        written = List.copyOf(arguments);
        expanded = arguments.stream()
                .map(argument -> PLACEHOLDER
                        .matcher(argument)
                        .replaceAll(placeholder -> Matcher.quoteReplacement(environment.get(placeholder.group(1)))))
                .toList();
        return expanded;
    }
}
