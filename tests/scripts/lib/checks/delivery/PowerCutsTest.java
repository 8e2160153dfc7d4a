package scripts.lib.checks.delivery;

import static org.junit.jupiter.api.Assertions.*;

import java.io.File;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import support.PlantedRun;

/** Tests that a check of a run's ledger knows of its power cut as the lab did, and takes no other for one. */
class PowerCutsTest {
    @TempDir
    Path folder;

    private boolean explains(PlantedRun run, String ledger) throws Exception {
        run.write(folder);
        return PowerCuts.mayAllHaveLostPower(folder.resolve(ledger).toFile(), null);
    }

    private static PlantedRun lab() {
        return new PlantedRun().experiment("power");
    }

    @Test
    void asManyAsHaveToHaveARecordWereWithoutPowerAtOnce() throws Exception {
        assertTrue(explains(lab().powerCut(1, 1).powerCut(1, 2), "load-ledger.jsonl"));
        assertFalse(explains(lab().powerCut(1, 1), "load-ledger.jsonl"));
        assertFalse(explains(lab().powerCut(1, 1).restored(5, 1).powerCut(9, 2), "ledger.jsonl"));
    }

    @Test
    void eventsOfOthersDecideNothing() throws Exception {
        assertFalse(explains(new PlantedRun().powerCut(1, 1).powerCut(1, 2), "ledger.jsonl"), "min ISR is unknown");
        assertFalse(explains(lab().powerCut(1, 1).powerCut(1, 2), "mine.jsonl"));
        File named = folder.resolve("events.jsonl").toFile();
        assertTrue(PowerCuts.mayAllHaveLostPower(new File("mine.jsonl"), named));
    }
}
