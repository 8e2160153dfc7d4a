package scripts.lib.core.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumSet;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the judgement with the truth of generated timelines. */
class ClusterJudgeTest {
    private static final int QUICK_SEEDS = Integer.parseInt(System.getenv().getOrDefault("KRAFT_LAB_TRIALS", "30"));
    private static final int SLOW_SEEDS = 200;
    private static final int PHASES = 5;
    private static final long SETTLING_MS = 25_000;
    private static final long PHASE_MS = 30_000;

    @Test
    void theJudgementNeverSettlesOnSomethingFalse() {
        checkSeeds(QUICK_SEEDS);
    }

    @Tag("slow")
    @Tag("simulation")
    @Test
    void theJudgementIsRightInHundredsOfTimelines() {
        checkSeeds(SLOW_SEEDS);
    }

    private static void checkSeeds(int seeds) {
        Set<QuorumStatus> settled = EnumSet.noneOf(QuorumStatus.class);
        for (int seed = 0; seed < seeds; seed++) {
            ClusterTimeline truth = new ClusterTimeline(seed);
            for (int phase = 0; phase < PHASES; phase++) {
                String place = "seed " + seed + ", phase " + phase + ": ";
                for (long ms = 0; ms < PHASE_MS; ms += ClusterTimeline.STEP_MS) {
                    ClusterState state = truth.step();
                    if (ms >= SETTLING_MS) {
                        assertAgrees(truth, state, () -> place + state.status() + " for " + truth);
                        settled.add(state.status());
                    }
                }
                truth.changeFaults();
            }
        }

        assertTrue(settled.containsAll(
                Set.of(QuorumStatus.ACTIVE, QuorumStatus.LOST, QuorumStatus.DENIED, QuorumStatus.UNKNOWN)));
    }

    private static void assertAgrees(ClusterTimeline truth, ClusterState state, Supplier<String> message) {
        if (truth.brokers.stream().anyMatch(truth::canRespond)) {
            QuorumStatus working = truth.isDenied ? QuorumStatus.DENIED : QuorumStatus.ACTIVE;
            assertEquals(truth.hasQuorum() ? working : QuorumStatus.LOST, state.status(), message);
        } else if (state.status() != QuorumStatus.UNKNOWN) {
            assertEquals(QuorumStatus.LOST, state.status(), message);
            assertFalse(truth.hasQuorum(), message);
        }

        state.activeQuorum().ifPresent(quorum -> assertEquals(truth.leader, quorum.leader(), message));
        for (int id : truth.brokers) {
            assertEquals(truth.canRespond(id), state.portOf(id) == PortState.RESPONDS, message);
            if (state.status() == QuorumStatus.ACTIVE) {
                assertEquals(truth.canRespond(id), state.running().contains(id), message);
            }
        }
    }
}
