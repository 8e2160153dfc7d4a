package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.*;
import java.util.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import support.PlantedRun;

/** Tests what the page gets of a consumer group: owners, rebalances, stalls, and what was found out about it. */
class ReportConsumersTest {
    @TempDir
    Path folder;

    @Test
    void ownersRebalancesAndStallsAreThoseOfTheStream() throws Exception {
        Map<?, ?> page = ReportTest.page(PlantedRun.controllerKilled().memberKilled(), folder);
        assertEquals(List.of("m-1", "m-2"), page.get("members"), "in order, not as they came");
        assertEquals(
                List.of(List.of(5.0, 5.5), List.of(10.0, 13.0)),
                page.get("rebalances"),
                "neither the start nor the end of the group is one");
        assertEquals(List.of(Map.of("t", 10.0, "member", "m-1", "state", "killed")), page.get("memberFaults"));
        assertEquals(147, page.get("records"));
        assertEquals(14.5, page.get("longestStall"), "Partition 1 is never processed again.");
        assertEquals(List.of(140, 7), ReportTest.map(page.get("processed")).get("n"));
        assertEquals(List.of(1), ReportTest.map(page.get("refusedCommits")).get("n"));
        Map<?, ?> first = ReportTest.map(ReportTest.list(page.get("owned")).get(0));
        assertEquals(List.of(3.0, 4.0, 5.0, 5.5, 10.0, 13.0, 23.5), first.get("x"));
        assertEquals(List.of(-1, 1, -1, 0, -1, 1, -2), first.get("owner"));
        assertEquals(List.of(10.0, 14.0), ReportTest.list(first.get("stalls")).getFirst());
    }

    /** Plants a group that stops and begins anew, and one whose only member is killed before it does. */
    @Test
    void aGroupThatBeginsAnewHasARebalanceOnlyIfItWasKilled() throws Exception {
        for (String state : List.of("end", "killed")) {
            PlantedRun run = new PlantedRun().member(0, "m-1", "member", "state", "start");
            run.assignment(5, "m-1", "assigned", 0, 1).member(9, "m-1", "member", "state", state);
            run.member(20, "m-2", "member", "state", "start").assignment(30, "m-2", "assigned", 0, 1);
            Object expected = state.equals("end") ? List.of() : List.of(List.of(9.0, 30.0));
            assertEquals(expected, ReportTest.page(run, folder).get("rebalances"), state);
        }
    }

    @Test
    void aRecordThatIsProcessedAgainEndsNoStall() throws Exception {
        PlantedRun run = new PlantedRun().memberKilled();
        run.processed(13.5, 8.8, 0, 100).with("offset", 90);
        assertEquals(4.0, ReportTest.page(run.inOrder(), folder).get("longestStall"));
    }

    @Test
    void whatAModePermitsDoesNotFail() throws Exception {
        PlantedRun run = new PlantedRun().processing("pass", "at-most-once", "skipped", 2);
        run.processing("fail", "at-least-once", "skipped", 2, "processedTwice", 5);
        Collections.reverse(run.events);
        Map<?, ?> processing = ReportTest.map(ReportTest.page(run, folder).get("processing"));
        assertEquals("fail", processing.get("verdict"), "the newest one");
        assertEquals(List.of(2, 5), List.of(processing.get("skipped"), processing.get("processedTwice")));
    }

    /** Every two seconds a rebalance for four hours, by a thousand members that come and go. */
    @Test
    void manyRebalancesAreSummedUp() throws Exception {
        PlantedRun run = new PlantedRun();
        for (int second = 0; second < 14_400; second += 2) {
            String member = "m-" + second % 2_000;
            run.assignment(second, member, "assigned", 0, 1, 2).assignment(second + 1, member, "revoked");
            run.processed(second + 1, second, second % 3, 1_000);
        }
        Map<?, ?> page = ReportTest.page(run, folder);
        assertEquals(7_200_000, page.get("records"));
        assertEquals(501, ReportTest.list(page.get("members")).size());
        assertEquals(1_000, ReportTest.list(page.get("rebalances")).size());
        long bytes = Files.size(folder.resolve("report.html"));
        assertTrue(bytes < 600_000, bytes + " bytes");
    }
}
