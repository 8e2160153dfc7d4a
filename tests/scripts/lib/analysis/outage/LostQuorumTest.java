package scripts.lib.analysis.outage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import support.PlantedRun;

/** Tests when a quorum loss ends. A restarted node needs several seconds before it can vote. */
class LostQuorumTest {
    @TempDir
    Path directory;

    /** Kills node 2 at 1 s and the active controller at 4 s. */
    private static PlantedRun killTwoNodes() {
        PlantedRun run = new PlantedRun().controller(0, 1, 7).led(0.5, 0, 1, 7, 1, 3);
        return run.fault(1, 2, "kill").fault(4, 1, "kill").controller(4.1, -1, -1);
    }

    private Outage lastOutage(PlantedRun run) throws Exception {
        List<Outage> outages =
                OutageAnalysis.of(run.validate().write(directory).toFile()).outages();
        return outages.get(outages.size() - 1);
    }

    @ParameterizedTest
    @CsvSource({
        "17, 13000, 3000",
        "21, 16000, 0", // The node voted before it responded to the watcher.
        "8, 6000, 10000" // The response predates the restart, so only the restart time is known.
    })
    void quorumLossEndsWhenRestartedNodeResponds(double responseSecond, double quorumMs, double electionMs)
            throws Exception {
        PlantedRun run = killTwoNodes().restored(10, 1).event(responseSecond, "watch-leaders", "voter-back", "node", 1);
        run.controller(20, 3, 8).led(22, 0, 3, 8, 1, 3).stall(0, 4, 22.1);

        Map<Gap.Phase, Double> phases = lastOutage(run).worst().phases().ms();

        assertEquals(quorumMs, phases.get(Gap.Phase.QUORUM), 1);
        assertEquals(electionMs, phases.getOrDefault(Gap.Phase.ELECT, 0.0), 1);
    }

    @Test
    void bothNodesOfOneCommandShareTheTimeWithoutAQuorum() throws Exception {
        PlantedRun run = new PlantedRun().controller(0, 2, 7).led(0.5, 0, 1, 7, 1, 2, 3);
        run.fault(4, 1, "kill").fault(4.05, 2, "kill").controller(4.5, -1, -1);
        run.restored(14, 1)
                .restored(14, 2)
                .controller(16, 3, 8)
                .led(17, 0, 3, 8, 1, 2, 3)
                .stall(0, 4, 17.1);

        List<Outage> outages =
                OutageAnalysis.of(run.validate().write(directory).toFile()).outages();

        assertEquals(9_950, outages.getFirst().worst().phases().ms().get(Gap.Phase.QUORUM), 1);
    }

    @Test
    void notesThatRunEndedWithoutQuorum() throws Exception {
        assertTrue(lastOutage(killTwoNodes()).hasRemark(Outage.Note.NO_QUORUM));
        assertFalse(lastOutage(killTwoNodes().restored(10, 1)).hasRemark(Outage.Note.NO_QUORUM));
    }

    /** A response that was already in flight doesn't prove that the partition is writable. */
    @Test
    void ackJustAfterFaultDoesNotCountAsRecovery() throws Exception {
        PlantedRun run = killTwoNodes().ack(0, 3, 3.01).ack(0, 3.8, 4.1).ack(1, 3, 3.02);

        assertNull(
                lastOutage(run.stall(1, 4, 12).with("ended", false)).moments().firstAck());
    }

    /** With acks=1, an isolated leader stays writable throughout the fault. */
    @Test
    void stallThatStartsAfterFaultEndedDoesNotCountAsRecovery() throws Exception {
        PlantedRun run = new PlantedRun().controller(0, 2, 7).led(0.5, 0, 1, 7, 1, 2, 3);
        run.links(4, "cut", 0, "1->2", "2->1", "1->3", "3->1").led(8, 0, 2, 8, 2, 3);
        for (double second = 3; second < 13; second += 0.1) {
            run.ack(0, second, second + 0.01);
        }
        run.links(13, "up", 0, "1->2", "2->1", "1->3", "3->1").ack(0, 13.1, 13.7);

        assertNull(lastOutage(run).moments().firstAck());
    }
}
