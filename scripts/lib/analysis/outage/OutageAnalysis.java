package scripts.lib.analysis.outage;

import java.io.File;
import java.time.Instant;
import java.util.*;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.events.Event;
import scripts.lib.faults.timeline.FaultTimeline;
import scripts.lib.faults.timeline.InjectedFault;

/** Finds, for each fault, the wait of each partition and the moments that divide it. */
public final class OutageAnalysis {
    private static final long NEVER = OutageStream.NEVER;
    private static final long NOTICEABLE = OutageWaits.NOTICEABLE;
    /** By how much the producer's own figure may differ from the events before it is worth a remark. */
    private static final double DIFFERENCE_MS = 50;

    /** A producer that is seen for less than this after a fault may not have felt it yet: leaders move in a second. */
    private static final long SHORT = 3_000_000;

    private final OutageMoments moments;
    private final OutageWaits waits;
    private final OutageCauses causes;
    private final List<GroupAnalysis> groups;
    private final List<List<InjectedFault>> faults;
    private final long lastSign;
    private final Looks looks;
    private final Map<FaultTimeline.NodeTime, List<InjectedFault>> repeats;

    private OutageAnalysis(OutageStream stream) {
        moments = new OutageMoments(stream);
        causes = new OutageCauses(moments);
        waits = new OutageWaits(stream);
        faults = stream.timeline.faultsByStep(stream.nodes());
        long lastLoadSign = stream.loads.end().orElse(Long.MIN_VALUE);
        lastSign = stream.end() == NEVER && stream.loads.end().isPresent()
                ? lastLoadSign
                : Math.max(stream.end(), lastLoadSign);
        looks = stream.looks;
        repeats = stream.timeline.repeats();
        groups = stream.groups.keySet().stream()
                .map(group -> new GroupAnalysis(group, stream, moments, causes))
                .toList();
    }

    /** Returns what the events of a stream come to so far. */
    public static OutageFindings of(OutageStream stream) {
        return new OutageAnalysis(stream).findings();
    }

    /** Returns what the events of a file come to; damaged lines are left out. */
    public static OutageFindings of(File file) {
        OutageStream stream = new OutageStream();
        stream.read(file.toString());
        return of(stream);
    }

    private OutageFindings findings() {
        List<Outage> outages = new ArrayList<>();
        List<Proof> proofs = new ArrayList<>();
        for (List<InjectedFault> together : faults) {
            Recovery writes = WriteRecovery.of(together, waits.byPartition, causes);
            List<Outage> each = together.stream()
                    .map(fault -> new Case(fault, together).outage(outages, writes))
                    .toList();
            outages.add(Outage.of(each));
            proofs.add(prove(together, each));
        }
        List<OutageFindings.Stall> stalls = groups.stream()
                .flatMap(GroupAnalysis::unexplained)
                .sorted(Comparator.comparing(
                        (OutageFindings.Stall stall) -> -stall.gap().ms()))
                .toList();
        return new OutageFindings(outages, waits.availability(), unattributed(), stalls, proofs);
    }

    private Proof prove(List<InjectedFault> step, List<Outage> each) {
        long longestMicros = 0;
        long until = 0;
        for (InjectedFault fault : step) {
            for (var partition : waits.byPartition.entrySet()) {
                Stream<SendTimes.Wait> connected = causes.connected(fault, partition.getKey(), partition.getValue());
                longestMicros = Math.max(
                        longestMicros,
                        connected.mapToLong(SendTimes.Wait::length).max().orElse(0));
            }
            until = Math.max(
                    until, Math.max(fault.at() + SHORT, Objects.requireNonNullElse(moments.restored(fault), 0L)));
        }

        boolean keptController = each.stream().allMatch(outage -> outage.hasRemark("note.no-election"))
                && !moments.lacksQuorumAt(step.get(step.size() - 1).at());
        return new Proof(
                longestMicros / 1e3,
                waits.wasAlwaysWriting(step.get(0).at(), until),
                keptController,
                step.stream().flatMap(fault -> fault.followers().stream()).allMatch(moments::isDedicatedController),
                (moments.lastSeenOutOfSync(step.get(step.size() - 1))
                                - step.get(0).at())
                        / 1e3);
    }

    /** Returns the waits that no fault explains, the longest first. */
    private List<Gap> unattributed() {
        return waits.byPartition.entrySet().stream()
                .flatMap(entry -> causes.unexplained(entry.getKey(), entry.getValue(), NOTICEABLE).stream()
                        .map(wait -> new Division(wait).gap(entry.getKey(), null)))
                .sorted(Comparator.comparing(Gap::ms).reversed())
                .toList();
    }

    // ---- One fault ----

    /** A fault, the waits because of it, and the moments that divide all of them alike. */
    private final class Case {
        private final InjectedFault fault;
        /** All faults of the same step, including this one. */
        private final List<InjectedFault> step;

        private final Map<TopicPartition, SendTimes.Wait> caused = new TreeMap<>(OutageStream.BY_NAME);
        private final Optional<SendTimes.Wait> causedForAll;
        private final long until;
        private final OutageMoments.Election election;
        private final List<OutageMoments.NoQuorum> noQuorum;
        private final List<Outage.Note> notes = new ArrayList<>();

        Case(InjectedFault fault, List<InjectedFault> step) {
            this.fault = fault;
            this.step = step;
            waits.byPartition.forEach((partition, all) ->
                    causes.waitOf(fault, partition, all).ifPresent(wait -> caused.put(partition, wait)));
            causedForAll = causes.waitOf(fault, Gap.ALL, possibleForAll());
            long beforeOthersElection = moments.beforeOthersElection(fault);
            until = Math.min(beforeOthersElection, endOfWaits());
            election = moments.election(fault, beforeOthersElection);
            noQuorum = elected() == null
                    ? List.of()
                    : moments.noQuorum(fault, Event.micros(elected().at()));
        }

        private SendTimes.Waits possibleForAll() {
            boolean concernsAny =
                    waits.byPartition.keySet().stream().anyMatch(partition -> moments.concerns(fault, partition));
            return concernsAny ? waits.all : OutageCauses.notBegunBy(fault, waits.all);
        }

        private Outage.Elected elected() {
            return election.elected();
        }

        /** Returns until when a moment can end a wait: until the next fault after all of them ended. */
        private long endOfWaits() {
            if (!caused.values().stream().allMatch(SendTimes.Wait::ended)) return NEVER;
            long ended =
                    caused.values().stream().mapToLong(SendTimes.Wait::to).max().orElse(fault.at());
            return moments.beforeNext(Math.max(ended, fault.at()));
        }

        Outage outage(List<Outage> before, Recovery writes) {
            List<Gap> gaps = new ArrayList<>();
            caused.forEach((partition, wait) ->
                    gaps.add(divided(partition, wait, moments.ledDuring(fault, partition, wait, until))));
            List<Gap> felt = gaps.stream().filter(OutageAnalysis::isNoticeable).toList();
            Integer during = stillLasting(before);
            Integer moved = moments.countLed(fault);
            Long inSync = moments.inSync(fault);
            addNotes(during, gaps, felt, inSync);
            Outage.Moments recovery = recovery(writes, inSync);
            noteBounds(recovery);
            boolean hasReplicas = !moments.isWithoutReplicas(fault);
            return new Outage(
                    before.size() + 1,
                    new Outage.Fault(List.of(fault), during, moved, hasReplicas),
                    recovery,
                    gapOfAll(),
                    gaps,
                    groups.stream()
                            .flatMap(group -> group.of(fault, step).stream())
                            .toList(),
                    notes);
        }

        private Outage.Moments recovery(Recovery writes, Long inSync) {
            return new Outage.Moments(
                    OutageStream.instant(moments.restored(fault)),
                    elected(),
                    OutageStream.instant(moments.ledEverywhere(fault, until)),
                    writes.first(),
                    writes.last(),
                    OutageStream.instant(inSync));
        }

        /** Returns whether a partition waited because of the fault, and not only when its node was back. */
        private boolean isFirst(Gap gap) {
            return causes.isFirst(fault, Event.micros(gap.from()));
        }

        /** Returns the number of the first earlier fault whose outage still lasted. */
        private Integer stillLasting(List<Outage> before) {
            return before.stream()
                    .filter(outage -> outage.partitions().stream().anyMatch(this::lasted))
                    .map(Outage::number)
                    .findFirst()
                    .orElse(null);
        }

        private boolean lasted(Gap gap) {
            return Event.micros(gap.to()) > fault.at() && isNoticeable(gap);
        }

        // ---- Its phases ----

        /** Returns the time in which nothing was acknowledged; it ended where the first partition was back. */
        private Gap gapOfAll() {
            if (causedForAll.isEmpty()) return null;
            SendTimes.Wait wait = causedForAll.get();
            Long led = caused.entrySet().stream()
                    .filter(partition -> partition.getValue().to() == wait.to())
                    .findFirst()
                    .map(firstBack -> moments.ledDuring(fault, firstBack.getKey(), wait, until))
                    .orElse(null);
            SendTimes.Wait silence = new SendTimes.Wait(wait.previous(), wait.to(), wait.ended(), wait.previous());
            return divided(Gap.ALL, silence, led);
        }

        private Gap divided(TopicPartition partition, SendTimes.Wait wait, Long led) {
            Division division = new Division(wait);
            division.until(Gap.Phase.BEFORE, step.get(0).at());
            for (OutageMoments.NoQuorum time : noQuorum) {
                division.until(Gap.Phase.ELECT, time.from()); // the loss of the majority broke the election off
                division.until(Gap.Phase.QUORUM, time.to());
            }
            if (elected() != null && (!noQuorum.isEmpty() || !moments.keptControllerUntilReverted(fault))) {
                division.until(Gap.Phase.ELECT, Event.micros(elected().at()));
            }
            division.until(Gap.Phase.LEAD, led);
            division.end(Gap.Phase.ACK);
            return division.gap(partition, waits.measuredMs(partition, wait));
        }

        // ---- Its remarks ----

        private void addNotes(Integer during, List<Gap> gaps, List<Gap> felt, Long inSync) {
            moments.noElection(fault, election).ifPresent(notes::add);
            for (OutageMoments.NoQuorum time : noQuorum) note("note.quorum", (time.to() - fault.at()) / 1e6);
            if (during != null) note("note.during", during);
            repeats.getOrDefault(new FaultTimeline.NodeTime(fault.node(), fault.at()), List.of()).stream()
                    .findFirst()
                    .ifPresent(repeat -> note("note.repeated", (repeat.at() - fault.at()) / 1e6));
            noteProducer(gaps, felt);
            noteWatchers(inSync);
        }

        private void noteProducer(List<Gap> gaps, List<Gap> felt) {
            Optional<Double> precisionMs = waits.precisionOfEstimateMs(fault);
            if (precisionMs.isPresent()) {
                note("note.estimated", precisionMs.get() / 1e3);
            } else if (!waits.hasWriter()) {
                note("note.no-producer");
            } else if (lastSign <= fault.at()) {
                note("note.no-sign");
            } else if (!waits.wasWriting(fault.at())) {
                note("note.no-writer");
            } else if (felt.isEmpty() && lastSign - fault.at() < SHORT) {
                note("note.too-short", (lastSign - fault.at()) / 1e6);
            } else if (felt.isEmpty()) {
                note("note.no-outage");
            } else if (felt.stream().noneMatch(this::isFirst)) {
                note("note.only-back", fault.subject());
            }
            long lasting = gaps.stream().filter(gap -> !gap.ended()).count();
            if (lasting > 0) note("note.not-ended", lasting, gaps.size());
            felt.stream()
                    .filter(gap -> gap.measuredMs() != null && Math.abs(gap.measuredMs() - gap.ms()) > DIFFERENCE_MS)
                    .findFirst()
                    .ifPresent(gap -> note("note.measured", gap.measuredMs(), gap.name()));
        }

        private void noteWatchers(Long inSync) {
            if (!moments.isrsWereWatched()) {
                note("note.nobody-watched");
            } else if (!moments.leadersWereWatched()) {
                note("note.coarse-leaders");
            }
            if (inSync == null && moments.isrsWereWatched() && !moments.isWithoutReplicas(fault)) {
                boolean restored = moments.restored(fault) != null;
                note(restored ? "note.not-in-sync" : "note.not-restored", fault.subject());
            }
        }

        private void noteBounds(Outage.Moments recovery) {
            noteBound(
                    Outage.Note.ELECTED_BY, elected() == null ? null : elected().at());
            noteBound(Outage.Note.LED_BY, recovery.led());
            noteBound(Outage.Note.IN_SYNC_BY, recovery.inSync());
        }

        private void noteBound(String key, Instant seen) {
            if (seen != null) {
                long seenAt = Event.micros(seen);
                looks.blindSince(fault.at(), seenAt)
                        .ifPresent(since -> note(key, (since - fault.at()) / 1e6, (seenAt - fault.at()) / 1e6));
            }
        }

        private void note(String key, Object... args) {
            notes.add(new Outage.Note(key, args));
        }
    }

    private static boolean isNoticeable(Gap gap) {
        return gap.ms() * 1000 >= NOTICEABLE;
    }
}
