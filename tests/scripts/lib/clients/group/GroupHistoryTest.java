package scripts.lib.clients.group;

import static org.junit.jupiter.api.Assertions.*;

import java.util.*;
import org.junit.jupiter.api.Test;
import scripts.lib.core.events.Event;
import support.PlantedRun;

/** Tests what a group's history says of owners, rebalances and waits, and what its records come to. */
class GroupHistoryTest {
    private final GroupHistory history = new GroupHistory(2);
    private final ProcessedRecords records = new ProcessedRecords();
    private final PlantedRun run = new PlantedRun();

    private int epoch = 3;

    /** Hands over what was planted since the last time. */
    private void take() {
        for (Map<String, Object> event : run.events) {
            GroupEvent known = GroupEvent.of(new Event(event)).orElseThrow();
            history.accept(known);
            if (known instanceof GroupEvent.Processed processed) {
                records.add(processed);
            }
        }
        run.events.clear();
    }

    /** Has records of a partition processed at a second, of which the first was sent at another one. */
    private void processed(int partition, int first, int last, int sent, int second) {
        run.processed(second + 0.1, sent, partition, last - first + 1).with("offset", last, "epoch", epoch);
        take();
    }

    private void assignment(int second, String member, Integer... partitions) {
        run.assignment(second, member, "assigned", partitions);
        take();
    }

    private void member(int second, String member, String state) {
        run.member(second, member, "member", "state", state);
        take();
    }

    private double stall() {
        return history.longestWait().length() / 1e6;
    }

    private double ownerless(int number) {
        return history.ownerless().get(number).length() / 1e6;
    }

    // ---- Owners ----

    /** The first member owns all until the others have joined; a run that began then would be another experiment. */
    @Test
    void aGroupIsSharedWhenEveryMemberHasAPartitionAsFarAsThereAreEnough() {
        assignment(1, "m-1", 0, 1);
        assertFalse(history.isShared(3));
        assignment(2, "m-2", 1);
        assertFalse(history.isShared(3), "the first has not given it back yet");
        assignment(3, "m-1", 0);
        assertTrue(history.isShared(3));
        assertEquals("m-1: 0, m-2: 1", history.ownersNow());
    }

    @Test
    void aRebalanceLastsUntilEachPartitionHasAnOwner() {
        member(0, "m-1", "start");
        assignment(1, "m-1", 0, 1);
        assertTrue(history.ownerless().get(0).isStart());
        assignment(10, "m-1");
        assignment(12, "m-2", 1);
        assertEquals(Optional.of(10.0), history.ownerlessSince().map(since -> since / 1e6 - micros(0) / 1e6));
        assignment(13, "m-1", 0);
        assertEquals(List.of(1.0, 3.0), List.of(ownerless(0), ownerless(1)));
        assertFalse(history.ownerless().get(1).isStart());
    }

    private long micros(double second) {
        return new Event(Map.of("ts", run.ts(second))).time();
    }

    /** Its records wait all the same, which is another figure. */
    @Test
    void aPausedMemberOwnsItsPartitionsUntilTheGroupGivesThemAway() {
        assignment(1, "m-1", 0);
        assignment(1, "m-2", 1);
        processed(0, 0, 9, 2, 2);
        run.member(3, "m-1", "member", "state", "paused");
        assertEquals(Optional.empty(), GroupEvent.of(new Event(run.events.remove(0))));
        assignment(13, "m-2");
        assignment(14, "m-2", 0, 1);
        processed(0, 10, 19, 4, 15);
        assignment(20, "m-1"); // it has woken up, and hears that it owns nothing
        assertEquals(1, ownerless(1), "from when the others gave up theirs to share anew");
        assertEquals(11, stall());
        List<GroupHistory.Owner> owners = history.owners().get(0);
        assertEquals("m-2", owners.get(owners.size() - 1).member());
        assertEquals(2, owners.size(), "at no time had it none");
    }

    @Test
    void nobodyMissesWhatWasGivenUpToLeave() {
        member(0, "m-1", "start");
        assignment(1, "m-1", 0, 1);
        assignment(9, "m-1");
        member(10, "m-1", "end");
        assertEquals(1, history.ownerless().size(), "the start");
        assertEquals(micros(10), history.over());
        assertFalse(history.owners().get(0).get(2).isNeeded());
        member(11, "m-2", "killed");
        assertEquals(List.of(micros(10), Optional.empty()), List.of(history.over(), history.ownerlessSince()));
    }

    // ---- Records ----

    @Test
    void recordsThatAreRepeatedAfterARebalanceAreNoStallAndNotDistinct() {
        processed(0, 100, 109, 0, 1);
        processed(0, 105, 109, 0, 61); // nothing waited in this minute
        assertEquals(List.of(15L, 10L), List.of(records.count(), records.distinct()));
        assertEquals(0, stall());
        processed(0, 110, 119, 50, 62);
        assertEquals(12, stall(), "since the record was sent, whatever was repeated meanwhile");
    }

    @Test
    void recordsThatGetTheOffsetsOfLostOnesAreNotRepeated() {
        processed(0, 100, 109, 0, 1);
        epoch++;
        processed(0, 105, 109, 50, 61);
        assertEquals(List.of(15L, 15L), List.of(records.count(), records.distinct()));
        assertEquals(11, stall());
    }

    @Test
    void whatWasThereBeforeTheGroupHasNotWaitedForIt() {
        assignment(100, "m-1", 0, 1);
        processed(0, 0, 9, 1, 103);
        assertEquals(3, stall());
    }
}
