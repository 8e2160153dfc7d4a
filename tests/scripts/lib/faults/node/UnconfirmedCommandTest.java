package scripts.lib.faults.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.cluster.runtime.FoundCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.experiments.lab.LabRun;
import scripts.lib.steps.killnode.Injector;
import scripts.lib.steps.killnode.RuntimeKind;
import scripts.lib.steps.killnode.Target;
import support.PlantedBrokers;
import support.TestCluster;

/** Tests that an experiment can continue only if each kill command and each start command had an effect. */
class UnconfirmedCommandTest {
    private PlantedBrokers brokers;
    private CommandEvidence evidence;

    @BeforeEach
    void startBrokers() throws Exception {
        brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
        var settings = new ExperimentCluster.Settings(
                RuntimeKind.EXTERNAL, Optional.empty(), Path.of("none"), "true", "true", Path.of("none"));
        Cli.Common common = Connection.of("lab", TestCluster.quiet(), event -> {}, List.of("-b", brokers.address()));
        evidence = new CommandEvidence(new FoundCluster(settings, common, LabRun.messages("en")));
    }

    @AfterEach
    void stopBrokers() throws IOException {
        brokers.close();
    }

    private Target node(int id) {
        return new Target(id, "kafka0" + id, "localhost", brokers.port(), "broker", Target.State.UNKNOWN);
    }

    @Test
    void oneUnconfirmedKillMakesTheRunIncomplete() {
        var kills = List.of(
                new Injector.Done(node(1), Instant.EPOCH, true), new Injector.Done(node(2), Instant.EPOCH, false));

        assertEquals(Cli.INCOMPLETE, assertThrows(Cli.Exit.class, () -> evidence.requireEffect(kills)).code);
        assertEquals(Optional.of("kafka02"), evidence.unaffectedNodes());
    }

    @Test
    void aNodeThatWasKilledAgainIsNotExpectedBack() throws Exception {
        evidence.expectBack(List.of(node(9)));
        evidence.requireEffect(List.of(new Injector.Done(node(9), Instant.EPOCH, true)));

        assertEquals(Optional.empty(), evidence.describeMissingRestarts());
    }

    @Test
    void aBrokerThatRespondsIsBack() throws Exception {
        brokers.voters = List.of(2);
        evidence.expectBack(List.of(node(1)));

        assertEquals(Optional.empty(), evidence.describeMissingRestarts());
        evidence.requireRestarts();
    }
}
