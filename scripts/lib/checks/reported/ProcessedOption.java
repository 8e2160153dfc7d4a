package scripts.lib.checks.reported;

import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;
import scripts.lib.core.cli.RegexConverter;

/** The --processed option, which finds the IDs of processed records in a consumer's output. */
public final class ProcessedOption {
    @Option(
            names = "--processed",
            paramLabel = "REGEX",
            converter = RegexConverter.class,
            description = "Lines in which the program says that a record is processed: each that its group commits has"
                    + " to be.")
    private Pattern pattern;

    public boolean isGiven() {
        return pattern != null;
    }

    /** Creates a new collector for the reported IDs. Returns empty if the option wasn't given. */
    public Optional<ReportedRecords> newCollector() {
        return Optional.ofNullable(pattern).map(given -> new ReportedRecords("--processed", given));
    }
}
