package scripts.lib.faults.power;

import java.util.List;

/** Which nodes lose their power, and how much of the data that they had not flushed. */
public final class CutSettings {
    public List<String> targets;

    public Unsynced unsynced = Unsynced.ALL;

    public boolean torn;

    public boolean dryRun;

    public boolean force;

    /** Names of topics, or their beginnings: with others the cut is refused. Empty for all topics. */
    public List<String> onlyTopics = List.of();
}
