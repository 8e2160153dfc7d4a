package scripts.lib.clients.group;

import java.io.File;
import java.time.Duration;
import java.util.*;
import java.util.function.Predicate;
import scripts.lib.core.cli.Cli;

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

    /**
     * Replaces the defaults with the settings in the user's file.
     *
     * @param isChosen tells whether an option of resilient-consumer, such as --mode, has decided its setting
     */
    public void follow(Properties file, Predicate<String> isChosen) {
        if (!isChosen.test("--protocol")) {
            protocol = protocolIn(file).orElse(protocol);
            protocol.requireHonored(file);
        }
        if (!isChosen.test("--isolation")) {
            isolation = find(file, "isolation.level", Isolation.values()).orElse(isolation);
        }

        // A share group has no offsets to commit.
        if (enablesAutoCommit(file) && !isChosen.test("--mode") && protocol != GroupProtocol.SHARE) {
            mode = ProcessingMode.AUTO_COMMIT;
        }
    }

    public static boolean enablesAutoCommit(Properties file) {
        return find(file, "enable.auto.commit", true, false).orElse(false);
    }

    public static Optional<GroupProtocol> protocolIn(Properties file) {
        return find(file, "group.protocol", GroupProtocol.CLASSIC, GroupProtocol.CONSUMER);
    }

    /** A test that joined the application's group would take its partitions, and commit past its records. */
    public static void requireNoGroupIn(Properties file) {
        Cli.require(
                !file.containsKey("group.id"),
                "The client properties have group.id=" + file.get("group.id") + ", and joining that group would move"
                        + " its offsets. Choose that group or another one with --group.");
    }

    @SafeVarargs
    private static <T> Optional<T> find(Properties file, String name, T... choices) {
        return Optional.ofNullable(file.getProperty(name)).map(value -> {
            for (T choice : choices) {
                if (choice.toString().equalsIgnoreCase(value.strip())) {
                    return choice;
                }
            }
            throw new Cli.Exit(Cli.USAGE, name + " must be " + choices[0] + " or " + choices[1] + ".");
        });
    }
}
