package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.outage.OutageAnalysis;
import support.PlantedRun;

/** Tests what the notebook advises. */
class LabConclusionTest {
    /** Their election is short, and what is set for it would help nobody. */
    @Test
    void nodesThatStartAfterAPowerCutNeedNoOtherElection(@TempDir Path folder) throws Exception {
        PlantedRun run = new PlantedRun().controller(0, 1, 7).led(1, 0, 1, 7, 1, 2, 3);
        for (int node : List.of(1, 2, 3)) {
            run.fault(4, node, "kill").restored(6, node);
        }
        run.controller(4.1, -1, -1)
                .controller(24, 2, 8)
                .led(24.2, 0, 2, 8, 2, 1, 3)
                .stall(0, 4, 24.4);
        List<Outage> outages = OutageAnalysis.of(run.write(folder).toFile()).outages();
        String conclusion = new LabConclusion(LabJournal.messages("en")).of(outages);
        assertTrue(conclusion.contains("for nodes to start and elect a controller"), conclusion);
        assertFalse(conclusion.contains("controller.quorum.fetch.timeout.ms"), conclusion);
    }

    /** The leader stays: what ends the wait is that the follower leaves the ISR. */
    @Test
    void aCutLinkHasItsOwnSetting(@TempDir Path folder) throws Exception {
        PlantedRun run = new PlantedRun().controller(0, 2, 7).led(1, 0, 1, 3, 1, 2, 3);
        run.links(4, "cut", 0, "3->1").led(12, 0, 1, 3, 1, 2).stall(0, 4, 12.1);
        List<Outage> outages = OutageAnalysis.of(run.write(folder).toFile()).outages();
        String english = new LabConclusion(LabJournal.messages("en")).of(outages);
        assertTrue(english.contains("for the replicas behind the cut to leave the ISRs"), english);
        for (String conclusion : List.of(english, new LabConclusion(LabJournal.messages("ru")).of(outages))) {
            assertTrue(conclusion.contains("`replica.lag.time.max.ms`"), conclusion);
        }
    }

    private static String conclusion(PlantedRun run, Path folder) throws Exception {
        List<Outage> outages = OutageAnalysis.of(run.write(folder).toFile()).outages();
        return new LabConclusion(LabJournal.messages("en")).of(outages);
    }

    /** The client had found the leader: it has heard from it. */
    @Test
    void aWaitAfterWritesWentOnGetsNoAdvice(@TempDir Path folder) throws Exception {
        PlantedRun run = new PlantedRun().controller(0, 2, 7).led(1, 0, 1, 3, 1, 2, 3);
        run.ack(0, 3, 3.01).fault(4, 1, "kill").led(7, 0, 2, 4, 2, 3);
        String conclusion = conclusion(run.ack(0, 4.1, 7.2).ack(0, 7.3, 120), folder);
        assertTrue(conclusion.contains("after writes had gone on again"), conclusion);
        assertFalse(conclusion.contains("request.timeout.ms"), conclusion);
    }

    @Test
    void aWaitThatDidNotEndNamesTheLostQuorum(@TempDir Path folder) throws Exception {
        PlantedRun run = new PlantedRun().controller(0, 1, 7).led(0.5, 0, 1, 7, 1, 3);
        run.fault(1, 2, "kill").ack(0, 3, 3.01).fault(4, 1, "kill").controller(4.1, -1, -1);
        String conclusion = conclusion(run.stall(0, 4, 12).with("ended", false), folder);
        assertTrue(conclusion.contains("without a quorum, and the wait had not ended"), conclusion);
    }
}
