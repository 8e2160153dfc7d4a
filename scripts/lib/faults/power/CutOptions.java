//DEPS info.picocli:picocli:4.7.7

package scripts.lib.faults.power;

import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Which nodes lose their power, and how much of what they had not flushed. */
public final class CutOptions {
    @Parameters(
            paramLabel = "NODE",
            arity = "1..*",
            description = "1, kafka01, controller, leader:TOPIC-PARTITION, coordinator:GROUP, rack:NAME, random, or"
                    + " all; several lose their power at once.")
    public List<String> targets;

    @Option(
            names = "--unsynced",
            paramLabel = "all|half|DURATION",
            converter = Unsynced.Converter.class,
            description = "How much is lost of what was not flushed: all, half, or what is younger than a duration"
                    + " (default: all).")
    Unsynced unsynced = Unsynced.ALL;

    @Option(names = "--torn", description = "Leave the first lost batch in part, as a torn write does.")
    public boolean torn;

    @Option(names = "--dry-run", description = "Show the impact without acting.")
    boolean dryRun;

    @Option(names = "--force", description = "Proceed even if the quorum is lost or partitions go offline.")
    public boolean force;

    /** Names of topics, or their beginnings: with others the cut is refused. Empty for all topics. */
    public List<String> onlyTopics = List.of();
}
