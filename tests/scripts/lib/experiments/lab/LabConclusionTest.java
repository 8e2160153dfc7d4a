package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.outage.OutageAnalysis;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.engine.CpuSaturationMonitor;
import scripts.lib.experiments.engine.LabJournal;
import support.PlantedRun;

/** Tests the explanations and the advice in the notebook's conclusion. */
class LabConclusionTest {
    private static final String SESSION_TIMEOUT = "broker.session.timeout.ms";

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

        assertTrue(conclusion.contains("for the restarted nodes to start up and elect a controller"), conclusion);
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

        assertTrue(
                english.contains("for the replicas isolated by the network partition to be removed from the ISRs"),
                english);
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

        assertTrue(conclusion.contains("in a stall that began after writes had first resumed"), conclusion);
        assertFalse(conclusion.contains("request.timeout.ms"), conclusion);
    }

    @Test
    void attributesUnfinishedStallToLostQuorum() throws Exception {
        PlantedRun run = new PlantedRun().controller(0, 1, 7).led(0.5, 0, 1, 7, 1, 3);
        run.fault(1, 2, "kill").ack(0, 3, 3.01).fault(4, 1, "kill").controller(4.1, -1, -1);
        run.stall(0, 4, 12).with("ended", false);

        String conclusion = conclusion(analyze(run), "en");

        assertTrue(conclusion.contains("waiting for a quorum, and they were still stalled"), conclusion);
    }

    /** Node 2 is fenced after 3 s, but the partition has too few replicas until the nodes are restarted. */
    @Test
    void doesNotBlameSessionTimeoutIfTwoNodesWereDown() throws Exception {
        PlantedRun run = new PlantedRun().controller(0, 2, 2).led(1, 0, 3, 0, 1, 2, 3);
        run.fault(4, 2, "kill").controller(4.1, -1, -1).controller(4.6, 3, 3);
        run.fault(4.8, 1, "stop").led(4.9, 0, 3, 0, 2, 3).led(7.7, 0, 3, 0, 3).controller(9.9, -1, -1);
        run.restored(16, 2).restored(16, 1).controller(19, 3, 5).led(21.3, 0, 3, 0, 1, 3);
        run.ack(0, 3, 3.01).ack(0, 4.05, 21.4);
        List<Outage> outages = analyze(run);

        for (Timeouts timeouts : Timeouts.values()) {
            String conclusion = conclusion(outages, timeouts);

            assertTrue(conclusion.contains("while several faults overlapped"), conclusion);
            assertFalse(conclusion.contains("timeout.ms") || conclusion.contains("--timeouts"), conclusion);
        }
    }

    @Test
    void suggestsFastTimeoutsOnlyIfTheRunUsedTheDefaults() throws Exception {
        List<Outage> outages = analyze(failover("kill", 3));

        String withDefaults = conclusion(outages, Timeouts.DEFAULT);
        String withFast = conclusion(outages, Timeouts.FAST);
        String withUnknown = conclusion(outages, "en");

        assertTrue(withDefaults.contains(SESSION_TIMEOUT) && withDefaults.contains("--timeouts fast"), withDefaults);
        assertTrue(withFast.contains("already used short timeouts"), withFast);
        assertFalse(withFast.contains(SESSION_TIMEOUT) || withFast.contains("--timeouts"), withFast);
        assertTrue(withUnknown.contains(SESSION_TIMEOUT) && !withUnknown.contains("--timeouts"), withUnknown);
    }

    @Test
    void doesNotBlameSessionTimeoutWithoutEvidence() throws Exception {
        PlantedRun controlledShutdown = failover("stop", 3);
        PlantedRun muchLongerThanTheTimeout = failover("kill", 40);
        PlantedRun resumedBeforeFailover = healthyPartition().fault(4, 1, "pause");
        resumedBeforeFailover.restored(6, 1).ack(0, 4.05, 6.1);

        for (PlantedRun run : List.of(controlledShutdown, muchLongerThanTheTimeout, resumedBeforeFailover)) {
            String conclusion = conclusion(analyze(run), Timeouts.DEFAULT);

            assertTrue(conclusion.contains("for a live leader and enough in-sync replicas"), conclusion);
            assertFalse(conclusion.contains(SESSION_TIMEOUT), conclusion);
        }
    }

    @Test
    void suggestsRequestTimeoutOnlyIfTheOldLeaderWasSilent() throws Exception {
        for (String mode : List.of("pause", "kill")) {
            PlantedRun run = healthyPartition().fault(4, 1, mode).led(7, 0, 2, 4, 2, 3);

            String conclusion = conclusion(analyze(run.ack(0, 4.05, 34.1)), Timeouts.FAST);

            assertEquals(mode.equals("pause"), conclusion.contains("request.timeout.ms"), conclusion);
        }
    }

    @Test
    void givesNoAdviceOnTimeoutsIfTheMachineWasOverloaded() throws Exception {
        LabJournal journal = journal("en");
        journal.machine.record(
                new CpuSaturationMonitor.Sample(Duration.ZERO, Duration.ofMillis(10), Duration.ofSeconds(5)));

        String conclusion = new LabConclusion(journal).toMarkdown(analyze(failover("kill", 9)));

        assertTrue(conclusion.contains("these timings are unreliable"), conclusion);
        assertFalse(conclusion.contains(SESSION_TIMEOUT), conclusion);
    }

    /** Returns a run in which node 1 leads the partition and node 2 is the active controller. */
    private static PlantedRun healthyPartition() {
        return new PlantedRun().controller(0, 2, 7).led(1, 0, 1, 3, 1, 2, 3).ack(0, 3, 3.01);
    }

    private static PlantedRun failover(String mode, double seconds) {
        PlantedRun run = healthyPartition().fault(4, 1, mode);
        return run.led(4 + seconds, 0, 2, 4, 2, 3).ack(0, 4.05, 4.1 + seconds);
    }

    private List<Outage> analyze(PlantedRun run) throws Exception {
        return OutageAnalysis.of(run.write(directory).toFile()).outages();
    }

    private static String conclusion(List<Outage> outages, String language) {
        return new LabConclusion(journal(language)).toMarkdown(outages);
    }

    private static String conclusion(List<Outage> outages, Timeouts timeouts) {
        LabJournal journal = journal("en");
        journal.timeouts = Optional.of(timeouts);
        journal.brokerSettings =
                timeouts == Timeouts.FAST ? Map.of(SESSION_TIMEOUT, "3000") : Map.of("num.partitions", "8");
        return new LabConclusion(journal).toMarkdown(outages);
    }

    private static LabJournal journal(String language) {
        return new LabJournal(new Cli.Common(), LabRun.messages(language), Writer.nullWriter(), e -> {});
    }
}
