package scripts.lib.experiments.scenario;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine.Model.OptionSpec;
import scripts.lib.core.cli.Cli;

/** Repeats the user's options in a command that runs another scenario. */
public final class TypedOptions {
    private TypedOptions() {}

    /** @param isRepeated receives the longest name of each option that the user typed */
    public static List<String> withScenario(Path file, Cli.Common common, Predicate<String> isRepeated) {
        Stream<String> repeated = common.spec.commandLine().getParseResult().matchedOptionsSet().stream()
                .filter(option -> isRepeated.test(option.longestName()))
                .flatMap(TypedOptions::argumentsOf);
        return Stream.concat(Stream.of("--scenario", file.toString()), repeated).toList();
    }

    private static Stream<String> argumentsOf(OptionSpec option) {
        return option.arity().max() == 0
                ? Stream.of(option.longestName())
                : option.originalStringValues().stream().flatMap(value -> Stream.of(option.longestName(), value));
    }
}
