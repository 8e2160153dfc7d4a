package scripts.lib.steps.watchisr;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** One fact about a cluster, as a sentence and its arguments. */
public record Finding(Sentence sentence, List<Object> arguments) {
    public String text() {
        Object[] values = arguments.toArray();
        String format = sentence.template.replaceAll("\\{1\\|([^|]*)\\|([^}]*)}", values[0].equals(1) ? "$1" : "$2");
        values[0] = String.format(Locale.ROOT, "%,d", (Integer) values[0]);
        return String.format(Locale.ROOT, format, values);
    }

    /** The sentences that describe a cluster. The dashboard has a translation for each of them. */
    public enum Sentence {
        QUORUM_LOST("The quorum is lost."),
        NO_CONTROLLER("There is no active controller."),
        DOWN("{1|Node|Nodes} %2$s {1|is|are} down."),
        FENCED("{1|Node|Nodes} %2$s {1|is|are} running, but fenced."),
        SILENT("{1|Node|Nodes} %2$s {1|doesn't|don't} respond."),
        REJECTS("{1|Node|Nodes} %2$s {1|rejects|reject} the credentials or the TLS handshake."),
        OFFLINE("%2$s {1|is|are} offline."),
        MANY_OFFLINE("%1$s partitions are offline, such as %2$s."),
        REFUSING("%2$s {1|refuses|refuse} acks=all."),
        MANY_REFUSING("%1$s partitions refuse acks=all, such as %2$s."),
        NOT_VOTING("{1|Voter|Voters} %2$s {1|doesn't|don't} follow the active controller."),
        INTERNAL("%1$s {1|partition|partitions} of %2$s {1|is|are} unusable."),
        FOREIGN_METADATA("The replicas' state is unknown, because the metadata doesn't follow Kafka's rules."),
        STUCK("In %1$s {1|partition|partitions}, acks=all waits for a replica that is down."),
        LACKING("%1$s {1|partition lacks|partitions lack} a replica."),
        OTHERS_LACKING("%1$s other {1|partition lacks|partitions lack} a replica."),
        REASSIGNED("%1$s {1|partition is|partitions are} being reassigned."),
        BEHIND("Node %2$s is behind in %1$s {1|partition|partitions}."),
        ESTIMATE("Node %2$s lacks an estimated %3$s in %1$s {1|partition|partitions}."),
        SHRINKING("Node %2$s lacks an estimated %3$s in %1$s {1|partition|partitions}, shrinking by %4$s/s."),
        UNCHANGED("Node %2$s lacks an estimated %3$s in %1$s {1|partition|partitions}, and that isn't shrinking."),
        GROWING("Node %2$s lacks an estimated %3$s in %1$s {1|partition|partitions}, growing by %4$s/s."),
        REJOINING("Node %2$s hasn't joined %1$s {1|ISR|ISRs} yet, although its logs are as large as the leaders'."),
        OFFLINE_DIRECTORY("Node %2$s has an offline log directory, and is behind in %1$s {1|partition|partitions}."),
        SIZES_DENIED(
                "Node %2$s is behind in %1$s {1|partition|partitions}. An estimate needs DESCRIBE on the cluster."),
        MORE_BEHIND("%1$s more {1|node is|nodes are} behind."),
        MIN_ISR_UNKNOWN("%1$s {1|partition|partitions} may refuse acks=all, because the min ISR is unknown."),
        MIN_ISR_DENIED("Reading the min ISR needs DESCRIBE_CONFIGS on the topics."),
        REASSIGNMENTS_UNKNOWN("The reassignments are unknown, so a new replica counts as missing."),
        REASSIGNMENTS_DENIED("Reading the reassignments needs DESCRIBE on the cluster.");

        /** The first argument is a count, which chooses between the singular and the plural in {1|is|are}. */
        public final String template;

        Sentence(String template) {
            this.template = template;
        }

        public String key() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        Finding with(int count, String... words) {
            return new Finding(
                    this,
                    Stream.<Object>concat(Stream.of(count), Stream.of(words)).toList());
        }
    }
}
