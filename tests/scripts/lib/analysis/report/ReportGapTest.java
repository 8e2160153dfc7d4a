package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.*;
import java.util.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import support.PlantedRun;

/**
 * Tests the page of a run whose producer ended while it still waited: nothing was acknowledged again, and the page does
 * not claim otherwise.
 */
class ReportGapTest {
    @TempDir
    Path folder;

    private Map<?, ?> outage(boolean ended) throws Exception {
        PlantedRun run = new PlantedRun().fault(10, 1, "kill");
        for (int second = 1; second < 10; second++) run.ack(0, second, second);
        for (int partition : List.of(-1, 0)) run.stall(partition, 9, 29).with("ended", ended);
        if (ended) {
            run.ack(0, 10, 29);
        }
        return ReportTest.map(
                ReportTest.list(ReportTest.page(run, folder).get("outages")).get(0));
    }

    @Test
    void aGapThatHasNotEndedEndsWithNoAcknowledgement() throws Exception {
        Map<?, ?> lasts = outage(false), over = outage(true);
        assertEquals(
                List.of(false, false, false),
                List.of(
                        lasts.containsKey("firstAck"),
                        lasts.containsKey("allAck"),
                        ReportTest.map(lasts.get("gap")).get("ended")),
                lasts.toString());
        assertTrue(((Number) over.get("firstAck")).doubleValue() > 10 && over.containsKey("allAck"), over.toString());
    }
}
