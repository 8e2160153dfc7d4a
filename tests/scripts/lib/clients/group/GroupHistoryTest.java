package scripts.lib.clients.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import scripts.lib.core.events.Event;
import scripts.lib.core.parsed.GroupEvent;
import support.PlantedRun;

/** Tests the owners, rebalances, stalls and record counts that are derived from a group's events. */
class GroupHistoryTest {
    private final GroupHistory history = new GroupHistory(2);
    private final ProcessedRecords records = new ProcessedRecords();
    private final PlantedRun run = new PlantedRun();

    private int leaderEpoch = 3;

    /** Passes the events that were added since the last call to the history and the record counter. */
    private void deliverEvents() {
        for (Map<String, Object> event : run.events) {
            GroupEvent groupEvent = GroupEvent.of(new Event(event)).orElseThrow();
            history.accept(groupEvent);
            if (groupEvent instanceof GroupEvent.Processed processed) {
                records.add(processed);
            }
        }
        run.events.clear();
    }

    /** Simulates the processing of an offset range at {@code second}. The sent time applies to the first record. */
    private void processed(int partition, int firstOffset, int lastOffset, int sentSecond, int second) {
        run.processed(second + 0.1, sentSecond, partition, lastOffset - firstOffset + 1)
                .with("offset", lastOffset, "epoch", leaderEpoch);
        deliverEvents();
    }

    private void assignment(int second, String member, Integer... partitions) {
        run.assignment(second, member, "assigned", partitions);
        deliverEvents();
    }

    private void member(int second, String member, String state) {
        run.member(second, member, "member", "state", state);
        deliverEvents();
    }

    private double longestStallSeconds() {
        return history.stalls.longestMicros() / 1e6;
    }

    private double unassignedSeconds(int index) {
        return history.unassignedPeriods().get(index).durationMicros() / 1e6;
    }

    /** The first member owns every partition until others join. Starting a run then would change the experiment. */
    @Test
    void isBalancedWhenAsManyMembersAsPossibleOwnAPartition() {
        assignment(1, "m-1", 0, 1);
        assertFalse(history.isBalanced(3));

        assignment(2, "m-2", 1);
        assertFalse(history.isBalanced(3), "m-1 hasn't released partition 1 yet");

        assignment(3, "m-1", 0);
        assertTrue(history.isBalanced(3));
        assertEquals("m-1: 0, m-2: 1", history.describeAssignment());
    }

    @Test
    void rebalanceLastsUntilEveryPartitionHasAnOwner() {
        member(0, "m-1", "start");
        assignment(1, "m-1", 0, 1);
        assertTrue(history.unassignedPeriods().get(0).isStartup());

        assignment(10, "m-1");
        assignment(12, "m-2", 1);
        assertEquals(Optional.of(10.0), history.unassignedSinceMicros().map(since -> since / 1e6 - micros(0) / 1e6));

        assignment(13, "m-1", 0);
        assertEquals(List.of(1.0, 3.0), List.of(unassignedSeconds(0), unassignedSeconds(1)));
        assertFalse(history.unassignedPeriods().get(1).isStartup());
    }

    private long micros(double second) {
        return new Event(Map.of("ts", run.ts(second))).time();
    }

    /** The paused member's records still wait, but that counts as a stall and not as unassigned time. */
    @Test
    void pausedMemberKeepsPartitionsUntilTheyAreReassigned() {
        assignment(1, "m-1", 0);
        assignment(1, "m-2", 1);
        processed(0, 0, 9, 2, 2);

        run.member(3, "m-1", "member", "state", "paused");
        assertEquals(Optional.empty(), GroupEvent.of(new Event(run.events.remove(0))));

        assignment(13, "m-2");
        assignment(14, "m-2", 0, 1);
        processed(0, 10, 19, 4, 15);
        assignment(20, "m-1"); // m-1 resumes and learns that it has lost its partition.

        assertEquals(1, unassignedSeconds(1), "the period starts when m-2 releases its partition");
        assertEquals(11, longestStallSeconds());
        List<GroupHistory.Owner> owners = history.owners().get(0);
        assertEquals("m-2", owners.get(owners.size() - 1).member());
        assertEquals(2, owners.size(), "partition 0 always had an owner");
    }

    @Test
    void ignoresPartitionsReleasedDuringShutdown() {
        member(0, "m-1", "start");
        assignment(1, "m-1", 0, 1);
        assignment(9, "m-1");
        member(10, "m-1", "end");

        assertEquals(1, history.unassignedPeriods().size(), "only the startup counts as unassigned");
        assertEquals(micros(10), history.stopMicros());
        assertFalse(history.owners().get(0).get(2).isGroupActive());

        member(11, "m-2", "killed");
        assertEquals(
                List.of(micros(10), Optional.empty()), List.of(history.stopMicros(), history.unassignedSinceMicros()));
    }

    @Test
    void duplicatesCountNeitherAsStallNorAsDistinctRecords() {
        processed(0, 100, 109, 0, 1);
        processed(0, 105, 109, 0, 61); // No new records waited during this minute.

        assertEquals(List.of(15L, 10L), List.of(records.count(), records.distinctCount()));
        assertEquals(0, longestStallSeconds());

        processed(0, 110, 119, 50, 62);
        assertEquals(12, longestStallSeconds(), "the stall starts when the record was sent, regardless of duplicates");
    }

    @Test
    void offsetsReusedInLaterEpochAreNotDuplicates() {
        processed(0, 100, 109, 0, 1);
        leaderEpoch++;
        processed(0, 105, 109, 50, 61);

        assertEquals(List.of(15L, 15L), List.of(records.count(), records.distinctCount()));
        assertEquals(11, longestStallSeconds());
    }

    @Test
    void existingRecordsStartWaitingWhenGroupIsAssigned() {
        assignment(100, "m-1", 0, 1);
        processed(0, 0, 9, 1, 103);

        assertEquals(3, longestStallSeconds());
    }
}
