package scripts.lib.checks.delivery;

import java.util.Map;
import java.util.Optional;
import scripts.lib.core.events.EventFields;

/**
 * What a witness sees of how a producing client is set up.
 *
 * @param software its name and version, as it says itself; empty if it does not
 * @param acks 0, 1 or all
 */
public record ClientSettings(String software, String acks, boolean isIdempotent) {
    /** Reads them from the event that a producer begins, or from the head of its ledger. */
    public static Optional<ClientSettings> of(Map<?, ?> event) {
        if (!(event.get("acks") instanceof String acks)) {
            return Optional.empty();
        }
        return Optional.of(new ClientSettings(
                String.valueOf(event.get("software")), acks, Boolean.TRUE.equals(event.get("idempotent"))));
    }

    /** Returns what {@link #of} reads. */
    public EventFields fields() {
        return new EventFields().with("software", software).with("acks", acks).with("idempotent", isIdempotent);
    }

    @Override
    public String toString() {
        String idempotence = isIdempotent ? ", idempotent" : ", not idempotent";
        return "acks=" + acks + idempotence + (software.isEmpty() ? "" : " (" + software + ")");
    }
}
