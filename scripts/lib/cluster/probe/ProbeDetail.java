package scripts.lib.cluster.probe;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import scripts.lib.core.cli.Messages;

/** What one of the probe's checks has observed. */
public sealed interface ProbeDetail {

    /** Returns the text for events and piped tables. Programs may depend on it, so it must not change. */
    String stableText();

    String describe(Messages messages);

    static String commas(Collection<Integer> ids) {
        return ids.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    /** Pairs a stable text with the message that says the same to a reader. */
    static ProbeDetail of(String stableText, String key, Object... arguments) {
        return new Translated(stableText, key, List.of(arguments));
    }

    record Translated(String stableText, String key, List<Object> arguments) implements ProbeDetail {
        @Override
        public String describe(Messages messages) {
            return messages.text(key, arguments.toArray());
        }
    }

    /** A text that has no translation, such as a broker's error message. */
    record Verbatim(String stableText) implements ProbeDetail {
        @Override
        public String describe(Messages messages) {
            return stableText;
        }
    }

    /** An observation without figures. */
    enum Simple implements ProbeDetail {
        NONE("", ""),
        NO_RESPONSE("no answer", "table.no-response"),
        VALIDATED("validated only", "table.validated"),
        CREATED("and deleted at the end", "table.deleted"),
        SENT("sent; nothing is confirmed", "table.sent"),
        NO_TOPIC("there is no topic", "table.no-topic"),
        NO_OWN_TOPIC("no topic of its own could be created; --topic names one", "table.no-own-topic"),
        NOT_DESCRIBED("the cluster did not describe its topics", "table.not-described"),
        ELECTED("after an election", "table.elected"),
        READ("up to the high watermark", "table.read"),
        COMMITTED("one record, committed", "table.committed"),
        COMMITTED_EMPTY("an empty one", "table.empty"),
        RESPONDS("answers; whether it can commit, --all asks", "table.responds");

        private final String stableText;
        private final String key;

        Simple(String stableText, String key) {
            this.stableText = stableText;
            this.key = key;
        }

        @Override
        public String stableText() {
            return stableText;
        }

        @Override
        public String describe(Messages messages) {
            return this == NONE ? "" : messages.text(key);
        }
    }

    /** The brokers in the metadata, and the ones among them that don't respond. */
    record Brokers(List<Integer> listed, List<Integer> silent) implements ProbeDetail {
        @Override
        public String stableText() {
            String dead = silent.isEmpty() ? "" : "; of these " + commas(silent) + " in fact silent";
            return "brokers " + commas(listed) + dead;
        }

        @Override
        public String describe(Messages messages) {
            String brokers = messages.text("table.brokers", commas(listed), listed.size());
            return silent.isEmpty()
                    ? brokers
                    : brokers + " " + messages.text("table.silent", commas(silent), silent.size());
        }
    }

    /**
     * The replicas of the topics that were described.
     *
     * @param onSilentNodes the number of in-sync replicas on brokers that don't respond
     * @param isStale true if the cluster has no active controller, so that the metadata can't change
     */
    record Replicas(int describedTopics, int topics, int inSync, int replicas, long onSilentNodes, boolean isStale)
            implements ProbeDetail {
        @Override
        public String stableText() {
            return topicCount() + " topics, in-sync replicas " + inSync + " of " + replicas
                    + (onSilentNodes == 0 ? "" : "; of these " + onSilentNodes + " on silent nodes")
                    + (isStale ? ": frozen metadata" : "");
        }

        @Override
        public String describe(Messages messages) {
            return messages.text("table.replicas", describedTopics, inSync, replicas)
                    + (onSilentNodes == 0 ? "" : " " + messages.text("table.silent-replicas", onSilentNodes))
                    + (isStale ? " " + messages.text("table.stale") : "")
                    + (describedTopics < topics ? " " + messages.text("table.more-topics", topics) : "");
        }

        private String topicCount() {
            return (describedTopics < topics ? describedTopics + " of " : "") + topics;
        }
    }

    /** The active controller, and the number of voters that are in contact with it. */
    record Quorum(int leader, long epoch, long followers, int voters) implements ProbeDetail {
        @Override
        public String stableText() {
            return "active controller " + leader + ", epoch " + epoch + ", " + followers + " of " + voters
                    + " voters follow";
        }

        @Override
        public String describe(Messages messages) {
            return messages.text("table.quorum", leader, epoch, followers, voters);
        }
    }

    /** The probe has joined a group, and has committed an offset. */
    record Joined(int partitions) implements ProbeDetail {
        @Override
        public String stableText() {
            return "joined, " + partitions + " partitions assigned, committed";
        }

        @Override
        public String describe(Messages messages) {
            return messages.text("table.joined", partitions);
        }
    }

    /** A record has been acknowledged with acks=1, but is above the high watermark. */
    record Invisible(long offset, long highWatermark) implements ProbeDetail {
        @Override
        public String stableText() {
            return "the record acknowledged with acks=1 is above it (offset " + offset + ", high watermark "
                    + highWatermark + "): acknowledged and invisible";
        }

        @Override
        public String describe(Messages messages) {
            return messages.text("table.invisible", offset, highWatermark);
        }
    }

    /** A request has failed with this exception. */
    record Failure(String exception, String message) implements ProbeDetail {
        @Override
        public String stableText() {
            return "with " + reason();
        }

        @Override
        public String describe(Messages messages) {
            return reason();
        }

        private String reason() {
            return message.isEmpty() ? exception : exception + ": " + message;
        }
    }
}
