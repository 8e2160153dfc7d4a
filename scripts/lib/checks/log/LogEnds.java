package scripts.lib.checks.log;

import java.util.*;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.Contact;
import scripts.lib.core.connection.NodeClient;
import scripts.lib.core.connection.QuorumRequests;
import scripts.lib.core.connection.RoundTrip;
import scripts.lib.core.kafka.PortState;

/**
 * Looks at where partitions end whose acknowledged offsets could not all be reached: twice, since a high watermark that
 * is held back may move.
 */
final class LogEnds {
    private static final int ANSWER_TIMEOUT_MS = 3000;
    private static final int NODE_TIMEOUT_MS = 1500;

    private final Admin admin;
    private final TopicQuery topic;
    private final Clients clients;
    /** Nothing has moved for this long when the first look is taken. */
    private final long quietNanos;

    private Map<TopicPartition, End> first = Map.of();
    private long lastMovement;

    /** Most checks never look at the ends, so this is measured at the first look. */
    private RoundTrip roundTrip;

    LogEnds(Admin admin, TopicQuery topic, Clients clients) {
        this.admin = admin;
        this.clients = clients;
        this.topic = topic;
        quietNanos = Math.min(1_000_000_000, clients.timeout().toNanos() / 3);
    }

    /** Returns the log end offsets of the partitions whose replicas are all in sync and respond. */
    Map<TopicPartition, Long> ofHealthyPartitions(Set<TopicPartition> partitions) throws Exception {
        Map<TopicPartition, List<Node>> replicas = new HashMap<>();
        try {
            requireQuorum();
            topic.describe(new DescribeTopicsOptions().timeoutMs(responseTimeoutMs()))
                    .forEach((partition, info) -> {
                        boolean isHealthy = info.isr().size() == info.replicas().size()
                                && info.isr().stream().noneMatch(Node::isEmpty);
                        if (isHealthy && partitions.contains(partition)) {
                            replicas.put(partition, info.isr());
                        }
                    });
        } catch (ExecutionException | ApiException | Contact.Unreachable notAnswered) {
            return Map.of();
        }
        return ReplicaEnds.fetch(replicas, clients, responseTimeoutMs());
    }

    /** Takes the first look, when nothing has moved for a while; another one if something has since. */
    void lookOnce(Set<TopicPartition> partitions, long moved) throws Exception {
        if (lastMovement == moved || System.nanoTime() - moved < quietNanos) return;
        lastMovement = moved;
        first = look(partitions);
    }

    /** Takes the second look, at the end: which logs are proved to end, and why the others are incomplete. */
    void judge(LogCheck log, Map<TopicPartition, Long> targets) throws Exception {
        if (targets.isEmpty()) return;
        Map<TopicPartition, End> second = look(targets.keySet());
        targets.forEach((p, target) -> {
            End end = second.get(p);
            long reached = log.position(p.partition());
            Optional<String> why =
                    End.mayAppear(reached, first.getOrDefault(p, End.UNKNOWN), end, log.producersEnded());
            why.ifPresentOrElse(
                    reason -> log.incomplete.add("partition " + p.partition() + " was read only up to offset " + reached
                            + " instead of " + target + ", and " + reason),
                    () -> log.endsAt(p.partition(), end.highWatermark()));
        });
    }

    private Map<TopicPartition, End> look(Set<TopicPartition> partitions) throws Exception {
        Map<TopicPartition, End> ends = new HashMap<>();
        partitions.forEach(p -> ends.put(p, End.UNKNOWN));
        try {
            requireQuorum();
            ListOffsetsOptions soon = new ListOffsetsOptions().timeoutMs(responseTimeoutMs());
            Map<TopicPartition, Long> highWatermarks =
                    TopicQuery.answers(topic.ask(partitions, OffsetSpec.latest(), soon), partitions);
            Map<Node, Boolean> alive = new HashMap<>();
            topic.describe(new DescribeTopicsOptions().timeoutMs(responseTimeoutMs()))
                    .forEach((p, info) -> {
                        info.isr().forEach(node -> alive.computeIfAbsent(node, this::answers));
                        int inSync =
                                (int) info.isr().stream().filter(alive::get).count();
                        long end = highWatermarks.getOrDefault(p, -1L);
                        ends.replace(p, new End(end, inSync, info.replicas().size()));
                    });
        } catch (ExecutionException | ApiException | Contact.Unreachable notAnswered) {
            // What was not answered is unknown.
        }
        return ends;
    }

    /** Asks the quorum: without it, the ISRs are what they were when it was lost. */
    private void requireQuorum() throws Exception {
        QuorumRequests.describe(admin, responseTimeoutMs());
    }

    private int responseTimeoutMs() throws InterruptedException {
        if (roundTrip == null) {
            roundTrip = RoundTrip.measure(clients);
        }
        return roundTrip.forHandshakeMs(ANSWER_TIMEOUT_MS);
    }

    private boolean answers(Node node) {
        return !node.isEmpty()
                && NodeClient.check(clients, node, roundTrip.forHandshakeMs(NODE_TIMEOUT_MS)) == PortState.RESPONDS;
    }

    /**
     * Where the log of a partition ends, as seen at one moment.
     *
     * @param highWatermark -1: unknown
     * @param inSync replicas in the ISR whose node answers
     */
    record End(long highWatermark, int inSync, int replicas) {
        static final End UNKNOWN = new End(-1, 0, 0);

        /**
         * Returns why a record acknowledged beyond the end may still appear. Empty: it is lost, since the leader has
         * truncated its log, and no replica has the record.
         *
         * @param reached up to where the log was read
         */
        static Optional<String> mayAppear(long reached, End first, End second, boolean producersEnded) {
            for (End look : List.of(first, second)) {
                if (look.highWatermark < 0) {
                    return Optional.of("its leader and in-sync replicas are unknown");
                }
                if (look.inSync < look.replicas) {
                    return Optional.of("only " + look.inSync + " of " + look.replicas + " replicas are in sync");
                }
            }
            if (first.highWatermark != second.highWatermark) {
                return Optional.of("its high watermark is still moving");
            }
            if (second.highWatermark > reached) {
                return Optional.of("its high watermark is " + second.highWatermark + ", so a transaction may be open");
            }
            return producersEnded ? Optional.empty() : Optional.of("its producer may still be running");
        }
    }
}
