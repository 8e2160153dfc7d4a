package scripts.lib.faults.dependency;

import java.util.Optional;
import java.util.Set;

/**
 * A request that an application is about to make.
 *
 * @param target the name of a dependency, or "Kafka"
 * @param label the first words of the request without its parameters, or nothing if the protocol is unknown
 * @param detail tells calls with the same label apart, and must never be shown or stored
 * @param connection is the same object for all calls on one connection
 * @param content the first bytes as Latin-1 text, which must never be shown or stored
 */
public record Call(String target, Optional<String> label, String detail, Object connection, String content) {
    public static Call toKafka(String label) {
        return new Call("Kafka", Optional.of(label), "", Call.class, "");
    }

    /** Returns a text that is the same for similar calls. Without a label, only the size can tell them apart. */
    public String kind() {
        return (target + ": " + label.orElseGet(() -> content.length() + " bytes") + " " + detail).strip();
    }

    public boolean endsTransaction() {
        return label.filter(Call::endsTransaction).isPresent();
    }

    static boolean endsTransaction(String label) {
        return Set.of("COMMIT", "ROLLBACK", "EXEC").contains(label);
    }
}
