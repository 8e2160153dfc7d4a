package scripts.lib.cluster.health;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import scripts.lib.core.connection.OffsetRequests.Answer;
import scripts.lib.core.kafka.PartitionReplicas;

/**
 * What the brokers showed when they were asked about one partition.
 *
 * @param leaderAnswer the response to a consumer's request, or nothing if this client can't ask the leader
 * @param paces how each in-sync replica that this client can ask has followed the partition's end
 * @param hasGrown whether the partition got a record between two samples of its end
 */
record PartitionEvidence(Optional<Answer> leaderAnswer, Map<Integer, Pace> paces, boolean hasGrown) {
    static final PartitionEvidence NONE = new PartitionEvidence(Optional.empty(), Map.of(), false);

    enum Pace {
        KEEPS_UP,
        BEHIND,
        /** The broker stopped responding, or reported a failed disk. */
        FAILED,
        /** The replica is in a later leader epoch, so the metadata must be read again. */
        NEW_EPOCH,
        /** The server rejected the request, or a proxy passed it to the leader. That says nothing about the replica. */
        UNOBSERVABLE
    }

    /** Returns the brokers that have this pace in any of the partitions. */
    static Set<Integer> brokersWhosePace(
            List<PartitionReplicas> partitions, Map<TopicPartition, PartitionEvidence> evidence, Pace pace) {
        return partitions.stream()
                .map(partition -> evidence.getOrDefault(partition.partition(), NONE))
                .flatMap(seen -> seen.brokersWhosePace(pace::equals).stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** A new leader withholds the offset until its followers have fetched, but only a leader gives that error. */
    boolean isServed() {
        return leaderAnswer
                .filter(answer -> answer.error() == Errors.NONE || answer.error() == Errors.OFFSET_NOT_AVAILABLE)
                .isPresent();
    }

    /** Returns the error of a leader that was asked, and didn't answer for the partition. */
    Optional<Errors> leaderError() {
        return leaderAnswer.filter(answer -> !isServed()).map(Answer::error);
    }

    /** Returns true if a later attempt may succeed although the metadata shows no change. */
    boolean isWorthRetrying() {
        return paces.containsValue(Pace.NEW_EPOCH)
                || leaderError()
                        .filter(error -> error != Errors.NETWORK_EXCEPTION)
                        .filter(error -> error.exception() instanceof RetriableException)
                        .isPresent();
    }

    /** Returns true if replicas were level only because there was nothing to fetch. */
    boolean isIdle() {
        return !hasGrown && paces.containsValue(Pace.KEEPS_UP);
    }

    boolean raisesDoubt() {
        return leaderError().isPresent() || paces.values().stream().anyMatch(pace -> pace != Pace.KEEPS_UP);
    }

    List<Integer> brokersWhosePace(Predicate<Pace> matches) {
        return paces.keySet().stream()
                .filter(broker -> matches.test(paces.get(broker)))
                .toList();
    }
}
