package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import support.PlantedRun;

/** Tests that the header of the dashboard states no result before the evidence for it exists. */
class PendingResultsTest {
    private static final String UNKNOWN_EFFECT = "the effect on writes is not known yet";

    /** The browser fills in the headline of an element with this attribute, and then shows the run as live. */
    private static final String LIVE_HEADLINE = "data-now";

    @TempDir
    Path directory;

    /** Returns a lab whose producer has written from 9 s to 19 s. */
    private static PlantedRun writingLab() {
        return new PlantedRun().boot("fast", "all", 0).writes(10);
    }

    private static String header(ReportRun... runs) throws IOException {
        String html = ReportPage.liveHtml(List.of(runs));
        return html.substring(html.indexOf("<main>"), html.indexOf("<noscript>"));
    }

    private static void assertShows(PlantedRun run, String expected) throws IOException {
        String header = header(run.toLiveRun());
        assertTrue(header.contains(expected), header);
    }

    private static void assertHides(PlantedRun run, String unexpected) throws IOException {
        String header = header(run.toLiveRun());
        assertFalse(header.contains(unexpected), header);
    }

    private static void writeToAllPartitions(PlantedRun run, double at) {
        for (int partition = 0; partition < 6; partition++) {
            run.ack(partition, at, at + 0.01).with("producer", "p1");
        }
    }

    @Test
    void effectOfFaultIsPendingUntilEveryPartitionIsWrittenAfterItsEnd() throws Exception {
        PlantedRun run = writingLab().fault(19, 2, "kill");
        run.ack(0, 18.99, 19.05).with("producer", "p1");
        assertShows(run, UNKNOWN_EFFECT);

        run.restored(19.2, 2).ack(0, 19.3, 19.31).with("producer", "p1");
        assertShows(run, UNKNOWN_EFFECT);

        writeToAllPartitions(run, 19.4);
        assertHides(run, UNKNOWN_EFFECT);
    }

    @Test
    void longestWaitIsProvisionalWhileOtherPartitionsStillWait() throws Exception {
        PlantedRun run = writingLab().fault(19, 1, "kill").stall(0, 19, 23);
        run.ack(0, 19, 23).with("producer", "p1");
        assertShows(run, "4.0 s so far");

        writeToAllPartitions(run, 23.1);
        assertShows(run, "4.0 s");
        assertHides(run, "so far");
    }

    @Test
    void effectOnConsumersIsPendingUntilTheyProcessRecordsAgain() throws Exception {
        PlantedRun run = new PlantedRun().boot("fast", "all", 0).member(9, "m-1", "member", "state", "start");
        run.assignment(9.5, "m-1", "assigned", 0).member(15, "m-1", "member", "state", "killed");

        assertShows(run.processed(15.05, 14.9, 0, 1), "the effect on consumers is not known yet");
    }

    @Test
    void verdictIsPendingWhileChecksRun() throws Exception {
        PlantedRun run = writingLab().processed(18, 17.9, 0, 1).producer(20, "end", "p1");
        run.delivery("pass", 100, 0).phase(30, "Check the processing", "start");

        assertShows(run, LIVE_HEADLINE);
        assertShows(run, "Step 3: Check the processing");
        assertShows(run, "100 of 100 records found in critical_data");
        assertShows(run, "The processing check is pending");
        assertHides(run, "weren't checked");

        run.processing("pass", "at-least-once").phase(40, "Check the processing", "end");
        assertHides(run.phase(40, "Check the load", "start"), "Nothing was lost");

        run.load("pass", 1000, 0).replicas("pass", 18, 18).phase(50, "Check the load", "end");
        assertShows(run, "Nothing was lost");
        assertHides(run, LIVE_HEADLINE);
    }

    @Test
    void verdictOfStandaloneScriptsDoesNotCoverLaterWrites() throws Exception {
        PlantedRun run = new PlantedRun().ack(0, 1, 1.1).delivery("pass", 1, 0);
        assertShows(run, "Nothing was lost");

        assertHides(run.ack(0, 10, 10.1), "Nothing was lost");
    }

    @Test
    void runInProgressIsNotComparedAsAborted() throws Exception {
        ReportRun running = writingLab().phase(19, "Kill kafka01", "start").toLiveRun();
        ReportRun ended = writingLab().finishWithChecks(0, 0).writeAndRead(directory);

        String header = header(running, ended);

        assertTrue(header.contains("live has no verdict yet"), header);
        assertFalse(header.contains("was aborted"), header);
    }

    @Test
    void verdictFileCountsOnlyAfterTheEventsBeforeItAreRead() throws Exception {
        writingLab().phase(19, "Check the delivery", "start").write(directory);
        ReportRun run = ReportRun.ofFolder(directory);
        run.readNew();
        long version = run.version();

        Files.writeString(directory.resolve("verdict.json"), "{\"verdict\":\"incomplete\",\"sentence\":\"Stopped.\"}");
        assertTrue(header(run).contains(LIVE_HEADLINE));

        run.readNew();
        assertTrue(header(run).contains("Stopped."));
        assertNotEquals(version, run.version(), "browsers must be notified");
    }
}
