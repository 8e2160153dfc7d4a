package scripts.lib.analysis.events;

import static scripts.lib.core.parsed.RunEvent.UNKNOWN;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventReader;
import scripts.lib.core.parsed.EventParser;
import scripts.lib.core.parsed.GroupEvent;
import scripts.lib.core.parsed.RunEvent;
import scripts.lib.core.parsed.RunEvent.Coverage;
import scripts.lib.core.parsed.RunEvent.Stall;
import scripts.lib.faults.timeline.FaultTimeline;

/** Collects what the events of a run say about its faults and their impact. They may arrive in any order, and twice. */
public final class RunEvidence {
    private static final int USUAL_VOTERS = 3;

    /** A smaller difference between two clocks can't hide a stall. */
    private static final long MAX_CLOCK_ERROR_MICROS = scripts.lib.core.writes.Stall.MIN_MS * 1_000;

    /** The highest offset that a partition had acknowledged at a time. */
    public record Written(long at, long offset) {}

    /**
     * The evidence so far, including that of earlier releases.
     *
     * @param writers the intervals of each writer, in their order
     * @param sightings in chronological order
     * @param previousLooks tells when a watcher had last seen the previous state, or returns {@link RunEvent#UNKNOWN}
     */
    public record Facts(
            List<List<Coverage>> writers,
            List<Stall> stalls,
            List<RunEvent.Sighting> sightings,
            ToLongFunction<RunEvent.Look> previousLooks,
            Set<Doubt> doubts) {}

    public final FaultTimeline timeline = new FaultTimeline();

    /** For the user's own group, these are its deliveries. */
    public final Map<String, GroupEvents> groups = new TreeMap<>();

    /** The commits of the user's own groups. */
    public final Map<String, GroupEvents> witnessedCommits = new HashMap<>();

    /** When the lab asked the user's own groups to stop. */
    public final Map<String, Long> stops = new HashMap<>();

    public final Map<TopicPartition, Written> written = new HashMap<>();

    /** The intervals of the load tests that didn't measure their stalls, by their ends. */
    public final NavigableMap<Long, RunEvent.LoadWindow> plainLoadWindows = new TreeMap<>();

    /** Maps the time of each fault to the time of its event, by which its command had confirmed it. */
    public final Map<Long, Long> reportTimes = new HashMap<>();

    /** The time from which the stalls of a group count, if the lab has waited for the end of its start. */
    public final Map<String, Long> settled = new HashMap<>();

    public final Set<String> labRuns = new HashSet<>();
    public final Set<String> clusterIds = new TreeSet<>();

    private final Map<RunEvent.Writer, NavigableMap<Long, Coverage>> coverages = new HashMap<>();
    private final Set<Stall> stalls = new LinkedHashSet<>();
    private final Set<RunEvent.Sighting> sightings = new LinkedHashSet<>();
    private final FailedSends failedSends = new FailedSends();
    private final OlderEvents older = new OlderEvents();
    private final LineOrder order = new LineOrder();
    private final Set<Doubt> doubts = EnumSet.noneOf(Doubt.class);
    private final Set<String> declaredClients = new HashSet<>();
    private final GroupEvents.Detail detail;
    private final boolean keepsGroups;
    private int voters = USUAL_VOTERS;
    private long version;
    private boolean hasClientFaults;

    public RunEvidence() {
        this(GroupEvents.Detail.EVERY_RECORD);
    }

    public RunEvidence(GroupEvents.Detail detail) {
        this.detail = detail;
        keepsGroups = detail != GroupEvents.Detail.NONE;
    }

    /** Reads a JSON Lines file, or stdin for {@code -}. Returns the lines that are damaged. */
    public List<EventReader.Damage> read(String file) {
        List<EventReader.Damage> damaged = new ArrayList<>();
        Consumer<Event> events = event -> {
            if (!event.isOfLedger()) {
                add(file, event);
            }
        };

        EventReader reader = new EventReader(events, damaged::add);
        try (InputStream in = file.equals("-") ? TextFile.decode(System.in) : TextFile.open(new File(file))) {
            reader.readAll(in);
        } catch (IOException e) {
            throw new Cli.Exit(Cli.USAGE, "Cannot read " + file + ": " + TextFile.describeError(e) + ".");
        }

        if (!damaged.isEmpty()) {
            add(Doubt.DAMAGED_LINES);
        }
        if (reader.hasUnfinishedLine()) {
            add(Doubt.UNFINISHED_LINE);
        }
        return damaged;
    }

    public void add(Doubt doubt) {
        version += doubts.add(doubt) ? 1 : 0;
    }

    /**
     * Adds an event, and returns its typed form.
     *
     * @param input identifies the file, whose order of lines may reveal a wrong clock
     * @throws IllegalArgumentException if the event is damaged
     */
    public RunEvent add(Object input, Event event) {
        RunEvent parsed = EventParser.parseForTimeline(event);
        timeline.accept(parsed);
        order.add(input, event, parsed);
        event.clusterId().ifPresent(clusterIds::add);

        boolean isOlder = older.add(parsed);
        failedSends.add(parsed);
        hasClientFaults |= isClientFault(parsed);
        switch (parsed) {
            case RunEvent.Ack ack
            when keepsGroups ->
                written.merge(ack.send().partition(), new Written(ack.send().at(), ack.offset()), RunEvidence::later);
            case Coverage coverage ->
                coverages
                        .computeIfAbsent(coverage.writer(), _ -> new TreeMap<>())
                        .put(coverage.number(), coverage);
            case Stall stall when !isOlder -> stalls.add(stall);
            case RunEvent.LoadWindow window when !window.recordsStalls() -> plainLoadWindows.put(window.to(), window);
            case RunEvent.NodeChange change -> reportTimes.merge(change.at(), change.reportedAt(), Math::max);
            case RunEvent.Sighting sighting -> sightings.add(sighting);
            case RunEvent.Group member
            when keepsGroups -> {
                eventsOf(groups, member.group());
                member.change().ifPresent(change -> addProgress(groups, member.group(), change));
            }
            case RunEvent.Witnessed(String group, boolean isCommit, var records)
            when keepsGroups -> {
                eventsOf(isCommit ? groups : witnessedCommits, group);
                addProgress(isCommit ? witnessedCommits : groups, group, records);
            }
            case RunEvent.Stopping(long at, String group) -> stops.put(group, at);
            case RunEvent.Settled(long at, String group) -> settled.merge(group, at, Math::min);
            case RunEvent.Experiment experiment -> {
                labRuns.add(experiment.run());
                declaredClients.addAll(experiment.clients());
                voters = experiment.voters() > 0 ? experiment.voters() : voters;
            }
            default -> {}
        }

        boolean isPerRecord = parsed instanceof RunEvent.Ack || parsed instanceof RunEvent.Group;
        version += isPerRecord && !isOlder && !keepsGroups ? 0 : 1;
        return parsed;
    }

    private GroupEvents eventsOf(Map<String, GroupEvents> byGroup, String group) {
        return byGroup.computeIfAbsent(group, _ -> new GroupEvents(detail));
    }

    private void addProgress(Map<String, GroupEvents> byGroup, String group, GroupEvent event) {
        eventsOf(byGroup, group).add(event);
        // Such a clock shortens every stall by its error.
        if (event instanceof GroupEvent.Processed records
                && records.sentMicros() - records.timeMicros() > MAX_CLOCK_ERROR_MICROS) {
            add(Doubt.CLOCKS);
        }
    }

    private static boolean isClientFault(RunEvent event) {
        return switch (event) {
            case RunEvent.Group member ->
                member.state().equals("killed") || member.state().equals("paused");
            case RunEvent.WireFault(long hits) -> hits > 0;
            default -> false;
        };
    }

    /** In a pipeline, a killed member may only mark the end, and nothing waits for the clients to recover. */
    public boolean hasLabsClientFaults() {
        return hasClientFaults && !labRuns.isEmpty();
    }

    public Collection<RunEvent.GivenUp> givenUp() {
        return failedSends.all();
    }

    private static Written later(Written one, Written other) {
        return other.at > one.at || (other.at == one.at && other.offset > one.offset) ? other : one;
    }

    /** Returns a number that changes whenever an analysis could have another result. */
    public long version() {
        return version;
    }

    /** Returns the number of voters, for the case that no watcher names them. */
    public int voters() {
        return voters;
    }

    public Facts facts() {
        Set<Doubt> found = EnumSet.copyOf(doubts);
        Map<RunEvent.Writer, List<Coverage>> writers = new HashMap<>();
        coverages.forEach((writer, intervals) -> writers.put(writer, new ArrayList<>(intervals.values())));
        List<Stall> allStalls = new ArrayList<>(stalls);
        older.upgradeWriters(
                coverages.keySet().stream().map(RunEvent.Writer::run).collect(Collectors.toSet()),
                coverage -> writers.computeIfAbsent(coverage.writer(), _ -> new ArrayList<>())
                        .add(coverage),
                allStalls::add,
                found);

        checkWriters(writers.values(), found);
        boolean lacksProducer = declaredClients.contains(RunEvent.Experiment.PRODUCER) && writers.isEmpty();
        boolean lacksConsumers =
                declaredClients.contains(RunEvent.Experiment.CONSUMERS) && keepsGroups && groups.isEmpty();
        if (lacksProducer || lacksConsumers) {
            found.add(Doubt.MISSING_CLIENT);
        }
        if (order.hasMissingLines()) {
            found.add(Doubt.MISSING_LINES);
        }

        // The lab has only one clock, whose steps show in the intervals of its writers.
        if (order.hasWrongClock() && labRuns.isEmpty()) {
            found.add(Doubt.CLOCKS);
        }

        List<RunEvent.Sighting> seen = sightings.stream()
                .sorted(Comparator.comparingLong(RunEvent.Sighting::at))
                .toList();
        ToLongFunction<RunEvent.Look> olderLooks = OlderEvents.previousLooks(seen);

        // If a line is lost, the state that a watcher had seen before isn't the one that the events show.
        boolean hasLostLines = found.contains(Doubt.MISSING_LINES) || found.contains(Doubt.DAMAGED_LINES);
        ToLongFunction<RunEvent.Look> looks =
                look -> look.isOlder() ? olderLooks.applyAsLong(look) : look.previousSeen();
        return new Facts(List.copyOf(writers.values()), allStalls, seen, hasLostLines ? _ -> UNKNOWN : looks, found);
    }

    /** A writer's intervals are numbered, follow each other by a clock that can't be set, and count its stalls. */
    private void checkWriters(Collection<List<Coverage>> writers, Set<Doubt> found) {
        Map<List<String>, Long> stallCounts = stalls.stream()
                .collect(Collectors.groupingBy(
                        stall -> List.of(stall.writer(), stall.partition().topic()), Collectors.counting()));
        for (List<Coverage> intervals : writers) {
            Coverage last = intervals.getLast();
            long stallCount = stallCounts.getOrDefault(
                    List.of(last.writer().name(), last.writer().topic()), 0L);
            if (last.number() > intervals.size() || stallCount < last.stallsSoFar()) {
                found.add(Doubt.MISSING_LINES);
            }
            if (!last.isLast()) {
                found.add(Doubt.UNFINISHED_WRITER);
            }

            for (int i = 1; i < intervals.size(); i++) {
                Coverage before = intervals.get(i - 1);
                Coverage next = intervals.get(i);
                if (next.number() == before.number() + 1
                        && Math.abs(next.from() - before.to()) > LineOrder.TOLERANCE_MICROS) {
                    found.add(Doubt.CLOCKS);
                }
            }
        }
    }
}
