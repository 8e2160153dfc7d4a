//DEPS info.picocli:picocli:4.7.7

package scripts.lib.clients.group;

import java.io.File;
import java.time.Duration;
import java.util.*;
import picocli.CommandLine.Option;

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

    @Option(names = "--topic", paramLabel = "TOPIC", description = "Topic to process (default: ${DEFAULT-VALUE}).")
    public String topic = "critical_data";

    @Option(names = "--group", paramLabel = "GROUP", description = "Consumer group (default: ${DEFAULT-VALUE}).")
    public String group = "resilient-consumer";

    @Option(names = "--members", paramLabel = "N", description = "Members to start (default: ${DEFAULT-VALUE}).")
    public int members = 3;

    @Option(names = "--processes", description = "Start each member as a process that can be killed, not as a thread.")
    public boolean processes;

    @Option(
            names = "--mode",
            paramLabel = "MODE",
            description = "at-least-once, at-most-once, auto-commit, exactly-once or copy (default: ${DEFAULT-VALUE});"
                    + " the last two write to --output-topic.")
    public ProcessingMode mode = ProcessingMode.AT_LEAST_ONCE;

    @Option(
            names = "--protocol",
            paramLabel = "classic|consumer|share",
            description = "Rebalance protocol; share: a share group (default: ${DEFAULT-VALUE}).")
    public GroupProtocol protocol = GroupProtocol.CLASSIC;

    @Option(
            names = "--isolation",
            paramLabel = "LEVEL",
            description = "read_uncommitted or read_committed (default: ${DEFAULT-VALUE}; with exactly-once,"
                    + " read_committed).")
    Isolation isolation = Isolation.READ_UNCOMMITTED;

    @Option(
            names = "--output-topic",
            paramLabel = "TOPIC",
            description = "Topic that exactly-once and copy write each record to.")
    public String outputTopic;

    @Option(names = "--work", paramLabel = "DURATION", description = "Time to process a record (default: none).")
    Duration work = Duration.ZERO;

    @Option(names = "--duration", paramLabel = "DURATION", description = "Leave the group after this long.")
    Duration duration = Duration.ofDays(36_500);

    @Option(names = "--until-caught-up", description = "Leave the group when it has committed all that was there.")
    boolean untilCaughtUp;

    @Option(
            names = "--ledger",
            paramLabel = "FILE",
            description = "Write what is processed and committed to this file, for check-processing; the group's ledger"
                    + " there is continued.")
    public File ledgerFile;

    @Option(
            names = "--command-property",
            arity = "1..*",
            paramLabel = "NAME=VALUE",
            description = "Consumer properties; they override --command-config and the mode's.")
    public List<String> commandProperties = List.of();

    @Option(names = "--member", hidden = true, description = "Run as this member, started by --processes.")
    String member;
}
