package scripts.lib.cluster.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.util.ExitCodes.Exit;
import scripts.lib.experiments.engine.LabJournal;
import support.Inconclusive;
import support.PlantedBrokers;

/** The matrix starts no background watch, so the cluster is polled only during a wait. */
class ClusterWatchPollTest {
    /** After a failed recovery, the engine checks the records only if the latest snapshot shows all leaders. */
    @Test
    void aWaitThatTimesOutLeavesItsLastSnapshot(@TempDir Path directory) throws Exception {
        try (var brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            brokers.isr = List.of(1, 2);
            ClusterWatch watch = new ClusterWatch(impatientCluster(brokers, directory), List.of("t"), snapshot -> {});

            int code = Inconclusive.ask("a wait that misses its goal", () -> {
                Exit exit = assertThrows(Exit.class, watch::awaitInSync);
                Inconclusive.throwIf(exit.code == Cli.UNREACHABLE, "the timeout expired before the first response");
                return exit.code;
            });

            assertEquals(Cli.MISSED, code);
            assertEquals(3, watch.latest().total().online());
        }
    }

    private static ExperimentCluster impatientCluster(PlantedBrokers brokers, Path directory) {
        Cli.Common common = new Cli.Common().forStep("test", ExperimentCluster.quiet(), event -> {});
        common.useOnly(brokers.address(), null);
        var settings = new ExperimentCluster.Settings(null, Optional.empty(), directory, null, null, directory);

        return new ExperimentCluster(settings, common, LabJournal.messages("en")) {
            @Override
            public String command() {
                return "cluster status";
            }

            @Override
            public void up(Consumer<String> report) {}

            @Override
            public Duration patience() {
                return Duration.ofSeconds(2);
            }
        };
    }
}
