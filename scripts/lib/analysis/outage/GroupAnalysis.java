package scripts.lib.analysis.outage;

import java.util.*;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.clients.group.GroupEvent;
import scripts.lib.clients.group.GroupHistory;
import scripts.lib.faults.timeline.InjectedFault;

/** Finds what each fault cost a consumer group. */
final class GroupAnalysis {
    private final String group;
    private final OutageMoments moments;
    private final OutageCauses causes;
    private final GroupHistory history = new GroupHistory();
    private final Map<Integer, List<GroupHistory.Owner>> owners;
    private final Map<String, List<SendTimes.Wait>> commits = new TreeMap<>();
    private final GroupStalls stalls;

    GroupAnalysis(String group, OutageStream stream, OutageMoments moments, OutageCauses causes) {
        this.group = group;
        this.moments = moments;
        this.causes = causes;
        Collection<GroupEvent> events = stream.groups.get(group);
        List<GroupHistory.Wait> waits = events.stream()
                .sorted(Comparator.comparingLong(GroupEvent::timeMicros)
                        .thenComparing(GroupEvent.Processed.class::isInstance))
                .flatMap(event -> history.accept(event).stream())
                .toList();
        long lastSign =
                events.stream().mapToLong(GroupEvent::reportedMicros).max().orElse(0);
        owners = history.owners();
        history.lateCommits(lastSign).forEach(this::add);
        stalls = new GroupStalls(history, waits, stream, lastSign);
    }

    private void add(GroupHistory.LateCommit commit) {
        commits.computeIfAbsent(commit.member(), member -> new ArrayList<>())
                .add(new SendTimes.Wait(
                        commit.fromMicros(), commit.toMicros(), commit.hasResponse(), commit.fromMicros()));
    }

    /** Returns what a fault cost the group; nothing if the group did not work then. */
    Optional<GroupOutage> of(InjectedFault fault, List<InjectedFault> step) {
        Case found = new Case(fault, step);
        return found.caused.isEmpty() ? Optional.empty() : Optional.of(found.outage());
    }

    /** Returns the stalls of a second or more that no fault explains. */
    Stream<OutageFindings.Stall> unexplained() {
        return stalls.byPartition.entrySet().stream()
                .flatMap(entry -> causes.unexplained(Gap.ALL, entry.getValue()::stream, GroupStalls.BEHIND).stream()
                        .map(wait -> new Division(wait).gap(entry.getKey(), null)))
                .map(stall -> new OutageFindings.Stall(group, stall));
    }

    private final class Case {
        private final InjectedFault fault;
        /** All faults of the same step, including this one. */
        private final List<InjectedFault> step;

        private final long beforeOthersElection;
        private final Map<TopicPartition, SendTimes.Wait> caused = new TreeMap<>(OutageStream.BY_NAME);

        Case(InjectedFault fault, List<InjectedFault> step) {
            this.fault = fault;
            this.step = step;
            beforeOthersElection = moments.beforeOthersElection(fault);
            stalls.byPartition.forEach((name, all) ->
                    causes.waitOf(fault, Gap.ALL, all::stream).ifPresent(wait -> caused.put(name, wait)));
        }

        GroupOutage outage() {
            List<Gap> partitions = new ArrayList<>();
            Map<TopicPartition, GroupOutage.Lag> lags = new HashMap<>();
            caused.forEach((name, wait) -> {
                partitions.add(divided(name, wait));
                lags.put(name, lag(Stream.of(name)));
            });
            lags.put(Gap.ALL, lag(caused.keySet().stream()));
            Gap all = causes.waitOf(fault, Gap.ALL, stalls.all::stream)
                    .map(wait -> divided(Gap.ALL, wait))
                    .orElse(null);
            return new GroupOutage(group, recovery(), all, partitions, lags);
        }

        // ---- Its moments ----

        private GroupOutage.Moments recovery() {
            List<Recovery> partitions = new ArrayList<>();
            long stalledUntilMicros = fault.at();
            for (TopicPartition name : stalls.byPartition.keySet()) {
                Optional<SendTimes.Wait> last = lastStall(name);
                if (last.isPresent()) {
                    partitions.add(Recovery.at(Recovery.endMicros(last.get())));
                    stalledUntilMicros = Math.max(stalledUntilMicros, last.get().to());
                }
            }

            Recovery processing = Recovery.ofPartitions(partitions);
            return new GroupOutage.Moments(
                    OutageStream.instant(committed()),
                    OutageStream.instant(history.lastRebalanceEndMicros(fault.at(), stalledUntilMicros)),
                    processing.first(),
                    processing.last());
        }

        /** Considers the stalls of the outage, and also the reported stall, which can follow the node's return. */
        private Optional<SendTimes.Wait> lastStall(TopicPartition name) {
            Stream<SendTimes.Wait> outageStalls = step.stream()
                    .flatMap(each -> causes.outageStalls(each, Gap.ALL, stalls.byPartition.get(name)::stream).stream());
            Stream<SendTimes.Wait> reported =
                    Stream.ofNullable(caused.get(name)).filter(wait -> wait.length() >= OutageWaits.NOTICEABLE);

            return Stream.concat(outageStalls, reported).max(Comparator.comparingLong(Recovery::endMicros));
        }

        /** Returns when the commit that was the latest had its answer; null if none was late, or it had none. */
        private Long committed() {
            return commits.values().stream()
                    .flatMap(all -> causes.waitOf(fault, Gap.ALL, all::stream).stream())
                    .max(Comparator.comparingLong(SendTimes.Wait::length))
                    .filter(SendTimes.Wait::ended)
                    .map(SendTimes.Wait::to)
                    .orElse(null);
        }

        private GroupOutage.Lag lag(Stream<TopicPartition> names) {
            long behind = names.mapToLong(this::behindUntil).max().orElse(0);
            return new GroupOutage.Lag(behind > 0, behind == 0 ? null : OutageStream.instant(behind));
        }

        private long behindUntil(TopicPartition name) {
            return causes.connected(fault, Gap.ALL, stalls.byPartition.get(name)::stream)
                    .filter(wait -> wait.length() >= OutageWaits.NOTICEABLE)
                    .mapToLong(wait -> stalls.behindUntil(name, wait))
                    .max()
                    .orElse(0);
        }

        // ---- Its phases ----

        /** Divides a stall at the moments in which what it waited for was there, in the order of time. */
        private Gap divided(TopicPartition name, SendTimes.Wait wait) {
            Division division = new Division(wait);
            division.until(Gap.Phase.BEFORE, fault.at());
            momentsOf(name, wait).entrySet().stream()
                    .sorted(Map.Entry.comparingByValue())
                    .forEach(moment -> division.until(moment.getKey(), moment.getValue()));
            division.end(Gap.Phase.RECORD);
            return division.gap(name, null);
        }

        private Map<Gap.Phase, Long> momentsOf(TopicPartition name, SendTimes.Wait wait) {
            GroupEvent.Processed end = stalls.endOf(wait);
            TopicPartition partition = end == null ? name : end.partition();
            List<GroupHistory.Owner> given = owners.getOrDefault(partition.partition(), List.of()).stream()
                    .filter(owner -> owner.member() != null && owner.fromMicros() <= wait.to())
                    .toList();
            Map<Gap.Phase, Long> found = new EnumMap<>(Gap.Phase.class);
            found.put(Gap.Phase.LEAD, moments.ledDuring(fault, partition, wait, beforeOthersElection));
            found.put(Gap.Phase.OWNER, last(given.stream().map(GroupHistory.Owner::fromMicros)));
            found.put(Gap.Phase.COMMIT, committed(given, wait));
            found.values().removeIf(Objects::isNull);
            return found;
        }

        private Long last(Stream<Long> moments) {
            return moments.filter(moment -> moment > fault.at())
                    .max(Comparator.naturalOrder())
                    .orElse(null);
        }

        /** Returns when an owner last had an answer to a late commit, before another one was given its partition. */
        private Long committed(List<GroupHistory.Owner> given, SendTimes.Wait wait) {
            List<Long> answered = new ArrayList<>();
            for (int i = 0; i < given.size(); i++) {
                GroupHistory.Owner owner = given.get(i);
                long until = i + 1 < given.size() ? given.get(i + 1).fromMicros() : wait.to();
                commits.getOrDefault(owner.member(), List.of()).stream()
                        .filter(commit -> commit.ended() && commit.to() > owner.fromMicros() && commit.to() <= until)
                        .forEach(commit -> answered.add(commit.to()));
            }
            return last(answered.stream());
        }
    }
}
