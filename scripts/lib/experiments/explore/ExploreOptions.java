package scripts.lib.experiments.explore;

import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.HelpLayout;

/** The options of a search with random schedules. */
public final class ExploreOptions {
    private static final List<String> CONFLICTING_OPTIONS = List.of(
            "--scenario",
            "--mystery",
            "--dashboard",
            "--keep",
            "--runtime",
            "--wait-duration",
            "--batch-replication",
            "--slo",
            "--producer-config",
            "--consumer-config",
            "--broker-config");

    @HelpLayout.Group("Random fault schedules")
    @Option(
            names = "--explore",
            paramLabel = "DURATION",
            description =
                    "Run random schedules of overlapping faults for this long, and check the records after each one."
                            + " The first schedule that fails is shrunk, and saved as a scenario file.")
    Duration duration;

    @Option(names = "--schedules", paramLabel = "N", description = "Stop exploring after this many schedules.")
    Integer maxSchedules;

    public boolean isRequested() {
        return duration != null;
    }

    /** @param ownOption a further option of the command that needs --explore */
    public void validate(ParseResult commandLine, String ownOption) {
        if (!isRequested()) {
            for (String option : List.of("--schedules", ownOption)) {
                Cli.require(
                        !commandLine.hasMatchedOption(option),
                        option + " applies only to random schedules. Add --explore.");
            }
            return;
        }

        Cli.require(
                !duration.isZero() && !duration.isNegative(),
                "--explore needs a duration greater than 0, such as 10m.");
        Cli.require(maxSchedules == null || maxSchedules > 0, "--schedules must be greater than 0.");
        for (String option : CONFLICTING_OPTIONS) {
            Cli.require(
                    !commandLine.hasMatchedOption(option),
                    "--explore generates its own faults and runs them on its own cluster. Remove either --explore or "
                            + option + ".");
        }
    }
}
