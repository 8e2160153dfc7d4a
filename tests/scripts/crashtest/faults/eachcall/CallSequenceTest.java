package scripts.crashtest.faults.eachcall;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import scripts.crashtest.calls.Call;

class CallSequenceTest {
    private static Call call(String connection, String label, String content) {
        Optional<String> knownLabel = Optional.of(label).filter(text -> !text.isEmpty());
        return new Call(1, "db", knownLabel, "", connection, content, List.of(), List.of());
    }

    private static Background backgroundOf(Call... calls) {
        Background background = new Background();
        Stream.of(calls).forEach(background::add);
        return background;
    }

    private static CallSequence sequenceFor42(Call... background) {
        return new CallSequence(
                backgroundOf(background), "42", call -> call.content().contains("41"));
    }

    private static List<Point> pointsOf(String... labels) {
        CallSequence sequence = sequenceFor42();
        Stream.of(labels).forEach(label -> sequence.add(call("one", label, "")));
        return sequence.points();
    }

    private static List<String> describe(List<Point> points) {
        return points.stream().map(Point::describe).toList();
    }

    @Test
    void aPollersCallsCountOnlyIfTheyConcernTheRecord() {
        CallSequence sequence = sequenceFor42(call("poller", "SELECT", ""), call("poller", "COMMIT", ""));

        Stream.of(
                        call("worker", "INSERT", ""),
                        call("poller", "SELECT", ""),
                        call("poller", "COMMIT", ""),
                        call("worker", "SELECT", "id = 42"),
                        call("worker", "COMMIT", ""),
                        call("worker", "COMMIT", ""))
                .forEach(sequence::add);

        assertEquals(List.of("INSERT", "SELECT", "COMMIT"), describe(sequence.points()));
    }

    @Test
    void theCommitOfAnEarlierRecordIsNotCounted() {
        CallSequence sequence = sequenceFor42();

        Stream.of(
                        call("one", "INSERT", "id = 41"),
                        call("one", "COMMIT", ""),
                        call("one", "INSERT", "id = 42"),
                        call("one", "COMMIT", ""))
                .forEach(sequence::add);

        assertEquals(List.of("INSERT", "COMMIT"), describe(sequence.points()));
    }

    @Test
    void unknownCallsAreNumberedAndAHealthCheckIsRecognizedByItsSize() {
        CallSequence sequence = sequenceFor42(call("one", "", "ping"));

        Stream.of("first call", "ping", "second call").forEach(content -> sequence.add(call("one", "", content)));

        assertEquals(List.of("call 1", "call 2"), describe(sequence.points()));
    }

    @Test
    void aCallWithAPollersLabelCountsIfItsWordsDiffer() {
        Call poll = new Call(1, "cache", Optional.of("EVALSHA"), "poll", "one", "", List.of(), List.of());
        Call charge = new Call(1, "cache", Optional.of("EVALSHA"), "charge", "one", "", List.of(), List.of());
        CallSequence sequence = sequenceFor42(poll);

        assertEquals(Optional.empty(), sequence.add(poll));
        assertEquals(Optional.of("EVALSHA"), sequence.add(charge).map(Point::describe));
    }

    @Test
    void aPollCountsOnceItsResponseHasShownTheRecordAndCanThenBeRecognizedInAdvance() {
        Background background = backgroundOf(call("poller", "UPDATE", ""), call("poller", "COMMIT", ""));
        CallSequence first = new CallSequence(background, "42", call -> false);
        first.add(call("worker", "INSERT", ""));
        first.onResponse("worker", "");
        first.add(call("poller", "UPDATE", ""));
        first.onResponse("poller", "id 42");
        first.add(call("poller", "COMMIT", ""));
        assertEquals(List.of("INSERT", "UPDATE", "COMMIT"), describe(first.points()));

        CallSequence second = new CallSequence(background, "43", call -> false);
        second.add(call("worker", "INSERT", ""));
        assertEquals(Optional.empty(), second.add(call("poller", "UPDATE", "")));
        second.onResponse("worker", "");
        assertEquals(Optional.of(first.points().get(1)), second.add(call("poller", "UPDATE", "")));
        assertEquals(Optional.empty(), second.add(call("poller", "UPDATE", "")));
    }

    @Test
    void lateWorkOnAnEarlierRecordDoesNotCount() {
        CallSequence sequence = sequenceFor42();

        assertEquals(Optional.empty(), sequence.add(call("one", "DELETE", "41")));
        assertEquals(
                Optional.of("db: DELETE"),
                sequence.add(call("one", "DELETE", "41, 42")).map(Point::name));
    }

    @Test
    void aTransactionHasTheStatementsBetweenItsBeginAndItsCommit() {
        CallSequence sequence = sequenceFor42();

        Stream.of("SELECT", "BEGIN", "INSERT", "UPDATE", "COMMIT", "DELETE", "CALL")
                .forEach(label -> sequence.add(call("one", label, "")));

        assertEquals(
                Set.of("INSERT", "UPDATE"),
                Set.copyOf(describe(List.copyOf(sequence.transactions().keySet()))));
    }

    @Test
    void varyingSequencesAreMergedInTheirOrder() {
        var merged = CallSequence.merge(pointsOf("GET", "PUT"), pointsOf("GET", "GET", "POST", "PUT"));

        assertEquals(List.of("GET", "GET", "POST", "PUT"), describe(merged));
    }
}
