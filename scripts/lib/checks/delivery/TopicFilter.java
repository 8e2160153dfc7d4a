package scripts.lib.checks.delivery;

import java.util.*;
import picocli.CommandLine.Option;
import scripts.lib.core.cli.Cli;

/** The option --topic of checks that find their topics in ledgers: those that count. */
public final class TopicFilter {
    @Option(
            names = "--topic",
            split = " *, *",
            hideParamSyntax = true, // it would repeat the label
            paramLabel = "TOPIC,...",
            description = "Judge only these topics (default: all that were written or read); may be repeated.")
    Set<String> topics = new LinkedHashSet<>();

    /** Returns those that were named. */
    public Set<String> named() {
        return topics;
    }

    boolean include(String topic) {
        return topics.isEmpty() || topics.contains(topic);
    }

    /** Refuses topics that nothing is known of: a misspelt one would pass. */
    void requireKnown(Collection<String> known) {
        List<String> unknown =
                topics.stream().filter(topic -> !known.contains(topic)).toList();
        if (unknown.isEmpty()) {
            return;
        }
        throw new Cli.Exit(
                Cli.INCOMPLETE,
                "Nothing was written to " + Cli.printable(String.join(", ", unknown)) + ", and no group committed there"
                        + (known.isEmpty() ? "." : ": there is " + Cli.printable(String.join(", ", known)) + "."));
    }

    /** Returns the option as it is typed, with a blank behind it; empty if it was not given. */
    public String typed() {
        return topics.isEmpty() ? "" : "--topic " + String.join(",", topics) + " ";
    }
}
