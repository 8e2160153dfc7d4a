package scripts.lib.analysis.outage;

import static scripts.lib.faults.timeline.FaultTimeline.NEVER;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.analysis.events.Doubt;
import scripts.lib.analysis.events.GroupEvents;
import scripts.lib.analysis.events.RunEvidence;
import scripts.lib.clients.group.GroupHistory;
import scripts.lib.core.parsed.GroupEvent;

/** Finds what each fault cost a consumer group. */
final class GroupAnalysis {
    private static final Range UNKNOWN = Range.upTo(NEVER, Range.Lack.CONSUMERS);

    private final String group;
    private final Replication replication;
    private final GroupHistory history = new GroupHistory();
    private final Map<Integer, List<GroupHistory.Owner>> owners;
    private final Map<String, Track> commits = new TreeMap<>();
    private final GroupStalls stalls;
    private final Map<TopicPartition, Set<Wait>> explained = new HashMap<>();
    /** A wrong clock or a lost line looks like a record that has waited. */
    private final boolean isDoubtful;

    private final long firstSign;
    private final long lastSign;
    private final Optional<Long> stop;

    /** Only for the user's own group, whose commits give the highest values. Its deliveries give the lowest. */
    private final Optional<GroupAnalysis> ofCommits;

    GroupAnalysis(String group, RunEvidence evidence, Writes writes, Replication replication, Set<Doubt> doubts) {
        this(group, evidence.groups.get(group), evidence, writes, replication, doubts);
    }

    private GroupAnalysis(
            String group,
            GroupEvents source,
            RunEvidence evidence,
            Writes writes,
            Replication replication,
            Set<Doubt> doubts) {
        isDoubtful = !Collections.disjoint(doubts, Set.of(Doubt.CLOCKS, Doubt.MISSING_LINES, Doubt.DAMAGED_LINES));
        this.group = group;
        this.replication = replication;
        ofCommits = Optional.ofNullable(evidence.witnessedCommits.get(group))
                .filter(committed -> committed != source)
                .map(committed -> new GroupAnalysis(group, committed, evidence, writes, replication, doubts));
        history.measureFrom(evidence.settled.getOrDefault(group, 0L));

        Collection<GroupEvent> events = source.all();
        List<GroupHistory.Wait> waits = events.stream()
                .sorted(Comparator.comparingLong(GroupEvent::timeMicros)
                        .thenComparing(GroupEvent.Processed.class::isInstance))
                .flatMap(event -> history.accept(event).stream())
                .toList();
        firstSign = events.stream().mapToLong(GroupEvent::timeMicros).min().orElse(NEVER);
        stop = Optional.ofNullable(history.stopMicros()).or(() -> Optional.ofNullable(evidence.stops.get(group)));
        lastSign = events.stream().mapToLong(GroupEvent::reportedMicros).reduce(stop.orElse(0L), Math::max);
        owners = history.owners();
        history.lateCommits(lastSign)
                .forEach(commit -> commits.computeIfAbsent(commit.member(), _ -> new Track())
                        .add(new Wait(commit.fromMicros(), commit.toMicros(), commit.hasResponse())));
        long end = stop.orElse(Math.max(lastSign, writes.sending.previous(NEVER)));
        stalls = new GroupStalls(history, waits, writes, evidence.written, end);
    }

    /** Returns what a fault cost the group, or nothing if the group wasn't running then. */
    Optional<GroupOutage> of(Failover failover, long outageEnd) {
        Optional<Range> highest = ofCommits.map(commits ->
                commits.of(failover, outageEnd).map(GroupOutage::stall).orElse(UNKNOWN));
        return new Case(failover).outage(outageEnd).map(own -> own.withStall(between(own.stall(), highest)));
    }

    private static Range between(Range lowest, Optional<Range> highest) {
        return highest.map(
                        upper -> new Range(Math.min(lowest.least(), upper.most()), upper.most(), Range.Lack.PROCESSING))
                .orElse(lowest);
    }

    /** Returns the group's longest stall, with or without a fault. */
    Range longestStall() {
        return between(Range.exactly(history.stalls.longestMicros()), ofCommits.map(GroupAnalysis::longestStall));
    }

    String name() {
        return group;
    }

    Map<TopicPartition, Track> stallsByPartition() {
        return stalls.byPartition;
    }

    boolean hasEndedBefore(FaultStep step) {
        return lastSign < step.at();
    }

    Range slowestRecord() {
        Range own = isDoubtful ? UNKNOWN : Range.exactly(stalls.slowestRecord).max(longestUnexplained());
        return between(own, ofCommits.map(GroupAnalysis::slowestRecord));
    }

    /** Returns the stalls of a second or more that no fault explains. Call this after {@link #of} for all faults. */
    Stream<OutageFindings.Stall> unexplained() {
        return stalls.byPartition.keySet().stream()
                .flatMap(name -> unexplained(name)
                        .filter(wait -> wait.length() >= GroupStalls.BEHIND)
                        .map(wait -> new Division(wait).gap(name)))
                .map(stall -> new OutageFindings.Stall(group, stall));
    }

    Range longestUnexplained() {
        Range own = stalls.byPartition.keySet().stream()
                .flatMap(this::unexplained)
                .map(this::lengthOutsideFailover)
                .reduce(Range.ZERO, Range::max);
        return between(own, ofCommits.map(GroupAnalysis::longestUnexplained));
    }

    private Stream<Wait> unexplained(TopicPartition name) {
        Set<Wait> known = explained.getOrDefault(name, Set.of());
        return stalls.byPartition.get(name).waits().stream().filter(wait -> wait.isStall() && !known.contains(wait));
    }

    /** The records that arrive while a group shuts down aren't waiting for it. */
    private Range lengthOutsideFailover(Wait wait) {
        boolean isOver = wait.ended() || stop.isPresent();
        return isDoubtful ? UNKNOWN : new Range(wait.length(), isOver ? wait.length() : NEVER, Range.Lack.CONSUMERS);
    }

    private final class Case {
        private final Failover failover;
        private final FaultStep step;
        private final Map<TopicPartition, Failover.Waits> waits = new TreeMap<>(Writes.BY_NAME);
        private final Map<TopicPartition, Wait> longest = new TreeMap<>(Writes.BY_NAME);

        Case(Failover failover) {
            this.failover = failover;
            step = failover.step();
            stalls.byPartition.forEach((name, track) -> {
                Failover.Waits found = waitsOf(track);
                waits.put(name, found);
                failover.longest(found).ifPresent(wait -> longest.put(name, wait));
                found.all().filter(Wait::isStall).forEach(explained.computeIfAbsent(name, _ -> new HashSet<>())::add);
            });
        }

        private Failover.Waits waitsOf(Track track) {
            return failover.waitsOf(track, !replication.hitsOnlyControllers(step));
        }

        Optional<GroupOutage> outage(long outageEnd) {
            if (longest.isEmpty() && (firstSign > step.at() || lastSign < step.at())) {
                return Optional.empty();
            }

            List<Gap> partitions = new ArrayList<>();
            Map<TopicPartition, GroupOutage.Lag> lags = new HashMap<>();
            longest.forEach((name, wait) -> {
                partitions.add(divided(name, wait));
                lags.put(name, lag(Stream.of(name)));
            });
            lags.put(Gap.ALL, lag(longest.keySet().stream()));

            Gap all = failover.longest(waitsOf(stalls.all))
                    .map(wait -> divided(Gap.ALL, wait))
                    .orElse(null);
            return Optional.of(new GroupOutage(group, stall(outageEnd), recovery(), all, partitions, lags));
        }

        private Range stall(long outageEnd) {
            boolean hasStopped = owners.values().stream()
                    .flatMap(each ->
                            TimeIndex.between(each, step.at(), outageEnd, GroupHistory.Owner::fromMicros).stream())
                    .anyMatch(owner -> !owner.isGroupActive());
            Range range = hasStopped || lastSign < outageEnd || waits.isEmpty() ? UNKNOWN : Range.ZERO;
            for (Failover.Waits each : waits.values()) {
                range = each.all()
                        .filter(Wait::isStall)
                        .map(GroupAnalysis.this::lengthOutsideFailover)
                        .reduce(range, Range::max);
                if (each.during().stream().anyMatch(wait -> !wait.ended())) {
                    range = range.max(UNKNOWN);
                }
            }

            return range;
        }

        /**
         * Returns a partition's stalls until it had recovered. Those that the return of the nodes causes count only
         * alone.
         */
        private List<Wait> outageStalls(TopicPartition name) {
            List<Wait> first = waits.get(name)
                    .untilReturn()
                    .filter(wait -> wait.to() - Math.max(wait.from(), step.at()) >= Wait.MIN_STALL_MICROS)
                    .toList();
            return first.isEmpty()
                    ? Stream.ofNullable(longest.get(name)).filter(Wait::isStall).toList()
                    : first;
        }

        private GroupOutage.Moments recovery() {
            List<Wait> lastStalls = waits.keySet().stream()
                    .map(this::outageStalls)
                    .filter(found -> !found.isEmpty())
                    .map(List::getLast)
                    .toList();
            var ends = lastStalls.stream()
                    .mapToLong(wait -> wait.ended() ? wait.to() : NEVER)
                    .summaryStatistics();
            long stalledUntil = lastStalls.stream().mapToLong(Wait::to).reduce(step.at(), Math::max);
            Long stable = history.lastRebalanceEndMicros(step.at(), stalledUntil);

            return new GroupOutage.Moments(
                    Moment.instant(slowestCommitEnd()),
                    Moment.instant(stable == null ? NEVER : stable),
                    Moment.instant(ends.getMin()),
                    Moment.instant(lastStalls.isEmpty() ? NEVER : ends.getMax()));
        }

        /** Returns when the slowest commit got its response, or {@code NEVER}. */
        private long slowestCommitEnd() {
            return commits.values().stream()
                    .flatMap(track -> failover.longest(waitsOf(track)).stream())
                    .max(Comparator.comparingLong(Wait::length))
                    .filter(Wait::ended)
                    .map(Wait::to)
                    .orElse(NEVER);
        }

        private GroupOutage.Lag lag(Stream<TopicPartition> names) {
            long behind = names.flatMapToLong(
                            name -> outageStalls(name).stream().mapToLong(wait -> stalls.behindUntil(name, wait)))
                    .max()
                    .orElse(0);
            return new GroupOutage.Lag(behind > 0, behind == 0 ? null : Moment.instant(behind));
        }

        /** Divides a stall at the moments in which what it waited for was there, in the order of time. */
        private Gap divided(TopicPartition name, Wait wait) {
            GroupEvent.Processed end = stalls.endOf(wait);
            TopicPartition partition = end == null ? name : end.partition();
            List<GroupHistory.Owner> given = ownersDuring(partition, wait);

            Map<Gap.Phase, Long> moments = new EnumMap<>(Gap.Phase.class);
            moments.put(Gap.Phase.LEAD, replication.ledDuring(step, failover.recovery(), partition, wait));
            moments.put(Gap.Phase.OWNER, last(given.stream().map(GroupHistory.Owner::fromMicros)));
            moments.put(Gap.Phase.COMMIT, committed(given, wait));

            Division division = new Division(wait);
            division.until(Gap.Phase.BEFORE, step.at());
            moments.entrySet().stream()
                    .sorted(Map.Entry.comparingByValue())
                    .forEach(moment -> division.until(moment.getKey(), moment.getValue()));
            division.end(Gap.Phase.RECORD);
            return division.gap(name);
        }

        /** Returns the member that had the partition at the fault, and those that got it until the end of the wait. */
        private List<GroupHistory.Owner> ownersDuring(TopicPartition partition, Wait wait) {
            List<GroupHistory.Owner> all = owners.getOrDefault(partition.partition(), List.of());
            return Stream.concat(
                            TimeIndex.lastUntil(all, step.at(), GroupHistory.Owner::fromMicros).stream(),
                            TimeIndex.between(all, step.at(), wait.to(), GroupHistory.Owner::fromMicros).stream())
                    .filter(owner -> owner.member() != null)
                    .toList();
        }

        private long last(Stream<Long> moments) {
            return moments.filter(moment -> moment > step.at())
                    .max(Comparator.naturalOrder())
                    .orElse(NEVER);
        }

        /** Returns when an owner last had an answer to a late commit, before another one was given its partition. */
        private long committed(List<GroupHistory.Owner> given, Wait wait) {
            List<Long> answered = new ArrayList<>();
            for (int i = 0; i < given.size(); i++) {
                GroupHistory.Owner owner = given.get(i);
                long until = i + 1 < given.size() ? given.get(i + 1).fromMicros() : wait.to();
                List<Wait> own =
                        commits.getOrDefault(owner.member(), new Track()).waits();
                TimeIndex.between(own, Math.max(step.at(), owner.fromMicros()), until, Wait::to).stream()
                        .filter(Wait::ended)
                        .forEach(commit -> answered.add(commit.to()));
            }
            return last(answered.stream());
        }
    }
}
