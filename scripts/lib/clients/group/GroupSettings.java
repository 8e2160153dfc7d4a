package scripts.lib.clients.group;

import java.io.File;
import java.time.Duration;
import java.util.*;

/** What a group processes, how, and for how long. */
public final class GroupSettings {
    public enum Isolation {
        READ_UNCOMMITTED,
        READ_COMMITTED;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public String topic = "critical_data";

    public String group = "resilient-consumer";

    public int members = 3;

    public boolean processes;

    public ProcessingMode mode = ProcessingMode.AT_LEAST_ONCE;

    public GroupProtocol protocol = GroupProtocol.CLASSIC;

    public Isolation isolation = Isolation.READ_UNCOMMITTED;

    public String outputTopic;

    public Duration work = Duration.ZERO;

    public Duration duration = Duration.ofDays(36_500);

    public boolean untilCaughtUp;

    public File ledgerFile;

    public List<String> commandProperties = List.of();

    public String member;
}
