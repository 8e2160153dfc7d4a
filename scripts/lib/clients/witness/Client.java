package scripts.lib.clients.witness;

/**
 * A client as it names itself, in all of its connections. Several programs may have the same name: librdkafka's is
 * {@code rdkafka} unless a program gives another.
 */
public record Client(String id, String software) {}
