package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import scripts.lib.checks.replicas.ReplicaVerdict;

class EarlyReplicaCheckTest {
    @Test
    void discardsAnIncompleteVerdict() throws Exception {
        try (EarlyReplicaCheck check = new EarlyReplicaCheck(ReplicaVerdict::new)) {
            check.start();

            assertEquals(Optional.empty(), check.awaitPass());
        }
    }

    @Test
    void leavesAnErrorToTheRepeatedComparison() throws Exception {
        try (EarlyReplicaCheck check = new EarlyReplicaCheck(() -> {
            throw new IOException("a segment is unreadable");
        })) {
            check.start();

            assertEquals(Optional.empty(), check.awaitPass());
        }
    }
}
