package scripts.lib.checks.reported;

import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;
import scripts.lib.core.cli.RegexConverter;

/** The option that finds in what consumers print which records they have processed. */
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

    /** Returns an empty list of what is said; empty if the option was not given. */
    public Optional<ReportedRecords> said() {
        return Optional.ofNullable(pattern).map(given -> new ReportedRecords("--processed", given));
    }
}
