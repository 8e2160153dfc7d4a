package scripts.crashtest.calls;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Says where a call goes, and what it does there. A history stores it as "db: COMMIT". */
public record CallName(String target, String label) {
    public static final String KAFKA = "Kafka";
    public static final String COMMIT = "commit";
    public static final String BEGIN = "BEGIN";
    public static final String UNNAMED = "unnamed call";
    public static final CallName OFFSET_COMMIT = new CallName(KAFKA, COMMIT);

    static final String WRITE = "write to ";
    static final String IMPLICIT_COMMIT = "SET autocommit";

    private static final String SEPARATOR = ": ";

    /** A SELECT without a table calls a function, which may write. */
    private static final Pattern STORES_NOTHING =
            Pattern.compile("SELECT \\.\\.\\. FROM .*|(GET|HEAD) /.*|H?M?GET|HGETALL|H?EXISTS|SISMEMBER|(UN)?WATCH"
                    + "|SAVEPOINT|RELEASE|ROLLBACK TO .*");

    public static CallName of(String target, Optional<String> label) {
        return new CallName(target, label.orElse(UNNAMED));
    }

    public static CallName writeTo(String topic) {
        return new CallName(KAFKA, WRITE + topic);
    }

    public static CallName parse(String stored) {
        String[] parts = stored.split(SEPARATOR, 2);
        return new CallName(parts[0], parts.length > 1 ? parts[1] : "");
    }

    public boolean goesToKafka() {
        return target.equals(KAFKA);
    }

    /** One request can write to several topics. */
    public boolean writesTo(String topic) {
        return goesToKafka() && List.of(label.replace(WRITE, "").split(", ")).contains(topic);
    }

    public boolean commitsOffsets() {
        return equals(OFFSET_COMMIT);
    }

    public boolean beginsTransaction() {
        return label.equals(BEGIN);
    }

    public boolean endsTransaction() {
        return endsTransaction(label);
    }

    static boolean endsTransaction(String label) {
        return Set.of("COMMIT", "ROLLBACK", "EXEC", IMPLICIT_COMMIT).contains(label);
    }

    public boolean delimitsTransaction() {
        return beginsTransaction() || endsTransaction();
    }

    public boolean rollsBack() {
        return label.equals("ROLLBACK");
    }

    /** Returns false for a call that only begins or commits the work of others. */
    public boolean doesWork() {
        return !commitsOffsets() && !delimitsTransaction();
    }

    /** A call that isn't recognized counts as a write. */
    public boolean mayWrite() {
        return doesWork() && !STORES_NOTHING.matcher(label).matches();
    }

    @Override
    public String toString() {
        return target + SEPARATOR + label;
    }
}
