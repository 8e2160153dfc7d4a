package scripts.lib.experiments.lab;

import java.util.Optional;
import java.util.Properties;
import scripts.lib.clients.group.GroupSettings;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.workload.ProducerFile;
import scripts.lib.steps.resilientproducer.SendSettings;

/** Refuses the settings in the user's file that the lab's clients can't use, before the run changes the cluster. */
final class LabClients {
    private LabClients() {}

    /** The load test runs even if the user's program replaces the built-in producer. */
    static void checkProducers(Properties file) {
        SendSettings.requireNoTransactions(file);
        Cli.require(
                !ProducerFile.acksIn(file).equals(Optional.of("0")),
                "The lab checks acknowledged records, so remove acks=0 from the client properties. To test that"
                        + " setting, use failover-matrix.");
    }

    /** Rejects the settings that the group's protocol has no use for. */
    static void checkGroup(Properties file) {
        new GroupSettings().follow(file, option -> false);
    }
}
