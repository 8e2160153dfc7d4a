package scripts.lib.options.checks;

import java.util.LinkedHashSet;
import java.util.Set;
import picocli.CommandLine.Option;
import scripts.lib.checks.delivery.TopicFilter;

/** The --topic option of a check. */
public final class TopicOption {
    @Option(
            names = "--topic",
            split = " *, *",
            hideParamSyntax = true, // The label already shows that the option takes a list.
            paramLabel = "TOPIC,...",
            description = "Check only these topics (default: all topics that the clients produced to or consumed from)."
                    + " You can repeat this option.")
    Set<String> topics = new LinkedHashSet<>();

    public TopicFilter filter() {
        return new TopicFilter(topics);
    }
}
