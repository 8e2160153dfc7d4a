package scripts.lib.checks.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import support.ParsedEvents;
import support.PlantedRun;

/** Tests that a later check of a lab's ledger detects the run's power cut, and ignores events of unrelated runs. */
class PowerCutsTest {
    @TempDir
    Path directory;

    private boolean powerCutExplainsLoss(PlantedRun run, String ledgerName) throws Exception {
        run.write(directory);
        return PowerCuts.read(directory.resolve(ledgerName).toFile(), null) == PowerLoss.ALL_REPLICAS;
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

        assertEquals(PowerLoss.ALL_REPLICAS, PowerCuts.read(new File("mine.jsonl"), explicitEvents));
    }

    @ParameterizedTest
    @CsvSource({
        "3.9.1, stop 1;stop 2;power-off 3, LAST_REPLICA",
        "4.4.0, stop 1;stop 2;power-off 3, HARMLESS",
        "3.9.1, stop 1;power-off 3, HARMLESS",
        "4.4.0, kill 1;power-off 3, WITH_KILL",
        "4.4.0, power-off 3;kill 1, WITH_KILL",
        "4.4.0, kill 1;start 1;power-off 3, HARMLESS",
        "4.4.0, kill 1;kill 2, HARMLESS",
        "4.4.0, power-off 1;power-off 2, ALL_REPLICAS"
    })
    void classifiesOverlappingFaults(String kafka, String steps, PowerLoss expected) {
        PowerCuts powerCuts = new PowerCuts();
        powerCuts.accept(ParsedEvents.of(Map.of("type", "experiment", "kafka", kafka, "minInSync", 2)));

        Instant time = Instant.parse("2027-01-01T00:00:00Z");
        for (String step : steps.split(";")) {
            time = time.plusSeconds(2);
            String keyword = step.substring(0, step.indexOf(' '));
            int node = Integer.parseInt(step.substring(keyword.length() + 1));
            String mode = keyword.equals("power-off") ? "kill" : keyword;
            powerCuts.accept(ParsedEvents.of(Map.of(
                    "type",
                    keyword.equals("start") ? "restored" : "fault",
                    "node",
                    node,
                    "mode",
                    mode,
                    "ts",
                    time.toString())));
            if (keyword.equals("power-off")) {
                powerCuts.accept(ParsedEvents.of(Map.of(
                        "type",
                        "power-cut",
                        "node",
                        node,
                        "ts",
                        time.plusSeconds(1).toString())));
            }
        }

        assertEquals(expected, powerCuts.worst());
    }
}
