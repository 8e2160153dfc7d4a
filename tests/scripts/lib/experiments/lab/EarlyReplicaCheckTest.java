package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import scripts.lib.checks.replicas.ReplicaVerdict;

class EarlyReplicaCheckTest {
    @Test
    void discardsAnIncompleteVerdict() throws Exception {
        try (EarlyReplicaCheck check = new EarlyReplicaCheck()) {
            check.start(ReplicaVerdict::new);

            assertEquals(Optional.empty(), check.awaitPass());
        }
    }

    @Test
    void leavesAnErrorToTheRepeatedComparison() throws Exception {
        try (EarlyReplicaCheck check = new EarlyReplicaCheck()) {
            check.start(() -> {
                throw new IOException("a segment is unreadable");
            });

            assertEquals(Optional.empty(), check.awaitPass());
        }
    }
}
