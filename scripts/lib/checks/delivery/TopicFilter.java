package scripts.lib.checks.delivery;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import scripts.lib.core.cli.Cli;

/** Restricts a check to some of the topics in its ledgers. */
public final class TopicFilter {
    public static final TopicFilter ALL = new TopicFilter(Set.of());

    private final Set<String> topics;

    public TopicFilter(Set<String> topics) {
        this.topics = Collections.unmodifiableSet(new LinkedHashSet<>(topics));
    }

    /** Returns the topics that the user specified. An empty set selects all topics. */
    public Set<String> explicitTopics() {
        return topics;
    }

    boolean includes(String topic) {
        return topics.isEmpty() || topics.contains(topic);
    }

    /** Rejects topics that aren't in the ledgers, because the check of a misspelled topic would pass. */
    void requireKnown(Collection<String> known) {
        List<String> unknown =
                topics.stream().filter(topic -> !known.contains(topic)).toList();
        if (unknown.isEmpty()) {
            return;
        }

        String ending = known.isEmpty()
                ? ""
                : " Choose one of these topics with --topic: " + Cli.printable(String.join(", ", known)) + ".";
        throw new Cli.Exit(
                Cli.INCOMPLETE,
                "The ledgers contain no writes or commits for topic " + Cli.printable(String.join(" or ", unknown))
                        + "." + ending);
    }

    /** Returns the option as command-line text with a trailing space, or an empty string if it wasn't given. */
    public String toArguments() {
        return topics.isEmpty() ? "" : "--topic " + String.join(",", topics) + " ";
    }
}
