//RESOURCES probe-messages*.properties

package scripts.lib.cluster.probe;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import scripts.lib.core.cli.Messages;

/** What one of the probe's checks has observed. */
public sealed interface ProbeDetail {
    Messages ENGLISH = Messages.of("en", "probe-messages");

    String describe(Messages messages);

    static String commas(Collection<Integer> ids) {
        return ids.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    static ProbeDetail of(String key, Object... arguments) {
        return new Translated(key, List.of(arguments));
    }

    record Translated(String key, List<Object> arguments) implements ProbeDetail {
        @Override
        public String describe(Messages messages) {
            return messages.text(key, arguments.toArray());
        }
    }

    /** A text that has no translation, such as a broker's error message. */
    record Verbatim(String text) implements ProbeDetail {
        @Override
        public String describe(Messages messages) {
            return text;
        }
    }

    /** An observation without figures. */
    enum Simple implements ProbeDetail {
        NONE(""),
        NO_RESPONSE("table.no-response"),
        VALIDATED("table.validated"),
        CREATED("table.deleted"),
        SENT("table.sent"),
        NO_TOPIC("table.no-topic"),
        NO_OWN_TOPIC("table.no-own-topic"),
        NOT_DESCRIBED("table.not-described"),
        ELECTED("table.elected"),
        READ("table.read"),
        COMMITTED("table.committed"),
        COMMITTED_EMPTY("table.empty"),
        RESPONDS("table.responds");

        private final String key;

        Simple(String key) {
            this.key = key;
        }

        @Override
        public String describe(Messages messages) {
            return this == NONE ? "" : messages.text(key);
        }
    }

    /** The brokers in the metadata, and the ones among them that don't respond. */
    record Brokers(List<Integer> listed, List<Integer> silent) implements ProbeDetail {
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
        public String describe(Messages messages) {
            return messages.text("table.replicas", describedTopics, inSync, replicas)
                    + (onSilentNodes == 0 ? "" : " " + messages.text("table.silent-replicas", onSilentNodes))
                    + (isStale ? " " + messages.text("table.stale") : "")
                    + (describedTopics < topics ? " " + messages.text("table.more-topics", topics) : "");
        }
    }

    /** The active controller, and the number of voters that are in contact with it. */
    record Quorum(int leader, long epoch, long followers, int voters) implements ProbeDetail {
        @Override
        public String describe(Messages messages) {
            return messages.text("table.quorum", leader, epoch, followers, voters);
        }
    }

    /** The probe has joined a group, and has committed an offset. */
    record Joined(int partitions) implements ProbeDetail {
        @Override
        public String describe(Messages messages) {
            return messages.text("table.joined", partitions);
        }
    }

    /** A record has been acknowledged with acks=1, but is above the high watermark. */
    record Invisible(long offset, long highWatermark) implements ProbeDetail {
        @Override
        public String describe(Messages messages) {
            return messages.text("table.invisible", offset, highWatermark);
        }
    }

    /** A request has failed with this exception. */
    record Failure(String exception, String message) implements ProbeDetail {
        @Override
        public String describe(Messages messages) {
            return message.isEmpty() ? exception : exception + ": " + message;
        }
    }
}
