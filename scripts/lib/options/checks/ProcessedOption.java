package scripts.lib.options.checks;

import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;
import scripts.lib.checks.reported.ReportedRecords;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.HelpLayout;
import scripts.lib.core.cli.RegexConverter;
import scripts.lib.core.util.Guarantee;

/** The --processed option, which finds the IDs of processed records in a consumer's output. */
public final class ProcessedOption {
    @HelpLayout.Group("Records that your program reports")
    @Option(
            names = "--processed",
            paramLabel = "REGEX",
            converter = RegexConverter.class,
            description = "Check that your consumer processed every record that it committed. This regular expression"
                    + " must match the line that the consumer prints for each processed record. The first capturing"
                    + " group must contain the record's ID.")
    private Pattern pattern;

    @Option(
            names = "--processed-group",
            paramLabel = "GROUP",
            description = "Compare --processed with the commits of this group only. Use this option if several of your"
                    + " groups read the same records, and make --processed match only this group's lines.")
    private String group;

    public boolean isGiven() {
        return pattern != null;
    }

    /** Creates a new collector for the reported IDs. Returns empty if the option wasn't given. */
    public Optional<ReportedRecords> newCollector(Guarantee guarantee) {
        if (pattern == null) {
            Cli.require(group == null, "--processed-group has no effect on its own. Add --processed.");
            return Optional.empty();
        }

        ReportedRecords collector = new ReportedRecords("--processed", pattern);
        collector.guarantee = guarantee;
        collector.group = Optional.ofNullable(group);
        return Optional.of(collector);
    }
}
