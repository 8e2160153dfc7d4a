//DEPS info.picocli:picocli:4.7.7

package scripts.lib.options.clients;

import java.io.File;
import java.time.Duration;
import java.util.*;
import picocli.CommandLine.Option;
import scripts.lib.clients.group.GroupProtocol;
import scripts.lib.clients.group.GroupSettings;
import scripts.lib.clients.group.ProcessingMode;
import scripts.lib.core.cli.HelpLayout;

/** The options of resilient-consumer. */
public final class GroupOptions {
    private static final GroupSettings DEFAULTS = new GroupSettings();

    @HelpLayout.Group("Group options")
    @Option(names = "--topic", paramLabel = "TOPIC", description = "Consume this topic (default: ${DEFAULT-VALUE}).")
    String topic = DEFAULTS.topic;

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            description = "Join this consumer group (default: ${DEFAULT-VALUE}).")
    String group = DEFAULTS.group;

    @Option(
            names = "--members",
            paramLabel = "N",
            description = "Start this many group members (default: ${DEFAULT-VALUE}).")
    int members = DEFAULTS.members;

    @Option(
            names = "--processes",
            description = "Run each group member in its own process instead of a thread, so that you can kill"
                    + " individual members.")
    boolean processes;

    @HelpLayout.Group("Processing options")
    @Option(
            names = "--mode",
            paramLabel = "MODE",
            description = "Choose how group members process records and commit offsets (default: ${DEFAULT-VALUE}, or"
                    + " auto-commit if --command-config enables that). The"
                    + " modes are at-least-once, at-most-once, auto-commit, exactly-once and copy. The exactly-once and"
                    + " copy modes write each record to --output-topic.")
    ProcessingMode mode = DEFAULTS.mode;

    @HelpLayout.Group("Group options")
    @Option(
            names = "--protocol",
            paramLabel = "classic|consumer|share",
            description = "Choose the group protocol (default: the one in --command-config, or else"
                    + " ${DEFAULT-VALUE}). Use 'classic' or 'consumer' for a"
                    + " consumer group, and 'share' for a share group.")
    GroupProtocol protocol = DEFAULTS.protocol;

    @HelpLayout.Group("Processing options")
    @Option(
            names = "--isolation",
            paramLabel = "LEVEL",
            description = "Set the isolation level to read_uncommitted or read_committed (default: the one in"
                    + " --command-config, or else ${DEFAULT-VALUE}). The exactly-once mode uses read_committed.")
    GroupSettings.Isolation isolation = DEFAULTS.isolation;

    @Option(
            names = "--output-topic",
            paramLabel = "TOPIC",
            description = "Write each processed record to this topic. The exactly-once and copy modes require this"
                    + " option.")
    String outputTopic;

    @Option(
            names = "--work",
            paramLabel = "DURATION",
            description = "Spend this long processing each record (default: no delay).")
    Duration work = DEFAULTS.work;

    @HelpLayout.Group("Run options")
    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            description = "Leave the group and exit after this amount of time (default: run until you press Ctrl-C).")
    Duration duration = DEFAULTS.duration;

    @Option(
            names = "--until-caught-up",
            description = "Leave the group and exit once the group has committed all records that were in the topic"
                    + " when the command started. With auto-commit, leave once they are processed, which commits"
                    + " them.")
    boolean untilCaughtUp;

    @Option(
            names = "--ledger",
            paramLabel = "FILE",
            description = "Write the processed records and the offset commits to this ledger file, so that"
                    + " check-processing can verify them. If the file already contains this group's ledger, new entries"
                    + " are appended.")
    File ledgerFile;

    @HelpLayout.Group("Group options")
    @Option(
            names = "--command-property",
            arity = "1..*",
            paramLabel = "NAME=VALUE",
            description = "Set consumer properties. They override the properties from --command-config and --mode.")
    List<String> commandProperties = DEFAULTS.commandProperties;

    @Option(names = "--member", hidden = true, description = "Run as this member, started by --processes.")
    String member;

    public GroupSettings toSettings() {
        GroupSettings settings = new GroupSettings();
        settings.topic = topic;
        settings.group = group;
        settings.members = members;
        settings.processes = processes;
        settings.mode = mode;
        settings.protocol = protocol;
        settings.isolation = isolation;
        settings.outputTopic = outputTopic;
        settings.work = work;
        settings.duration = duration;
        settings.untilCaughtUp = untilCaughtUp;
        settings.ledgerFile = ledgerFile;
        settings.commandProperties = commandProperties;
        settings.member = member;
        return settings;
    }
}
