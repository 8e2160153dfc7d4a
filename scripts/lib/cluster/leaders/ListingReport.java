//DEPS org.apache.kafka:kafka-clients:4.4.0

package scripts.lib.cluster.leaders;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataResponse.PartitionMetadata;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TextTable;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.util.Reporter;

/** Prints a {@link LeaderListing} as a table or as events, followed by any reason to distrust it. */
public final class ListingReport {
    private static final List<String> HEADINGS = List.of("TOPIC", "PARTITION", "LEADER", "REPLICAS", "ISR");

    private final LeaderListing listing;
    private final Reporter reporter;

    public ListingReport(LeaderListing listing, Reporter reporter) {
        this.listing = listing;
        this.reporter = reporter;
    }

    /** Returns the exit code, which is a failure only if a topic couldn't be listed. */
    public int print() {
        listing.partitions().forEach(this::emit);
        if (!listing.partitions().isEmpty() && !reporter.isJson()) {
            printTable();
        }
        if (listing.partitions().isEmpty() && listing.topicErrors().isEmpty()) {
            reporter.say("The cluster has no topics, or your principal may not describe them.");
        }

        listing.topicErrors().forEach(this::sayTopicError);
        sayDoubts();
        return listing.topicErrors().isEmpty() ? Cli.OK : Cli.FAILED;
    }

    private void emit(PartitionMetadata partition) {
        EventFields fields = new EventFields()
                .with("topic", partition.topic())
                .with("partition", partition.partition())
                .with("leader", partition.leaderId.orElse(-1))
                .with("leaderEpoch", partition.leaderEpoch.orElse(-1))
                .with("replicas", partition.replicaIds)
                .with("isr", partition.inSyncReplicaIds)
                .with("broker", listing.broker())
                .with(
                        "metadata",
                        listing.freshness().name().toLowerCase(Locale.ROOT).replace('_', '-'));
        reporter.emit("partition", fields.toArray());
    }

    private void printTable() {
        List<List<String>> rows = new ArrayList<>(List.of(HEADINGS));
        for (PartitionMetadata partition : listing.partitions()) {
            rows.add(List.of(
                    Cli.printable(partition.topic()),
                    String.valueOf(partition.partition()),
                    join(partition.leaderId.stream().toList()),
                    join(partition.replicaIds),
                    join(partition.inSyncReplicaIds)));
        }
        reporter.out().print(TextTable.of(rows, HEADINGS.size()));
        reporter.out().flush();
    }

    private static String join(List<Integer> ids) {
        return ids.isEmpty() ? "none" : ids.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    private void sayTopicError(String topic, Errors error) {
        String name = Cli.printable(topic);
        switch (error) {
            case UNKNOWN_TOPIC_OR_PARTITION -> reporter.say("Topic %s doesn't exist.", name);
            case TOPIC_AUTHORIZATION_FAILED -> reporter.say("Your principal needs DESCRIBE on topic %s.", name);
            default -> reporter.say("Topic %s can't be listed. %s", name, error.message());
        }
    }

    private void sayDoubts() {
        switch (listing.freshness()) {
            case FROZEN ->
                reporter.say(
                        "The metadata is frozen, because the quorum is lost. This is the last state that broker %d"
                                + " knows.",
                        listing.broker());
            case MAYBE_FROZEN ->
                reporter.say(
                        "The metadata may be frozen, because broker %d doesn't appear to follow an active controller.",
                        listing.broker());
            case UNKNOWN ->
                reporter.say(
                        "%s, so the metadata may be out of date.",
                        switch (listing.quorum()) {
                            case NOT_SHOWN -> "The active controller didn't respond in time";
                            case FAILED -> "The request for the quorum failed";
                            default -> "The cluster doesn't describe a quorum to this client";
                        });
            case CURRENT -> {}
        }

        for (int broker : listing.silentBrokers()) {
            reporter.say("Broker %d doesn't respond, but it is still listed as in sync.", broker);
        }
    }
}
