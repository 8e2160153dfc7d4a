package scripts.lib.checks.delivery;

import java.util.List;

/** Recognizes the internal topics of Kafka Streams. Their records are neither an application's input nor its output. */
final class StreamsTopics {
    private static final List<String> SUFFIXES =
            List.of("-repartition", "-changelog", "-subscription-registration-topic", "-subscription-response-topic");

    /** A foreign-key join without a name numbers its topics. */
    private static final String UNNAMED_JOIN = ".*-KTABLE-FK-JOIN-SUBSCRIPTION-(REGISTRATION|RESPONSE)-\\d+-topic";

    private StreamsTopics() {}

    /** Streams prefixes its internal topics with the application ID, which is also the name of its group. */
    static boolean isInternal(String group, String topic) {
        return topic.startsWith(group + "-")
                && (SUFFIXES.stream().anyMatch(topic::endsWith) || topic.matches(UNNAMED_JOIN));
    }
}
