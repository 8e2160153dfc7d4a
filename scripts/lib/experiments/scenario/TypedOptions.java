package scripts.lib.experiments.scenario;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** Repeats the user's options in a command that runs another scenario. */
public final class TypedOptions {
    private TypedOptions() {}

    public static List<String> withScenario(Path file, List<Typed> options) {
        List<String> arguments = new ArrayList<>(List.of("--scenario", file.toString()));
        for (Typed option : options) {
            arguments.add(option.name);
            option.value.ifPresent(arguments::add);
        }
        return arguments;
    }

    /** One occurrence of an option, under its longest name. */
    public record Typed(String name, Optional<String> value) {}

    /** The order matters if an option applies to the one before it. */
    public static List<Typed> inOrder(ParseResult result) {
        Map<String, Iterator<String>> values = new HashMap<>();
        List<Typed> typed = new ArrayList<>();
        for (OptionSpec option : result.matchedOptions()) {
            Iterator<String> own = values.computeIfAbsent(
                    option.longestName(), name -> option.originalStringValues().iterator());
            boolean hasValue = option.arity().max() > 0 && own.hasNext();
            typed.add(new Typed(option.longestName(), hasValue ? Optional.of(own.next()) : Optional.empty()));
        }
        return typed;
    }
}
