package scripts.lib.experiments.matrix;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.cluster.runtime.ProcessCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.steps.killnode.RuntimeKind;
import support.PlantedBrokers;

class MatrixUserGroupTest {
    private static final String LEDGER = """
        {"ledger":4,"run":"R","consumer":1,"client":"billing-1"}
        {"consumer":1,"topic":"t","partition":0,"delivered":[0,3]}
        {"group":"billing","topic":"t","partition":0,"committed":[0,3]}
        """;

    @TempDir
    Path directory;

    @Test
    void theFindingsOfTheCheckCanBeSavedWithTheLedger() throws Exception {
        Path ledger = Files.writeString(directory.resolve("own.jsonl"), LEDGER);
        MatrixFolder folder = new MatrixFolder(directory, MatrixKind.CONSUMERS);
        MatrixCell cell = new MatrixCell("all", 2, true, MatrixCell.Fault.KILL_LEADER, "fast");

        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            MatrixCluster cluster = clusterOf(brokers);
            try (MatrixLoad load = new MatrixLoad(cluster, folder, cell, 1, null)) {
                var group = new MatrixUserGroup(load, new MatrixRun.Plan(cell, 1, 1, 0), ledger, folder.output());
                group.checkLedger();
                folder.keepAnomalies(ledger, group.findings);
            } finally {
                cluster.release();
            }
        }

        String saved = Files.readString(directory.resolve("anomalies-verdicts.jsonl"));
        assertTrue(saved.contains("\"group\":\"billing\""), saved);
    }

    private MatrixCluster clusterOf(PlantedBrokers brokers) {
        brokers.takesTopics = true;
        brokers.topics.add("__consumer_offsets");
        brokers.coordinatorLookup = Optional.of(Errors.NONE);
        Cli.Common common = Connection.of(
                "failover-matrix", ExperimentCluster.quiet(), event -> {}, List.of("-b", brokers.address()));

        MatrixChoice choice = new MatrixChoice();
        choice.own.consumerCommand = "cat";
        var settings = new ExperimentCluster.Settings(
                RuntimeKind.EMBEDDED, Optional.empty(), directory, null, null, directory);
        MatrixCluster matrix = new MatrixCluster(common, null, directory, choice);
        matrix.cluster = new ProcessCluster(settings, Set.of(), common, LabJournal.messages("en"));
        return matrix;
    }
}
