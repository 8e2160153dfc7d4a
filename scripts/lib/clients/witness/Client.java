package scripts.lib.clients.witness;

/**
 * The client ID and software that a client reports on each of its connections. Several programs may share an ID. For
 * example, librdkafka uses {@code rdkafka} by default.
 */
public record Client(String id, String software) {}
