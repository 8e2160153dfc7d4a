package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import scripts.lib.cluster.health.PartitionEvidence.Pace;
import scripts.lib.core.kafka.PartitionReplicas;

/** Says what the survey of the replicas saw without changing the exit code, and what it couldn't see. */
record ReplicationNotes(List<PartitionReplicas> partitions, ReplicaSurvey survey) {

    /** Only the forecast of a restart claims that the followers keep up, so only it needs the limits of that claim. */
    List<String> list(Set<Integer> restarting) {
        List<String> notes = new ArrayList<>();
        survey.addresses().stream()
                .flatMap(each -> each.assumption().stream())
                .distinct()
                .forEach(notes::add);
        aboutSlowFollowers().ifPresent(notes::add);

        List<PartitionReplicas> own = partitions.stream()
                .filter(partition -> !Collections.disjoint(partition.replicas(), restarting))
                .toList();
        aboutUnobservableFollowers(own).ifPresent(notes::add);
        aboutIdlePartitions(own, restarting.size() == 1 ? "this node" : "these nodes")
                .ifPresent(notes::add);
        return notes;
    }

    private Optional<String> aboutSlowFollowers() {
        Set<Integer> slow = PartitionEvidence.brokersWhosePace(partitions, survey.evidence(), Pace.BEHIND);
        if (slow.isEmpty()) {
            return Optional.empty();
        }

        long count = partitions.stream().filter(survey::hasSlowFollower).count();
        return Optional.of("In " + HealthText.count(count, "partition") + ", " + HealthText.nodes("broker", slow)
                + " didn't reach the leader's end offset within " + ReplicationProbe.CATCH_UP_LIMIT.toSeconds()
                + " s. Writes with acks=all wait for every in-sync replica, so check the load, the"
                + " link to the leader, and the replica.fetch settings.");
    }

    private Optional<String> aboutUnobservableFollowers(List<PartitionReplicas> own) {
        if (survey.demand() == ReplicationProbe.Demand.LEADERS_ONLY && !own.isEmpty()) {
            return Optional.of("The server isn't Apache Kafka, so the result assumes that the followers keep up.");
        }

        Set<Integer> brokers = PartitionEvidence.brokersWhosePace(own, survey.evidence(), Pace.UNOBSERVABLE);
        String note = "The request for the followers' offsets on " + HealthText.nodes("broker", brokers)
                + " was rejected, or a proxy passed it to the leader. The result assumes that the followers keep up.";
        return brokers.isEmpty() ? Optional.empty() : Optional.of(note);
    }

    private Optional<String> aboutIdlePartitions(List<PartitionReplicas> own, String owner) {
        long idle = own.stream()
                .map(partition -> survey.evidence().getOrDefault(partition.partition(), PartitionEvidence.NONE))
                .filter(PartitionEvidence::isIdle)
                .count();
        String rest = idle == 1
                ? " was idle, so it couldn't show that its followers keep up."
                : " were idle, so they couldn't show that their followers keep up.";
        return idle == 0 ? Optional.empty() : Optional.of(HealthText.count(idle, "partition") + " of " + owner + rest);
    }
}
