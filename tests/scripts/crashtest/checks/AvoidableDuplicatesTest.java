package scripts.crashtest.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Entry.FaultTarget;
import scripts.crashtest.history.Evidence;
import scripts.lib.core.events.Event;

/** Each test plants duplicates that get a warning, and similar ones that a fault may have forced. */
class AvoidableDuplicatesTest {
    private final PlantedHistory history = new PlantedHistory(Compare.IDS, "out");

    private static Entry delivery(long first, long last) {
        return new Evidence.Delivery(1, "in", 0, first, last);
    }

    private static Entry commit(long offset) {
        return new Entry.Commit(1, "g", Map.of("in-0", offset), Instant.EPOCH);
    }

    private static Entry instance(String state) {
        return new Entry.Instance(1, state, Optional.empty(), Instant.EPOCH);
    }

    private PlantedHistory afterCleanStart() {
        return history.feed(2)
                .add(delivery(0, 1))
                .write("out", "a b")
                .add(commit(2))
                .drain();
    }

    private void assertWarnings(String kinds) {
        Event verdict = history.judge();
        assertEquals("pass", verdict.text("verdict"), verdict.toString());
        assertEquals(
                kinds,
                String.join(
                        " ",
                        verdict.objects("warnings").stream()
                                .map(warning -> warning.text("kind"))
                                .toList()),
                verdict.toString());
        assertEquals(!kinds.isEmpty(), verdict.text("text").contains(" Warning: "), verdict.text("text"));
    }

    @ParameterizedTest
    @CsvSource({
        "stop-app, stopped, no-commit-at-stop",
        "stop-app, killed, ''",
        "crash-app, crashed, ''",
        "add-app, started, no-commit-at-rebalance",
        "add-app, exited, ''",
        "pause-app, paused, ''"
    })
    void uncommittedWorkIsAvoidableOnlyIfTheInstanceWasInControl(String fault, String state, String kinds) {
        afterCleanStart().feed(1, fault, FaultTarget.APP).add(delivery(2, 2)).write("out", "c");
        history.add(instance(state)).add(delivery(2, 2)).write("out", "c").drain();

        assertWarnings(kinds);
    }

    @Test
    void aCommitThatKafkaMayHaveRejectedIsNotMissing() {
        afterCleanStart()
                .feed(1, "add-app", FaultTarget.APP)
                .add(delivery(2, 2))
                .write("out", "c");
        history.add(commit(3)).add(delivery(2, 2)).write("out", "c").drain();

        assertWarnings("");
    }

    @ParameterizedTest
    @CsvSource({"APP, ignores-commits", "CLUSTER, ''"})
    void aCommittedRecordNeedNotBeRepeatedUnlessKafkaFailed(FaultTarget target, String kinds) {
        afterCleanStart()
                .feed(1, "any", target)
                .add(delivery(0, 2))
                .write("out", "a b c")
                .drain();

        assertWarnings(kinds);
    }

    private PlantedHistory recovered() {
        return afterCleanStart()
                .feed(2)
                .add(new Evidence.AfterRecovery(2, 4, true))
                .add(delivery(2, 3));
    }

    @Test
    void recordsThatRepeatAfterTheRecoveryGetAStory() {
        Event verdict = recovered().write("out", "c c d d").drain().judge();

        assertTrue(
                verdict.text("text")
                        .endsWith("Warning: The application didn't recover from 'Fault 1', and repeated new records"
                                + " too."),
                verdict.text("text"));
        Event warning = verdict.objects("warnings").get(0);
        assertEquals(2, warning.whole("records"));
        assertEquals(
                List.of(
                        "Kafka delivered the record.",
                        "The record appeared in out.",
                        "The record appeared in out again."),
                warning.objects("steps").stream().map(step -> step.text("text")).toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"a late rebalance", "a failed write", "a second stage", "a restart"})
    void aRepetitionAfterTheRecoveryCanStillHaveAReason(String reason) {
        Entry cause = switch (reason) {
            case "a late rebalance" -> delivery(2, 3);
            case "a failed write" -> new Entry.Write(1, "out", 0, -1, Entry.WriteState.UNACKNOWLEDGED, List.of(2, 3));
            case "a second stage" -> new Entry.Write(1, "retry", 0, -1, Entry.WriteState.ACKNOWLEDGED, List.of(2, 3));
            default -> instance(Entry.Instance.EXITED);
        };
        history.add(new Entry.Reads("retry"));
        recovered().write("out", "c d").add(cause).write("out", "c d").drain();

        assertWarnings("");
    }

    @ParameterizedTest
    @CsvSource({"c c d d, repeats-after-recovery", "c=1 c=2 d=1 d=2, ''"})
    void theLaterRecordsOfAFileMayFanOut(String output, String kinds) {
        afterCleanStart().feed(2).add(new Evidence.AfterRecovery(2, 4, false)).add(delivery(2, 3));
        history.write("out", output).drain();

        assertWarnings(kinds);
    }

    @Test
    void aLateRebalanceAtTheStartDoesNotHideLaterDamage() {
        history.feed(3)
                .add(delivery(0, 2))
                .add(delivery(0, 0))
                .write("out", "a a b c")
                .drain();
        history.feed(2).add(new Evidence.AfterRecovery(3, 5, true)).add(delivery(3, 4));
        history.write("out", "d d e e").drain();

        assertWarnings("repeats-after-recovery");
    }

    @ParameterizedTest
    @CsvSource({"a b c c, 1", "a b c=1 c=2, 0"})
    void aFanOutIsNoRepetition(String output, int warnings) {
        history.feed(3).add(delivery(0, 2)).write("out", output).drain().periods(1, "d");

        assertEquals(
                Collections.nCopies(warnings, "repeats-without-fault"),
                history.judge().objects("warnings").stream()
                        .map(warning -> warning.text("kind"))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({"1, 3, commits-last-offset", "2, 3, ''", "1, 4, ''", "1, 2, ''"})
    void everyCommitMustStopAtTheLastRecord(long firstCommit, long secondCommit, String kinds) {
        history.feed(2).add(delivery(0, 1)).write("out", "a b").add(commit(firstCommit));
        history.add(new Evidence.Delivery(1, "a-table", 0, 0, 5));
        history.add(new Entry.PeriodEnd(2, 0, false, Map.of(), Instant.EPOCH));
        history.feed(2).add(delivery(2, 3)).write("out", "c d").add(commit(secondCommit));
        history.add(new Entry.PeriodEnd(4, 0, false, Map.of(), Instant.EPOCH));

        assertWarnings(kinds);
    }

    /** Instance 2 is removed. Its exit is recorded late, and the end of the run stops instance 1 too. */
    @ParameterizedTest
    @CsvSource({
        "2, no-commit-at-stop, The application exited without committing",
        "1, no-commit-at-rebalance, No instance had failed.",
        "2 1, no-commit-at-stop, One instance exited and another gave up the partition"
    })
    void aStopIsBlamedOnlyForTheRecordsOfTheStoppedInstance(String holders, String kind, String advice) {
        afterCleanStart().feed(1, "remove-app", FaultTarget.APP);
        for (String holder : holders.split(" ")) {
            history.add(new Evidence.Delivery(Integer.parseInt(holder), "in", 0, 2, 2));
        }
        history.write("out", "c").add(delivery(2, 2)).write("out", "c");
        history.add(new Entry.Instance(2, Entry.Instance.STOPPED, Optional.empty(), Instant.EPOCH))
                .drain();
        history.add(instance(Entry.Instance.STOPPED));

        assertWarnings(kind);
        Event warning = history.judge().objects("warnings").get(0);
        assertTrue(warning.text("conclusion").startsWith(advice), warning.toString());
    }

    @Test
    void aSecondFetchOfTheOnlyInstanceIsNoRebalance() {
        afterCleanStart().feed(1, "stop-app", FaultTarget.APP);
        history.add(instance(Entry.Instance.STOPPED)).add(instance(Entry.Instance.STARTED));
        history.add(delivery(2, 2)).add(delivery(2, 2)).write("out", "c c").drain();

        assertWarnings("");
    }
}
