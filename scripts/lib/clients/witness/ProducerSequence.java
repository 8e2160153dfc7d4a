package scripts.lib.clients.witness;

/** What an idempotent producer knows a batch by, when it sends it again; of others, the id of the producer is -1. */
record ProducerSequence(long producerId, short epoch, int sequence) {}
