package scripts.lib.analysis.outage;

import static scripts.lib.faults.timeline.FaultTimeline.NEVER;

import java.io.File;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.analysis.events.Doubt;
import scripts.lib.analysis.events.RunEvidence;
import scripts.lib.analysis.outage.OutageObjective.Figure;
import scripts.lib.core.events.Event;
import scripts.lib.core.parsed.RunEvent;
import scripts.lib.faults.timeline.FaultTimeline;
import scripts.lib.faults.timeline.InjectedFault;

/** The one model of a run's failovers. The terminal, the gate, the report and the grades all present its results. */
public final class OutageAnalysis {
    /** Fewer stalls without a fault are incidents, and not the writer's usual latency. */
    private static final int MIN_USUAL_STALLS = 3;

    public final Writes writes;
    public final OutageFindings findings;

    private final List<GroupAnalysis> groups;
    private final boolean hasClientFaults;
    private final Collection<RunEvent.GivenUp> givenUp;
    private final Set<Doubt> doubts = EnumSet.noneOf(Doubt.class);

    public OutageAnalysis(RunEvidence evidence) {
        RunEvidence.Facts facts = evidence.facts();
        FaultTimeline timeline = evidence.timeline;
        Sightings sightings = new Sightings(facts);
        List<InjectedFault> faults = timeline.faults(sightings.nodes);
        doubts.addAll(facts.doubts());
        if (WatchersClock.isAnyWrong(evidence, sightings, faults)) {
            doubts.add(Doubt.CLOCKS);
        }

        writes = new Writes(facts);
        givenUp = evidence.givenUp();
        hasClientFaults = evidence.hasLabsClientFaults() && !writes.writers.isEmpty();
        var elections = new Elections(evidence, sightings, faults);
        var replication = new Replication(timeline, faults, sightings, elections, writes);
        groups = evidence.groups.keySet().stream()
                .map(group -> new GroupAnalysis(group, evidence, writes, replication, doubts))
                .toList();
        var run = new OutageBuilder.Run(evidence, writes, elections, replication, groups, timeline.repeats(), doubts);
        findings = analyze(FaultStep.allOf(timeline, sightings.nodes).stream()
                .map(step -> new OutageBuilder(step, run))
                .toList());
    }

    /** Returns what the events of a file come to. Damaged lines are left out. */
    public static OutageFindings of(File file) {
        RunEvidence evidence = new RunEvidence();
        evidence.read(file.toString());
        return new OutageAnalysis(evidence).findings;
    }

    /** Returns the longest stall of any consumer group, with or without a fault. */
    public Range longestConsumerStall() {
        return groups.stream().map(GroupAnalysis::longestStall).reduce(Range.ZERO, Range::max);
    }

    /** Returns the waits of each group's partitions, including those that haven't ended. */
    public Map<String, Map<TopicPartition, Track>> consumerStalls() {
        return groups.stream().collect(Collectors.toMap(GroupAnalysis::name, GroupAnalysis::stallsByPartition));
    }

    private OutageFindings analyze(List<OutageBuilder> builders) {
        Map<TopicPartition, Set<Wait>> explained = new HashMap<>();
        builders.forEach(builder -> builder.waits.forEach(
                (name, waits) -> waits.all().forEach(explained.computeIfAbsent(name, _ -> new HashSet<>())::add)));

        List<Gap> unattributed = new ArrayList<>();
        Range betweenFaults = Range.ZERO;
        for (var partition : writes.partitions.entrySet()) {
            for (Wait wait : partition.getValue().waits()) {
                if (!explained.getOrDefault(partition.getKey(), Set.of()).contains(wait)) {
                    unattributed.add(new Division(wait).gap(partition.getKey()));
                    betweenFaults = betweenFaults.max(partition.getValue().lengthOf(wait));
                }
            }
        }
        unattributed.sort(Comparator.comparing(Gap::ms).reversed());

        List<Outage> outages = outages(builders, unattributed, betweenFaults.least());
        List<OutageFindings.Stall> consumerStalls = groups.stream()
                .flatMap(GroupAnalysis::unexplained)
                .sorted(Comparator.comparing(
                        (OutageFindings.Stall stall) -> -stall.gap().ms()))
                .toList();
        betweenFaults = groups.stream().map(GroupAnalysis::longestUnexplained).reduce(betweenFaults, Range::max);

        // A stall counts even if it is unclear which fault has caused it.
        Range longest = writes.longestStall();
        if (outages.stream().allMatch(outage -> outage.figure(Figure.STALL).least() < longest.least())) {
            betweenFaults = betweenFaults.max(longest);
        }
        return new OutageFindings(
                outages,
                writes.availability(),
                unattributed,
                consumerStalls,
                betweenFaults,
                slowestRecord(outages, betweenFaults),
                doubts,
                hasClientFaults,
                new AbandonedRecords(givenUp, outages));
    }

    private List<Outage> outages(List<OutageBuilder> builders, List<Gap> unattributed, long unexplainedMicros) {
        Spans incidents = new Spans();
        unattributed.forEach(gap -> incidents.add(Event.micros(gap.from()), Event.micros(gap.to())));
        long usualMicros = incidents.count() < MIN_USUAL_STALLS
                ? 0
                : Math.round(2e3 * unattributed.get(unattributed.size() / 2).ms());
        List<Outage> outages = new ArrayList<>();

        // These earlier outages may still last. They are keyed by their numbers, and have the ends of their stalls.
        TreeMap<Integer, Long> lasting = new TreeMap<>();
        for (OutageBuilder builder : builders) {
            while (!lasting.isEmpty() && lasting.firstEntry().getValue() <= builder.step.at()) {
                lasting.pollFirstEntry();
            }

            Integer during = lasting.isEmpty() ? null : lasting.firstKey();
            Outage outage = builder.outage(
                    outages.size() + 1,
                    during,
                    new WriteFigures.Background(usualMicros, unexplainedMicros, during != null));
            outages.add(outage);
            outage.partitions().forEach(gap -> lasting.merge(outage.number(), Event.micros(gap.to()), Math::max));
        }

        return outages;
    }

    /** A record that had been sent into a stall that no writer measured would have waited for as long as that stall. */
    private Range slowestRecord(List<Outage> outages, Range betweenFaults) {
        Range range = writes.writers.isEmpty() ? Range.upTo(NEVER, Range.Lack.WRITER) : Range.exactly(writes.slowest);
        range = range.max(Range.upTo(betweenFaults.most(), betweenFaults.lack()));
        for (Outage outage : outages) {
            Range stall = outage.figure(Figure.STALL);
            range = range.max(Range.upTo(stall.most(), stall.lack())).max(outage.consumerStall());
        }
        return groups.stream().map(GroupAnalysis::slowestRecord).reduce(range, Range::max);
    }
}
