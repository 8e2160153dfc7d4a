package scripts.lib.analysis.report;

import java.util.*;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.analysis.outage.OutageAnalysis;
import scripts.lib.analysis.outage.Track;
import scripts.lib.analysis.outage.Wait;
import scripts.lib.clients.group.GroupHistory;
import scripts.lib.core.parsed.GroupEvent;
import scripts.lib.core.parsed.RunEvent;
import scripts.lib.faults.model.MemberFault;

/** What consumers did, as far as the stream says so: records processed by time, and the history of each group. */
final class ConsumerGroups {
    private static final Map<String, scripts.lib.faults.model.Fault> FAULTS_BY_STATE =
            Map.of("killed", MemberFault.KILL_MEMBER, "paused", MemberFault.PAUSE_MEMBER);
    private static final int GROUPS = 50;
    private static final int MEMBERS = 500;
    /** Of a group: further partitions are counted, and have no history. */
    private static final int PARTITIONS = 2_000;
    /** Of a group: how often one may be given to a member, before its history ends. */
    private static final int ASSIGNED = 1_000_000;

    private static final int DRAWN_PARTITIONS = 48;
    private static final int DRAWN_REBALANCES = 1_000;
    private static final int DRAWN_OWNERS = 500;
    private static final int DRAWN_STALLS = 200;
    private static final long DRAWN_STALL_US = 1_000_000;
    private static final long NOBODY = -1;
    /** The group has stopped, or has not begun: nobody has to own anything. */
    private static final long STOPPED = -2;

    /** m-2 comes before m-10. */
    private static final Comparator<String> BY_NUMBER =
            Comparator.comparing(String::length).thenComparing(Comparator.naturalOrder());

    private final TimeBins processed = new TimeBins(1_000_000);
    private final TimeBins refusedCommits = new TimeBins(1_000_000);
    private final Map<String, Group> groups = new LinkedHashMap<>();
    private final Set<String> members = new HashSet<>();
    private final List<Fault> faults = new ArrayList<>();
    private long records;

    /** What was done to a member. */
    record Fault(long time, String member, String state) {
        scripts.lib.faults.model.Fault kind() {
            return FAULTS_BY_STATE.get(state);
        }
    }

    private static final class Group {
        private final GroupHistory history = new GroupHistory();

        private String topic = "";
        private int assigned;

        /** Returns the times in which not every partition had an owner, the last one until the end if it has none. */
        private Stream<Wait> rebalances(long end) {
            Stream<Wait> ended = history.unassignedPeriods().stream()
                    .filter(time -> !time.isStartup())
                    .map(time -> new Wait(time.fromMicros(), time.toMicros(), true));
            return Stream.concat(
                    ended, history.unassignedSinceMicros().stream().map(since -> new Wait(since, end, false)));
        }
    }

    void add(RunEvent.Group event) {
        Group group = group(event.group());
        switch (event.change().orElse(null)) {
            case GroupEvent.Processed records -> processed(group, records);
            case GroupEvent.Commit _ -> {}
            case GroupEvent.Change change -> {
                member(event);
                group.assigned += change.partitions().size();
                if (group.assigned <= ASSIGNED
                        && change.partitions().stream().allMatch(partition -> partition < PARTITIONS)) {
                    group.history.accept(change);
                }
            }
            case null -> member(event);
        }
    }

    /** For the user's own group, the deliveries stand in for the processed records. */
    void add(RunEvent.Witnessed event) {
        if (!event.isCommit()) {
            processed(group(event.group()), event.records());
        }
    }

    private void processed(Group group, GroupEvent.Processed event) {
        group.topic = event.partition().topic();
        if (event.partition().partition() < PARTITIONS) {
            group.history.accept(event);
        }
        long count = event.offsets().last() - event.offsets().first() + 1;
        processed.count(event.reportedMicros(), count);
        records += count;
    }

    void commitRefused(long timeUs) {
        refusedCommits.count(timeUs, 1);
    }

    private void member(RunEvent.Group event) {
        if (members.size() < MEMBERS) members.add(event.member());
        if (FAULTS_BY_STATE.containsKey(event.state()) && faults.size() < MEMBERS) {
            faults.add(new Fault(event.at(), event.member(), event.state()));
        }
    }

    /** Returns what was done to members, in the order of time. */
    List<Fault> faults() {
        return faults.stream().sorted(Comparator.comparingLong(Fault::time)).toList();
    }

    /** Returns the stalls that are long enough to be drawn, including one that hasn't ended. */
    static Stream<Wait> drawnStalls(Track partition) {
        return partition.waits().stream().filter(wait -> wait.length() >= DRAWN_STALL_US);
    }

    boolean hasGroups() {
        return !groups.isEmpty();
    }

    private Group group(String name) {
        boolean isListed = groups.size() < GROUPS || groups.containsKey(name);
        return groups.computeIfAbsent(isListed ? name : "others", group -> new Group());
    }

    // ---- The page ----

    /** Puts what the page draws of them, and says what of it is summed up. */
    void putInto(
            Map<String, Object> page,
            List<ReportTranslator.Text> summedUp,
            long end,
            OutageAnalysis analysis,
            LongToDoubleFunction seconds) {
        page.put("processed", processed.forPage(seconds));
        page.put("refusedCommits", refusedCommits.forPage(seconds));
        List<String> sorted = new ArrayList<>(members);
        sorted.sort(BY_NUMBER);
        if (members.size() == MEMBERS) sorted.add("others");
        page.put("members", sorted);
        page.put("memberFaults", faults(seconds));
        page.put("records", records);
        page.put("longestStall", Math.round(analysis.longestConsumerStall().least() / 1e3) / 1e3);
        Map<String, Integer> places = new HashMap<>();
        for (String member : sorted) places.put(member, places.size());
        page.put("owned", owned(owner -> numberOf(owner, places), analysis.consumerStalls(), seconds));
        LongestGaps rebalances = rebalances(end);
        page.put("rebalances", rebalances.forPage(seconds));
        if (processed.widthUs() > 1_000_000) {
            summedUp.add(ReportTranslator.Text.of("note.processed-intervals", processed.widthUs() / 1_000_000));
        }
        if (rebalances.leftOut() > 0 || groups.values().stream().anyMatch(ConsumerGroups::isSummedUp)) {
            summedUp.add(ReportTranslator.Text.of("note.many-rebalances"));
        }
    }

    private static boolean isSummedUp(Group group) {
        return group.assigned > ASSIGNED
                || group.history.owners().values().stream().anyMatch(owners -> owners.size() > 2 * DRAWN_OWNERS);
    }

    private static long numberOf(GroupHistory.Owner owner, Map<String, Integer> places) {
        if (owner.member() == null) return owner.isGroupActive() ? NOBODY : STOPPED;
        return places.getOrDefault(owner.member(), places.size() - 1);
    }

    private List<Map<String, Object>> faults(LongToDoubleFunction seconds) {
        return faults().stream()
                .map(fault -> Map.<String, Object>of(
                        "t", seconds.applyAsDouble(fault.time), "member", fault.member, "state", fault.state))
                .toList();
    }

    /** Returns until when records of every partition were processed that ever had any. */
    long processedUntil() {
        return groups.values().stream()
                .flatMap(group -> group.history.stalls.lastHandledMicros().stream())
                .min(Comparator.naturalOrder())
                .orElse(0L);
    }

    /** Returns the partitions that ever had an owner: those with stalls and changes first, if they are too many. */
    private List<Map<String, Object>> owned(
            ToLongFunction<GroupHistory.Owner> number,
            Map<String, Map<TopicPartition, Track>> stallsByGroup,
            LongToDoubleFunction seconds) {
        List<Map<String, Object>> partitions = new ArrayList<>();
        groups.forEach((name, group) -> {
            Map<Integer, List<GroupHistory.Owner>> owners = group.history.owners();
            Map<Integer, List<Wait>> stalls = new HashMap<>();
            stallsByGroup
                    .getOrDefault(name, Map.of())
                    .forEach((partition, track) -> drawnStalls(track)
                            .forEach(stalls.computeIfAbsent(partition.partition(), _ -> new ArrayList<>())::add));
            stalls.values().removeIf(List::isEmpty);

            Comparator<Integer> byInterest = Comparator.comparing((Integer p) -> !stalls.containsKey(p))
                    .thenComparing(p -> -owners.get(p).size())
                    .thenComparing(p -> p);
            for (int p : owners.keySet().stream()
                    .sorted(byInterest)
                    .limit(DRAWN_PARTITIONS - partitions.size())
                    .sorted()
                    .toList()) {
                StateChanges<Long> changes = new StateChanges<>(owner -> owner, DRAWN_OWNERS);
                owners.get(p).forEach(owner -> changes.add(owner.fromMicros(), number.applyAsLong(owner)));
                Map<String, Object> page = new HashMap<>(Map.of("group", name, "topic", group.topic, "p", p));
                page.put("x", StateChanges.times(changes.inOrder(), seconds));
                page.put("owner", StateChanges.values(changes.inOrder(), owner -> owner));
                page.put(
                        "stalls",
                        LongestGaps.of(stalls.getOrDefault(p, List.of()), DRAWN_STALLS)
                                .forPage(seconds));
                partitions.add(page);
            }
        });
        return partitions;
    }

    /** Returns the times in which not every partition of each group had an owner; those that overlap are one. */
    private LongestGaps rebalances(long end) {
        Deque<Wait> joined = new ArrayDeque<>();
        groups.values().stream()
                .flatMap(group -> group.rebalances(end))
                .sorted(Comparator.comparingLong(Wait::from))
                .forEach(next -> {
                    boolean overlaps =
                            !joined.isEmpty() && next.from() <= joined.getLast().to();
                    Wait first = overlaps ? joined.removeLast() : next;
                    joined.add(new Wait(first.from(), Math.max(first.to(), next.to()), first.ended() && next.ended()));
                });
        return LongestGaps.of(joined, DRAWN_REBALANCES);
    }
}
