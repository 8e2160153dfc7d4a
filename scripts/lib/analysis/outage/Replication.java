package scripts.lib.analysis.outage;

import static scripts.lib.faults.timeline.FaultTimeline.NEVER;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.parsed.RunEvent;
import scripts.lib.faults.timeline.FaultTimeline;
import scripts.lib.faults.timeline.InjectedFault;

/** Combines what the watchers saw of the leaders and the ISRs. Events about single partitions are the more precise. */
final class Replication {
    /**
     * How the replicas recovered from one step.
     *
     * @param led when every partition had a usable leader again
     * @param unwritable the times until which the affected partitions are known to have lacked such a leader. It is
     *     empty if one of them acknowledged a record earlier, as with acks=1.
     */
    record Recovery(Moment led, Moment inSync, LongSummaryStatistics unwritable) {}

    private final Sightings sightings;
    private final Writes writes;
    private final IsrCounts counts;
    private final Map<TopicPartition, PartitionLeaders> partitions = new HashMap<>();
    private final Set<Integer> replicaHosts = new HashSet<>();
    private final Set<String> watchedTopics = new HashSet<>();
    private final int countedPartitions;
    private final boolean countsAllTopics;

    Replication(
            FaultTimeline timeline,
            List<InjectedFault> faults,
            Sightings sightings,
            Elections elections,
            Writes writes) {
        this.sightings = sightings;
        this.writes = writes;
        counts = new IsrCounts(sightings);

        List<PartitionLeaders.Change> changes = new ArrayList<>();
        for (InjectedFault fault : faults) {
            if (!fault.isSlowness()) {
                changes.add(new PartitionLeaders.Change(fault.at(), fault, false));
                timeline.revertedAt(fault).ifPresent(at -> changes.add(new PartitionLeaders.Change(at, fault, true)));
            }
        }
        changes.sort(Comparator.comparingLong(PartitionLeaders.Change::at));

        var context = new PartitionLeaders.Context(
                changes, sightings::previousLook, elections::controllerAt, sightings.lastOf("watch-leaders"));
        sightings.leaders.stream()
                .collect(Collectors.groupingBy(RunEvent.Leader::partition))
                .forEach((name, states) -> partitions.put(
                        name,
                        new PartitionLeaders(states, writes.partitions.getOrDefault(name, new Track()), context)));

        sightings.leaders.forEach(seen -> replicaHosts.addAll(seen.replicas()));
        partitions.keySet().forEach(name -> watchedTopics.add(name.topic()));
        sightings.isrs.forEach(seen -> watchedTopics.addAll(seen.topics()));
        countsAllTopics = sightings.isrs.stream()
                .anyMatch(seen -> seen.topics().isEmpty() && seen.replicas().partitions() > 0);
        countedPartitions = sightings.isrs.stream()
                .mapToInt(seen -> seen.replicas().partitions())
                .max()
                .orElse(0);
    }

    boolean isWatched() {
        return !partitions.isEmpty() || !sightings.isrs.isEmpty();
    }

    /** An earlier release's load test has an empty topic, which any watcher is taken to cover. */
    boolean isWatched(String topic) {
        return countsAllTopics || watchedTopics.contains(topic) || (topic.isEmpty() && isWatched());
    }

    /** Returns true if the watchers know of a partition that no writer has used. */
    boolean hasUnwrittenPartitions() {
        long written = writes.partitions.keySet().stream()
                .filter(name -> name.partition() >= 0 && isWatched(name.topic()))
                .count();
        return Math.max(partitions.size(), countedPartitions) > written;
    }

    boolean hitsOnlyControllers(FaultStep step) {
        return sightings.dedicatedControllers.containsAll(step.followers());
    }

    private boolean areAllNamed() {
        return !partitions.isEmpty()
                && partitions.size() >= countedPartitions
                && writes.topicSizes.keySet().stream().allMatch(this::isWatched);
    }

    /** Returns false if the nodes are known to host no replicas. */
    boolean hasReplicas(FaultStep step) {
        return step.followers().stream()
                .anyMatch(node -> !sightings.dedicatedControllers.contains(node)
                        && (!areAllNamed() || replicaHosts.contains(node)));
    }

    /** Returns false if the partition is known to be unaffected. A consumer group may also wait for its coordinator. */
    boolean concerns(FaultStep step, TopicPartition name) {
        return !hitsOnlyControllers(step)
                && (!partitions.containsKey(name) || partitions.get(name).isAffectedBy(step));
    }

    /** Returns how many partitions the nodes led, or null if that is unknown. */
    Integer countLed(FaultStep step) {
        if (partitions.isEmpty()) {
            return null;
        }

        return (int) step.faults().stream()
                .flatMap(fault -> partitions.values().stream()
                        .flatMap(partition -> partition.stateAt(fault.at()).stream())
                        .filter(state -> fault.nodes().contains(state.node())))
                .count();
    }

    Recovery after(FaultStep step) {
        if (!hasReplicas(step)) {
            return new Recovery(Moment.NEEDLESS, Moment.NEEDLESS, new LongSummaryStatistics());
        }

        Moment led = Moment.NEEDLESS;
        Moment inSync = Moment.NEEDLESS;
        var unwritable = new LongSummaryStatistics();
        boolean worksWithoutReplicas = false;
        for (var partition : partitions.entrySet()) {
            Moment own = partition.getValue().ledAfter(step);
            led = led.later(own);
            inSync = inSync.later(partition.getValue().inSyncAfter(step));
            worksWithoutReplicas |= acknowledgesBefore(writes.partitions.get(partition.getKey()), step, own);
            if (!own.equals(Moment.NEEDLESS)) {
                unwritable.accept(own.notBefore());
            }
        }

        // If no replica was seen to leave, the watcher may have ended before the nodes were fenced.
        inSync = inSync.equals(Moment.NEEDLESS) ? Moment.UNSEEN : inSync;
        led = led.equals(Moment.NEEDLESS) && !areAllNamed() ? Moment.UNSEEN : led;

        IsrCounts.Failover counted = counts.failover(step);
        long working = writes.partitions.values().stream()
                .filter(track -> acknowledgesBefore(track, step, counted.led()))
                .count();
        worksWithoutReplicas |= working > countedPartitions - counted.affected() && counted.affected() > 0;
        if (counted.affected() > 0) {
            unwritable.accept(counted.led().notBefore());
            unwritable.accept(counted.fencedAfter());
        }

        return new Recovery(
                combine(led, counted.led()),
                combine(inSync, counts.inSync(step)),
                worksWithoutReplicas ? new LongSummaryStatistics() : unwritable);
    }

    /** A request that was in flight at the fault can still be acknowledged. */
    private static boolean acknowledgesBefore(Track track, FaultStep step, Moment led) {
        long until = Math.max(step.at(), led.notBefore()) - Moment.LAG_MICROS;
        return track != null && track.progress.hasAny(step.lastAt() + Wait.MIN_STALL_MICROS, until);
    }

    private Moment combine(Moment named, Moment counted) {
        if (!named.isSeen()) {
            return new Moment(Math.max(named.notBefore(), counted.notBefore()), counted.by());
        }

        // The counts may cover further topics, and know the min ISR.
        boolean addsEvidence = counted.isSeen()
                && counted.notBefore() > named.by() + Moment.LAG_MICROS
                && !named.equals(Moment.NEEDLESS);
        return addsEvidence || (countedPartitions > partitions.size() && counted.isSeen())
                ? named.later(counted)
                : named;
    }

    /** Returns when the partition had a usable leader during a wait, or {@code NEVER}. */
    long ledDuring(FaultStep step, Recovery recovery, TopicPartition name, Wait wait) {
        if (!partitions.containsKey(name)) {
            return recovery.led().by();
        }

        PartitionLeaders partition = partitions.get(name);
        long led = wait.ended()
                ? partition.ledAt(wait.to())
                : partition.ledAfter(step).by();
        long lookedUntil = Math.min(wait.to() + Moment.LAG_MICROS, step.next() > wait.to() ? step.next() - 1 : NEVER);
        long seenLate = partition.ledAt(lookedUntil);
        long found = wait.ended() && seenLate != NEVER ? seenLate : led;
        return found > step.at() ? found : NEVER;
    }
}
