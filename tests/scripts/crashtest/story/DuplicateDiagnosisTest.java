package scripts.crashtest.story;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static scripts.crashtest.story.Mechanism.REPEATED_WORK;
import static scripts.crashtest.story.PlantedTrace.cell;
import static scripts.crashtest.story.PlantedTrace.traffic;

import java.util.Set;
import org.junit.jupiter.api.Test;

class DuplicateDiagnosisTest {
    private static final String TWICE = "deliver, arrive, crash, deliver, arrive";
    private static final String FACT = "The application fetched the record again, and repeated its work.";
    private static final String TRANSACTION = " Commit the offsets in the same transaction as the output.";
    private static final String IDEMPOTENT = "Make the write idempotent, for example with a unique key.";

    @Test
    void onlyADuplicateInTheSinkNeedsAUniqueKey() {
        assertAdvice(IDEMPOTENT, traffic("deliver, sink 2"));
        assertAdvice(FACT + " " + IDEMPOTENT, traffic("deliver, sink 1, deliver, sink 1"));
        assertAdvice("", traffic("deliver, sink 1, arrive, arrive"));
    }

    @Test
    void aTransactionHelpsUnlessAnotherThreadMayWriteTheOutput() {
        assertAdvice(FACT + TRANSACTION, traffic(TWICE));
        assertAdvice(FACT, traffic(TWICE).withServers("db:5432"));
        assertAdvice(FACT + TRANSACTION, cell("INSERT SEND", "hit INSERT DONE, " + TWICE));
        assertAdvice(FACT, cell("INSERT RELAY", "hit INSERT DONE, " + TWICE));
    }

    @Test
    void anApplicationWithoutCommitsMustCheckItsPosition() {
        assertAdvice(
                FACT + " It commits no offsets to Kafka, so check the offset at which it resumes.",
                traffic(TWICE).withoutCommits());
    }

    private static void assertAdvice(String text, PlantedTrace planted) {
        assertEquals(
                new Conclusion(text, Set.of(REPEATED_WORK)), planted.diagnosis().ofDuplicate());
    }
}
