package scripts.lib.analysis.outage;

import static scripts.lib.faults.timeline.FaultTimeline.NEVER;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.analysis.events.Doubt;
import scripts.lib.analysis.events.RunEvidence;
import scripts.lib.analysis.outage.OutageObjective.Figure;
import scripts.lib.analysis.outage.Range.Lack;
import scripts.lib.core.events.Event;
import scripts.lib.core.parsed.RunEvent;
import scripts.lib.faults.timeline.FaultTimeline;
import scripts.lib.faults.timeline.InjectedFault;

/** Puts together the outage of one step: its stalls and their phases, its figures and its remarks. */
final class OutageBuilder {
    /** What all steps of a run share. */
    record Run(
            RunEvidence evidence,
            Writes writes,
            Elections elections,
            Replication replication,
            List<GroupAnalysis> groups,
            Map<FaultTimeline.NodeTime, List<InjectedFault>> repeats,
            Set<Doubt> doubts) {}

    final FaultStep step;
    final Map<TopicPartition, Failover.Waits> waits = new TreeMap<>(Writes.BY_NAME);

    private final Run run;
    private final Elections.Outcome election;
    private final Elections.Outcome electionOfStall;
    private final Replication.Recovery recovery;
    private final Failover failover;
    private final Optional<LoadEstimate> estimate;
    private final List<Outage.Note> notes = new ArrayList<>();

    OutageBuilder(FaultStep step, Run run) {
        this.step = step;
        this.run = run;
        election = run.elections.after(step);
        electionOfStall = run.elections.shapingStallOf(step);
        recovery = run.replication.after(step);
        failover = new Failover(step, recovery);
        run.writes.partitions.forEach(
                (name, track) -> waits.put(name, failover.waitsOf(track, run.replication.concerns(step, name))));

        boolean isMeasured = run.writes.sending.hasAny(step.at(), step.at() + Failover.ONSET_MICROS);
        estimate = isMeasured ? Optional.empty() : LoadEstimate.of(step, run.evidence.plainLoadWindows);
    }

    /** @param during the number of an earlier fault whose outage still lasted, or null */
    Outage outage(int number, Integer during, WriteFigures.Background background) {
        WriteFigures writes = new WriteFigures(failover, waits, run.writes, run.replication, background);
        Map<TopicPartition, Wait> longest = new TreeMap<>(Writes.BY_NAME);
        waits.forEach((name, each) -> failover.longest(each).ifPresent(wait -> longest.put(name, wait)));
        estimate.ifPresent(found -> longest.put(Gap.UNKNOWN, found.longest()));

        List<Gap> gaps = new ArrayList<>();
        longest.forEach(
                (name, wait) -> gaps.add(divided(name, wait, run.replication.ledDuring(step, recovery, name, wait))));
        List<GroupOutage> groups = run.groups.stream()
                .flatMap(group -> group.of(failover, writes.outageEnd()).stream())
                .toList();
        Map<Figure, Range> figures = figures(writes);
        addNotes(during, gaps, figures.get(Figure.STALL));
        if (groups.isEmpty() && run.groups.stream().anyMatch(group -> group.hasEndedBefore(step))) {
            note("note.no-consumer");
        }

        RunEvent.Controller elected = election.elected();
        var estimatedEnd = estimate.map(found -> Event.instant(found.longest().to()));
        var moments = new Outage.Moments(
                Moment.instant(step.restored()),
                elected == null
                        ? null
                        : new Outage.Elected(elected.node(), elected.epoch(), Event.instant(elected.at())),
                recovery.led().seen(),
                estimatedEnd.orElse(writes.firstAck()),
                estimatedEnd.orElse(writes.lastAck()),
                recovery.inSync().seen());
        var fault = new Outage.Fault(
                step.faults(), during, run.replication.countLed(step), run.replication.hasReplicas(step));
        return new Outage(number, fault, moments, figures, gapOfAll(longest), gaps, groups, notes);
    }

    private Map<Figure, Range> figures(WriteFigures writes) {
        Range estimated = estimate.map(LoadEstimate::range).orElse(Range.ZERO);
        Map<Figure, Range> figures = new EnumMap<>(Figure.class);
        figures.put(Figure.STALL, estimated.max(writes.stall()));
        figures.put(Figure.CONTROLLER, election.led().since(step.at(), Lack.CONTROLLER_WATCHER));
        figures.put(Figure.LEADERS, recovery.led().since(step.at(), Lack.WATCHER));
        figures.put(Figure.FIRST_WRITABLE, writes.firstWritable());
        figures.put(Figure.ALL_WRITABLE, estimated.max(writes.allWritable()));
        figures.put(Figure.IN_SYNC, recovery.inSync().since(step.at(), Lack.WATCHER));

        Set<Doubt> doubts = run.doubts;
        if (doubts.contains(Doubt.CLOCKS) || doubts.contains(Doubt.MISSING_LINES) || !hasEffect()) {
            Lack ofLines = hasEffect() ? Lack.WHOLE_EVENTS : Lack.EFFECT;
            Lack lack = doubts.contains(Doubt.CLOCKS) ? Lack.ONE_CLOCK : ofLines;

            // A stall that was measured at the time of the fault depends on no other line.
            long measured = waits.values().stream()
                    .flatMap(Failover.Waits::all)
                    .filter(wait -> lack != Lack.ONE_CLOCK && wait.from() <= step.lastAt() + Failover.ONSET_MICROS)
                    .mapToLong(Wait::length)
                    .max()
                    .orElse(0);
            figures.replaceAll((figure, _) -> new Range(figure == Figure.STALL ? measured : 0, NEVER, lack));
        }
        return figures;
    }

    /** If the command couldn't confirm its effect, a watcher may have seen the node leave the ISRs. */
    private boolean hasEffect() {
        return step.faults().stream().noneMatch(run.evidence.timeline::isUnconfirmed)
                || recovery.inSync().notBefore() > step.at();
    }

    /** The stall of all partitions ended when the first one was back, so it shares that one's phases. */
    private Gap gapOfAll(Map<TopicPartition, Wait> longest) {
        boolean isAnyAffected =
                waits.isEmpty() || waits.keySet().stream().anyMatch(name -> run.replication.concerns(step, name));
        return failover.longest(failover.waitsOf(run.writes.all, isAnyAffected))
                .map(wait -> divided(
                        Gap.ALL,
                        wait,
                        longest.entrySet().stream()
                                .filter(partition ->
                                        Math.abs(partition.getValue().to() - wait.to()) < 2_000)
                                .mapToLong(firstBack ->
                                        run.replication.ledDuring(step, recovery, firstBack.getKey(), wait))
                                .findFirst()
                                .orElse(NEVER)))
                .orElse(null);
    }

    private Gap divided(TopicPartition partition, Wait wait, long led) {
        Division division = new Division(wait);
        division.until(Gap.Phase.BEFORE, step.at());
        for (Wait noQuorum : electionOfStall.noQuorum()) {
            // The loss of the majority has aborted the electionOfStall.
            division.until(Gap.Phase.ELECT, noQuorum.from());
            division.until(Gap.Phase.QUORUM, noQuorum.to());
        }
        if (electionOfStall.elected() != null && electionOfStall.isNeeded()) {
            division.until(Gap.Phase.ELECT, electionOfStall.elected().at());
        }

        division.until(Gap.Phase.LEAD, led);
        division.end(Gap.Phase.ACK);
        return division.gap(partition);
    }

    private void addNotes(Integer during, List<Gap> gaps, Range stall) {
        if (!hasEffect()) {
            note("note.no-effect");
        }

        election.remark().ifPresent(notes::add);
        election.noQuorum().forEach(time -> note("note.quorum", (time.to() - step.at()) / 1e6));
        if (during != null) {
            note("note.during", during);
        }
        run.repeats.getOrDefault(new FaultTimeline.NodeTime(step.first().node(), step.at()), List.of()).stream()
                .findFirst()
                .ifPresent(repeat -> note("note.repeated", (repeat.at() - step.at()) / 1e6));

        noteWrites(gaps, stall);
        if (!run.replication.isWatched()) {
            note("note.nobody-watched");
        } else if (!recovery.inSync().isSeen()) {
            note(
                    step.restored() == NEVER ? "note.not-restored" : "note.not-in-sync",
                    step.first().subject());
        }
    }

    private void noteWrites(List<Gap> gaps, Range stall) {
        long lasting = gaps.stream().filter(gap -> !gap.ended()).count();
        if (estimate.isPresent()) {
            note("note.estimated", estimate.get().precisionMicros() / 1e6);
        } else if (run.writes.writers.isEmpty() && run.writes.partitions.isEmpty()) {
            note("note.no-producer");
        } else if (lasting > 0) {
            note("note.not-ended", lasting, waits.size());
        } else if (!stall.isClose() && (stall.lack() == Lack.WRITER || stall.lack() == Lack.PARTITIONS)) {
            note(stall.lack() == Lack.WRITER ? "note.no-writer" : "note.unwritten");
        } else if (gaps.isEmpty() && stall.isBounded()) {
            note("note.no-outage");
        }

        if (!gaps.isEmpty()
                && estimate.isEmpty()
                && waits.values().stream()
                        .allMatch(each -> each.untilReturn().findAny().isEmpty())) {
            note("note.only-back", step.first().subject());
        }
    }

    private void note(String key, Object... args) {
        notes.add(new Outage.Note(key, args));
    }
}
