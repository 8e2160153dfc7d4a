package scripts.lib.checks.reported;

import java.util.regex.Pattern;
import picocli.CommandLine.Option;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.RegexConverter;

/** The options that match a program's reports of stored records with the log. */
public final class StoredOptions {
    @Option(
            names = "--stored",
            paramLabel = "REGEX",
            converter = RegexConverter.class,
            description = "Lines in which the program says that a record is stored, with a group for the record's id,"
                    + " as in 'order (\\S+) stored': each has to be in the log (docs/guides/test-your-client.md).")
    public Pattern stored;

    @Option(
            names = "--id-in-value",
            paramLabel = "REGEX",
            converter = RegexConverter.class,
            description = "Where a value has that id, as in '\"id\":\"(.+?)\"' (default: the id is the record's key, or"
                    + " the whole value of a record without a key).")
    public Pattern idInValue;

    @Option(names = "--id-in-header", paramLabel = "NAME", description = "The record header that contains that id.")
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
        if (idInHeader != null && idInValue != null) {
            throw new Cli.Exit(Cli.USAGE, "Use either --id-in-header or --id-in-value, not both.");
        }
        if (idInHeader != null && !isIdNeeded) {
            throw new Cli.Exit(Cli.USAGE, "--id-in-header says where the ids of --stored are: add that.");
        }
        if (idInValue == null) {
            return;
        }

        ReportedRecords.requireCapturingGroup("--id-in-value", idInValue);
        if (!isIdNeeded) {
            throw new Cli.Exit(Cli.USAGE, "--id-in-value says where the ids of --stored are: add that.");
        }
    }

    public RecordId recordId() {
        return new RecordId(idInValue, idInHeader);
    }
}
