package scripts.lib.faults.node;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.cluster.runtime.FoundCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.experiments.lab.LabRun;
import scripts.lib.steps.killnode.RuntimeKind;
import scripts.lib.steps.killnode.Target;
import support.PlantedBrokers;
import support.TestCluster;

class CommandEvidenceTest {
    private static Faults faultsOf(PlantedBrokers brokers, String killCommand) {
        var settings = new ExperimentCluster.Settings(
                RuntimeKind.EXTERNAL, Optional.empty(), Path.of("none"), killCommand, "true", Path.of("none"));
        Cli.Common common = Connection.of(
                "lab", TestCluster.quiet(), event -> {}, List.of("-b", brokers.address(), "--timeout=2s"));
        return new Faults(new FoundCluster(settings, common, LabRun.messages("en")), List.of());
    }

    @Test
    void aControllerIsBackOnlyIfItFetchesAfterItsStartCommand() throws Exception {
        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            CommandEvidence evidence = faultsOf(brokers, "true").evidence;
            long lastFetchMs = System.currentTimeMillis() + Duration.ofHours(1).toMillis();
            brokers.lastFetchMs.put(3, lastFetchMs);
            var controller = new Target(3, "kafka03", "localhost", 1, "controller", Target.State.UNKNOWN);
            evidence.expectBack(List.of(controller));

            assertTrue(evidence.describeMissingRestarts().orElseThrow().contains("no response from kafka03"));

            brokers.lastFetchMs.put(3, lastFetchMs + 1);
            assertEquals(Optional.empty(), evidence.describeMissingRestarts());

            evidence.expectBack(List.of(controller));
            assertTrue(evidence.describeMissingRestarts().isPresent(), "That fetch came before the second restart.");
        }
    }

    @Test
    void repeatedPausesNeedACommandThatPauses() throws Exception {
        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            Faults faults = faultsOf(brokers, "true {mode}");
            Duration brief = Duration.ofMillis(1);

            assertThrows(CommandEvidence.Missing.class, () -> faults.pauseRepeatedly(3, brief, brief, brief, () -> {}));
        }
    }
}
