package support;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.List;
import org.apache.kafka.common.header.internals.RecordHeaders;
import scripts.crashtest.input.AppRecord;
import scripts.crashtest.input.InputRecords;
import scripts.crashtest.input.ListedInput;
import scripts.crashtest.input.Template;
import scripts.crashtest.input.TemplateInput;
import scripts.lib.checks.reported.RecordId;

/** Creates input records for the tests of crash-test's parts. */
public final class Inputs {
    private Inputs() {}

    /** The key or the value may be null. */
    public static AppRecord record(String key, String value) {
        return new AppRecord(
                key == null ? null : key.getBytes(ISO_8859_1),
                value == null ? null : value.getBytes(ISO_8859_1),
                new RecordHeaders());
    }

    /** Returns generated records whose key is their ID. */
    public static TemplateInput generated(String value) {
        return new TemplateInput(List.of(record(Template.ID, value)));
    }

    public static InputRecords listed(List<AppRecord> records, RecordId location) {
        return new ListedInput(records, location, (record, id) -> record);
    }
}
