//DEPS info.picocli:picocli:4.7.7

package scripts.lib.options.cluster;

import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import scripts.lib.faults.power.CutSettings;
import scripts.lib.faults.power.Unsynced;

/** The options of power-off. */
public final class CutOptions {
    private static final CutSettings DEFAULTS = new CutSettings();

    @Parameters(
            paramLabel = "NODE",
            arity = "1..*",
            description = "Cut the power to these nodes at the same time. Specify each node by ID or name, such as 1 or"
                    + " kafka01. You can also use these selectors: controller, leader:TOPIC-PARTITION,"
                    + " coordinator:GROUP, rack:NAME, random and all.")
    List<String> targets;

    @Option(
            names = "--unsynced",
            paramLabel = "all|half|DURATION",
            converter = Unsynced.Converter.class,
            description = "Choose how much unflushed data to discard (default: all). You can also specify a duration."
                    + " For example, 30s discards only the data written in the last 30 seconds before the power cut.")
    Unsynced unsynced = DEFAULTS.unsynced;

    @Option(
            names = "--torn",
            description = "Simulate a torn write by leaving part of the first discarded batch on disk.")
    boolean torn;

    @Option(
            names = "--dry-run",
            description =
                    "Show what would happen, but don't cut the power. The exit code is 12 if the cut would be refused.")
    boolean dryRun;

    @Option(names = "--force", description = "Proceed even if the quorum would be lost or partitions would go offline.")
    boolean force;

    public CutSettings toSettings() {
        CutSettings settings = new CutSettings();
        settings.targets = targets;
        settings.unsynced = unsynced;
        settings.torn = torn;
        settings.dryRun = dryRun;
        settings.force = force;
        return settings;
    }
}
