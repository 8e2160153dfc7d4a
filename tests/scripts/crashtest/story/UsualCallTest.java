package scripts.crashtest.story;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static scripts.crashtest.story.PlantedTrace.traffic;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;

class UsualCallTest {
    @Test
    void anOlderHistoryShowsTransactionsThroughContinuations() {
        List<UsualCall> calls = read(
                stored(1, "db: BEGIN", false),
                stored(2, "db: INSERT", true),
                stored(3, "Kafka: commit", false),
                stored(4, "db: COMMIT", true),
                stored(5, "api: POST /pay", false));
        assertEquals(4, calls.get(0).committedBy());
        assertEquals(5, calls.get(4).committedBy());
        assertEquals(
                List.of(true, true, false, false, false),
                calls.stream().map(UsualCall::needsCommit).toList());
    }

    @Test
    void aBatchWritesIfAnyOfItsRequestsDoes() {
        List<UsualCall> calls =
                read(stored(1, "cache: GET", false, "EXISTS"), stored(2, "cache: GET", false, "EXISTS", "SET"));
        assertEquals(
                List.of(false, true), calls.stream().map(UsualCall::mayWrite).toList());
    }

    private static Entry stored(int number, String name, boolean continuesTransaction, String... batch) {
        return new Evidence.UsualCall(number, name, continuesTransaction, false, Optional.empty(), List.of(batch));
    }

    private static List<UsualCall> read(Entry... calls) {
        PlantedTrace planted = traffic("deliver");
        List.of(calls).forEach(planted::add);
        return UsualCall.allIn(planted.history().periods().get(1));
    }
}
