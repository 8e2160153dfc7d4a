package scripts.lib.options.checks;

import picocli.CommandLine.Option;
import scripts.lib.core.util.Guarantee;

/** The --guarantee option. */
public final class GuaranteeOption {
    @Option(
            names = "--guarantee",
            paramLabel = "at-least-once|exactly-once",
            description =
                    "The guarantee that your program claims (default: at-least-once). Duplicates are always counted,"
                            + " but only exactly-once fails on them. It requires records with unique contents and IDs.")
    public Guarantee value = Guarantee.AT_LEAST_ONCE;
}
