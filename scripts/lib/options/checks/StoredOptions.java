package scripts.lib.options.checks;

import java.util.regex.Pattern;
import picocli.CommandLine.Option;
import scripts.lib.checks.reported.RecordId;
import scripts.lib.checks.reported.ReportedRecords;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.HelpLayout;
import scripts.lib.core.cli.RegexConverter;

/** The options that match a program's reports of stored records with the log. */
public final class StoredOptions {
    @HelpLayout.Group("Records that your program reports")
    @Option(
            names = "--stored",
            paramLabel = "REGEX",
            converter = RegexConverter.class,
            description = "Check that Kafka contains every record that your producer reports as stored. This regular"
                    + " expression must match the line that the producer prints for each stored record. The first"
                    + " capturing group must contain the record's ID, as in 'order (\\S+) stored'.")
    public Pattern stored;

    @Option(
            names = "--id-in-value",
            paramLabel = "REGEX",
            converter = RegexConverter.class,
            description = "Use this regular expression to extract each record's ID from the record value. An example"
                    + " for JSON values is '\"id\":\"(.+?)\"'. By default, the ID is the record's key, or the whole"
                    + " value if the record has no key.")
    public Pattern idInValue;

    @Option(names = "--id-in-header", paramLabel = "NAME", description = "Read each record's ID from this header.")
    public String idInHeader;

    /**
     * Checks that each regular expression has a capturing group, and that the options make sense together.
     *
     * @param isIdNeeded whether a requested check uses record IDs; if none does, the ID options are usage errors
     */
    public void requireUsable(boolean isIdNeeded) {
        if (stored != null) {
            ReportedRecords.requireCapturingGroup("--stored", stored);
        }
        Cli.require(idInHeader == null || idInValue == null, "Use either --id-in-header or --id-in-value, not both.");
        if (idInValue != null) {
            ReportedRecords.requireCapturingGroup("--id-in-value", idInValue);
        }

        String idOption = recordId().optionName();
        Cli.require(
                idOption == null || isIdNeeded,
                idOption + " has no effect on its own. Add --stored to check the records that your program reports.");
    }

    public RecordId recordId() {
        return new RecordId(idInValue, idInHeader);
    }
}
