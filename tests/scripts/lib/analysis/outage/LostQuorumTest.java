package scripts.lib.analysis.outage;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import support.PlantedRun;

/** Tests until when there is no quorum: a node that was started takes seconds until it can vote. */
class LostQuorumTest {
    @TempDir
    Path folder;

    /** The controller dies at 4 s, when another node is dead already. */
    private static PlantedRun twoDead() {
        PlantedRun run = new PlantedRun().controller(0, 1, 7).led(0.5, 0, 1, 7, 1, 3);
        return run.fault(1, 2, "kill").fault(4, 1, "kill").controller(4.1, -1, -1);
    }

    private Outage last(PlantedRun run) throws Exception {
        List<Outage> outages =
                OutageAnalysis.of(run.validate().write(folder).toFile()).outages();
        return outages.get(outages.size() - 1);
    }

    @ParameterizedTest
    @CsvSource({
        "17, 13000, 3000",
        "21, 16000, 0", // it has voted before it answered
        "8, 6000, 10000" // of an earlier life: only the start is known
    })
    void itEndsWhenTheNodeAnswers(double answers, double quorumMs, double electMs) throws Exception {
        PlantedRun run = twoDead().restored(10, 1).event(answers, "watch-leaders", "voter-back", "node", 1);
        run.controller(20, 3, 8).led(22, 0, 3, 8, 1, 3).stall(0, 4, 22.1);
        Map<Gap.Phase, Double> phases = last(run).worst().phases().ms();
        assertEquals(quorumMs, phases.get(Gap.Phase.QUORUM), 1);
        assertEquals(electMs, phases.getOrDefault(Gap.Phase.ELECT, 0.0), 1);
    }

    @Test
    void aRunThatEndsWithoutOneSaysSo() throws Exception {
        assertTrue(last(twoDead()).hasRemark(Outage.Note.NO_QUORUM));
        assertFalse(last(twoDead().restored(10, 1)).hasRemark(Outage.Note.NO_QUORUM));
    }

    /** An answer that was on its way does not show that anything is writable. */
    @Test
    void aWaitThatEndsJustAfterTheFaultIsNoRecovery() throws Exception {
        PlantedRun run = twoDead().ack(0, 3, 3.01).ack(0, 3.8, 4.1).ack(1, 3, 3.02);
        assertNull(last(run.stall(1, 4, 12).with("ended", false)).moments().firstAck());
    }

    /** As with acks=1 and a leader that is cut off: it was writable all the time. */
    @Test
    void norIsOneThatBeginsWhenTheFaultIsOver() throws Exception {
        PlantedRun run = new PlantedRun().controller(0, 2, 7).led(0.5, 0, 1, 7, 1, 2, 3);
        run.links(4, "cut", 0, "1->2", "2->1", "1->3", "3->1").led(8, 0, 2, 8, 2, 3);
        for (double at = 3; at < 13; at += 0.1) {
            run.ack(0, at, at + 0.01);
        }
        run.links(13, "up", 0, "1->2", "2->1", "1->3", "3->1").ack(0, 13.1, 13.7);
        assertNull(last(run).moments().firstAck());
    }
}
