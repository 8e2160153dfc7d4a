package scripts.lib.cluster.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.engine.LabJournal;

class ClusterWatchEpochTest {
    @Test
    void anElectionCountsBeforeASnapshotShowsIt(@TempDir Path directory) {
        var settings = new ExperimentCluster.Settings(null, Optional.empty(), directory, null, null, directory);
        ExperimentCluster cluster = new FoundCluster(settings, new Cli.Common(), LabJournal.messages("en"));
        ClusterWatch watch = new ClusterWatch(cluster, List.of(), snapshot -> {});

        watch.ofLeaders(Cli.newEvent("watch-leaders", "controller", Map.of("controller", 1, "epoch", 12)));

        assertEquals(12, watch.highestEpoch());
    }
}
