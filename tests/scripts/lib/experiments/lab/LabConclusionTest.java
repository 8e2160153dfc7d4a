package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.outage.OutageAnalysis;
import support.PlantedRun;

/** Tests the explanations and the advice in the notebook's conclusion. */
class LabConclusionTest {
    @TempDir
    Path directory;

    /** The nodes spend most of the outage starting, so shorter election timeouts wouldn't help. */
    @Test
    void doesNotSuggestElectionTimeoutsIfNodesHadToRestart() throws Exception {
        PlantedRun run = new PlantedRun().controller(0, 1, 7).led(1, 0, 1, 7, 1, 2, 3);
        for (int node : List.of(1, 2, 3)) {
            run.fault(4, node, "kill").restored(6, node);
        }
        run.controller(4.1, -1, -1)
                .controller(24, 2, 8)
                .led(24.2, 0, 2, 8, 2, 1, 3)
                .stall(0, 4, 24.4);

        String conclusion = conclusion(analyze(run), "en");

        assertTrue(conclusion.contains("for nodes to start and elect a controller"), conclusion);
        assertFalse(conclusion.contains("controller.quorum.fetch.timeout.ms"), conclusion);
    }

    /** The leader doesn't change, and the stall ends when the isolated follower leaves the ISR. */
    @Test
    void suggestsReplicaLagTimeForNetworkPartition() throws Exception {
        PlantedRun run = new PlantedRun().controller(0, 2, 7).led(1, 0, 1, 3, 1, 2, 3);
        run.links(4, "cut", 0, "3->1").led(12, 0, 1, 3, 1, 2).stall(0, 4, 12.1);

        List<Outage> outages = analyze(run);
        String english = conclusion(outages, "en");
        String russian = conclusion(outages, "ru");

        assertTrue(english.contains("for the replicas behind the cut to leave the ISRs"), english);
        for (String conclusion : List.of(english, russian)) {
            assertTrue(conclusion.contains("`replica.lag.time.max.ms`"), conclusion);
        }
    }

    /** The client already had an acknowledgement from the new leader, so client timeouts can't explain the stall. */
    @Test
    void givesNoAdviceForStallAfterWritesResumed() throws Exception {
        PlantedRun run = new PlantedRun().controller(0, 2, 7).led(1, 0, 1, 3, 1, 2, 3);
        run.ack(0, 3, 3.01).fault(4, 1, "kill").led(7, 0, 2, 4, 2, 3);
        run.ack(0, 4.1, 7.2).ack(0, 7.3, 120);

        String conclusion = conclusion(analyze(run), "en");

        assertTrue(conclusion.contains("after writes had gone on again"), conclusion);
        assertFalse(conclusion.contains("request.timeout.ms"), conclusion);
    }

    @Test
    void attributesUnfinishedStallToLostQuorum() throws Exception {
        PlantedRun run = new PlantedRun().controller(0, 1, 7).led(0.5, 0, 1, 7, 1, 3);
        run.fault(1, 2, "kill").ack(0, 3, 3.01).fault(4, 1, "kill").controller(4.1, -1, -1);
        run.stall(0, 4, 12).with("ended", false);

        String conclusion = conclusion(analyze(run), "en");

        assertTrue(conclusion.contains("without a quorum, and the wait had not ended"), conclusion);
    }

    private List<Outage> analyze(PlantedRun run) throws Exception {
        return OutageAnalysis.of(run.write(directory).toFile()).outages();
    }

    private static String conclusion(List<Outage> outages, String language) {
        return new LabConclusion(LabJournal.messages(language)).toMarkdown(outages);
    }
}
