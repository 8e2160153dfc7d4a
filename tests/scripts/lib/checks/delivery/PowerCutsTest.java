package scripts.lib.checks.delivery;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import support.PlantedRun;

/** Tests that a later check of a lab's ledger detects the run's power cut, and ignores events of unrelated runs. */
class PowerCutsTest {
    @TempDir
    Path directory;

    private boolean powerCutExplainsLoss(PlantedRun run, String ledgerName) throws Exception {
        run.write(directory);
        return PowerCuts.mayAllHaveLostPower(directory.resolve(ledgerName).toFile(), null);
    }

    private static PlantedRun labRun() {
        return new PlantedRun().experiment("power");
    }

    @Test
    void requiresMinInSyncReplicasWithoutPowerAtOnce() throws Exception {
        assertTrue(powerCutExplainsLoss(labRun().powerCut(1, 1).powerCut(1, 2), "load-ledger.jsonl"));
        assertFalse(powerCutExplainsLoss(labRun().powerCut(1, 1), "load-ledger.jsonl"));
        assertFalse(powerCutExplainsLoss(labRun().powerCut(1, 1).restored(5, 1).powerCut(9, 2), "ledger.jsonl"));
    }

    @Test
    void ignoresEventsThatMayBelongToAnotherRun() throws Exception {
        assertFalse(
                powerCutExplainsLoss(new PlantedRun().powerCut(1, 1).powerCut(1, 2), "ledger.jsonl"),
                "min ISR is unknown");
        assertFalse(powerCutExplainsLoss(labRun().powerCut(1, 1).powerCut(1, 2), "mine.jsonl"));

        File explicitEvents = directory.resolve("events.jsonl").toFile();

        assertTrue(PowerCuts.mayAllHaveLostPower(new File("mine.jsonl"), explicitEvents));
    }
}
