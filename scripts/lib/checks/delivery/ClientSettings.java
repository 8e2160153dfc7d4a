package scripts.lib.checks.delivery;

import java.util.Map;
import java.util.Optional;
import scripts.lib.core.events.EventFields;

/**
 * The producer settings that the witness proxy can infer from a client's requests.
 *
 * @param software the client library's name and version, or an empty string if the client doesn't send them
 * @param acks "0", "1" or "all"
 */
public record ClientSettings(String software, String acks, boolean isIdempotent) {
    /** Parses the settings from a producer's start event or ledger header. Returns empty if it contains none. */
    public static Optional<ClientSettings> of(Map<?, ?> event) {
        if (!(event.get("acks") instanceof String acks)) {
            return Optional.empty();
        }

        String software = String.valueOf(event.get("software"));
        boolean isIdempotent = Boolean.TRUE.equals(event.get("idempotent"));
        return Optional.of(new ClientSettings(software, acks, isIdempotent));
    }

    /** Returns the JSON fields that {@link #of} parses. */
    public EventFields fields() {
        return new EventFields().with("software", software).with("acks", acks).with("idempotent", isIdempotent);
    }

    @Override
    public String toString() {
        String idempotence = isIdempotent ? ", idempotent" : ", not idempotent";
        return "acks=" + acks + idempotence + (software.isEmpty() ? "" : " (" + software + ")");
    }
}
