package scripts.lib.core.events;

/**
 * The {@code producer} event: a producer has started or stopped. A lack of acknowledgements counts as an outage only
 * between these two events.
 *
 * @param state {@code start} or {@code end}
 * @param software the name and version of the client library; only the witness proxy reports it and the two settings
 * @param acknowledged the number of acknowledged records; only resilient-producer reports the three totals, at its end
 */
public record ProducerEvent(
        String state,
        String producer,
        String topic,
        String software,
        String acks,
        Boolean idempotent,
        Long acknowledged,
        Long failed,
        Long indeterminate) {
    public static ProducerEvent started(
            String producer, String topic, String software, String acks, boolean idempotent) {
        return new ProducerEvent("start", producer, topic, software, acks, idempotent, null, null, null);
    }

    public static ProducerEvent ended(String producer, String topic) {
        return new ProducerEvent("end", producer, topic, null, null, null, null, null, null);
    }
}
