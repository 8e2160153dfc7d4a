package scripts.lib.steps.resilientproducer;

/** The end of one attempt. The error is null if the client reported success. */
public record SendResult(
        String producer,
        long seq,
        int attempt,
        Outcome outcome,
        int partition,
        long offset,
        long latencyUs,
        Exception error) {
    Long offsetOrNull() {
        return offset < 0 ? null : offset;
    }
}
