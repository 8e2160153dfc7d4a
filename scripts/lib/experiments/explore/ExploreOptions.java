package scripts.lib.experiments.explore;

import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.HelpLayout;

/** The options of {@code lab --explore}. */
public final class ExploreOptions {
    private static final List<String> CONFLICTING_OPTIONS = List.of(
            "--scenario",
            "--mystery",
            "--dashboard",
            "--keep",
            "--runtime",
            "--wait-duration",
            "--batch-replication",
            "--broker-property");

    @HelpLayout.Group("Random fault schedules")
    @Option(
            names = "--explore",
            paramLabel = "DURATION",
            description =
                    "Run random schedules of overlapping faults for this long, and check the records after each one."
                            + " The lab shrinks the first schedule that fails, and saves it as a scenario file.")
    Duration duration;

    @Option(names = "--schedules", paramLabel = "N", description = "Stop exploring after this many schedules.")
    Integer maxSchedules;

    @Option(
            names = "--unsafe",
            description = "Also explore schedules that Kafka doesn't promise to survive, such as a kill combined with a"
                    + " power cut.")
    boolean includesUnsafe;

    public boolean isRequested() {
        return duration != null;
    }

    public void validate(ParseResult commandLine) {
        if (!isRequested()) {
            require(
                    maxSchedules == null && !includesUnsafe,
                    "--schedules and --unsafe apply only to random schedules. Add --explore.");
            return;
        }

        require(
                !duration.isZero() && !duration.isNegative(),
                "--explore needs a duration greater than 0, such as 10m.");
        require(maxSchedules == null || maxSchedules > 0, "--schedules must be greater than 0.");
        for (String option : CONFLICTING_OPTIONS) {
            require(
                    !commandLine.hasMatchedOption(option),
                    "--explore generates its own faults and runs them on its own cluster. Remove either --explore or "
                            + option + ".");
        }
    }

    private static void require(boolean condition, String errorMessage) {
        if (!condition) {
            throw new Cli.Exit(Cli.USAGE, errorMessage);
        }
    }
}
