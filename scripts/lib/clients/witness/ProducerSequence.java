package scripts.lib.clients.witness;

/** The batch header fields that let a broker recognize a retry from an idempotent producer. */
record ProducerSequence(long producerId, short epoch, int sequence) {
    /** The values that a non-idempotent producer sends. */
    static final ProducerSequence NONE = new ProducerSequence(-1, (short) -1, -1);
}
