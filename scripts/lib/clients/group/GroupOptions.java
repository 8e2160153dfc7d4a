//DEPS info.picocli:picocli:4.7.7

package scripts.lib.clients.group;

import java.io.File;
import java.time.Duration;
import java.util.*;
import picocli.CommandLine.Option;
import scripts.lib.core.cli.HelpLayout;

/** What a group processes, how, and for how long. */
public final class GroupOptions {
    enum Isolation {
        READ_UNCOMMITTED,
        READ_COMMITTED;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @HelpLayout.Group("Group options")
    @Option(names = "--topic", paramLabel = "TOPIC", description = "Consume this topic (default: ${DEFAULT-VALUE}).")
    public String topic = "critical_data";

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            description = "Join this consumer group (default: ${DEFAULT-VALUE}).")
    public String group = "resilient-consumer";

    @Option(
            names = "--members",
            paramLabel = "N",
            description = "Start this many group members (default: ${DEFAULT-VALUE}).")
    public int members = 3;

    @Option(
            names = "--processes",
            description = "Run each member in its own process instead of a thread, so that you can kill it.")
    public boolean processes;

    @HelpLayout.Group("Processing options")
    @Option(
            names = "--mode",
            paramLabel = "MODE",
            description = "Choose how members process records and commit offsets (default: ${DEFAULT-VALUE}). The"
                    + " modes are at-least-once, at-most-once, auto-commit, exactly-once and copy. The last two write"
                    + " each record to --output-topic.")
    public ProcessingMode mode = ProcessingMode.AT_LEAST_ONCE;

    @HelpLayout.Group("Group options")
    @Option(
            names = "--protocol",
            paramLabel = "classic|consumer|share",
            description = "Use the classic or the consumer rebalance protocol, or run a share group (default:"
                    + " ${DEFAULT-VALUE}).")
    public GroupProtocol protocol = GroupProtocol.CLASSIC;

    @HelpLayout.Group("Processing options")
    @Option(
            names = "--isolation",
            paramLabel = "LEVEL",
            description = "Set the isolation level to read_uncommitted or read_committed (default: ${DEFAULT-VALUE})."
                    + " The exactly-once mode uses read_committed.")
    Isolation isolation = Isolation.READ_UNCOMMITTED;

    @Option(
            names = "--output-topic",
            paramLabel = "TOPIC",
            description = "Write each processed record to this topic. The exactly-once and copy modes require this"
                    + " option.")
    public String outputTopic;

    @Option(
            names = "--work",
            paramLabel = "DURATION",
            description = "Spend this long processing each record (default: no delay).")
    Duration work = Duration.ZERO;

    @HelpLayout.Group("Run options")
    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            description = "Leave the group and exit after this long (default: run until Ctrl-C).")
    Duration duration = Duration.ofDays(36_500);

    @Option(
            names = "--until-caught-up",
            description = "Leave the group and exit once it has committed every record that the topic contained at the"
                    + " start.")
    boolean untilCaughtUp;

    @Option(
            names = "--ledger",
            paramLabel = "FILE",
            description = "List the processed records and the commits in this file, which check-processing reads. If"
                    + " the file already contains this group's ledger, new entries are appended.")
    public File ledgerFile;

    @HelpLayout.Group("Group options")
    @Option(
            names = "--command-property",
            arity = "1..*",
            paramLabel = "NAME=VALUE",
            description =
                    "Set consumer properties. They override --command-config and the properties that --mode" + " sets.")
    public List<String> commandProperties = List.of();

    @Option(names = "--member", hidden = true, description = "Run as this member, started by --processes.")
    String member;
}
