package scripts.crashtest.faults.badrecords;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Objects;
import scripts.crashtest.input.AppRecord;
import scripts.crashtest.input.InputRecords;

/** The ways in which a record can be bad. */
enum BadRecordKind {
    MALFORMED("malformed value", "Malformed value"),
    TOMBSTONE("tombstone", "Tombstone"),
    EMPTY("empty value", "Empty value"),
    KEYLESS("record without key", "Record without a key"),
    LARGE("large record", "Large record"),
    REPEATED("same event twice", "Same event twice");

    /** This leaves room for an application's additions below Kafka's default limit of 1 MiB. */
    private static final int LARGE_BYTES = 900_000;

    /** The words after "feed" in a scenario. */
    final String words;

    final String title;

    BadRecordKind(String words, String title) {
        this.words = words;
        this.title = title;
    }

    /** Returns the record to feed in place of the one with this index, which must not be the first. */
    AppRecord alter(InputRecords input, int index) {
        AppRecord valid = input.get(index);
        return switch (this) {
            case MALFORMED -> valid.withValue(("{malformed " + input.id(index)).getBytes(UTF_8));
            case TOMBSTONE -> valid.withValue(null);
            case EMPTY -> valid.withValue(new byte[0]);
            case KEYLESS -> valid.withKey(null);
            case LARGE -> valid.withValue(enlarge(Objects.requireNonNullElse(valid.value(), new byte[0])));
            case REPEATED -> input.get(index - 1);
        };
    }

    /** A JSON object gets another field, so that it stays valid. */
    private static byte[] enlarge(byte[] value) {
        String text = new String(value, ISO_8859_1).stripTrailing();
        int room = Math.max(0, LARGE_BYTES - text.length());
        String large = text.matches("(?s)\\s*\\{\\s*\".*}")
                ? text.substring(0, text.length() - 1) + ",\"padding\":\"" + "x".repeat(room) + "\"}"
                : text + " ".repeat(room);
        return large.getBytes(ISO_8859_1);
    }
}
