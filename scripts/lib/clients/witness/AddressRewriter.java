package scripts.lib.clients.witness;

import java.util.function.BiFunction;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Replaces the addresses of brokers in answers, so that a client stays with the witness. Brokers name each other in
 * their metadata, as coordinators, and, since Kafka 3.7, beside the error that a partition has another leader.
 */
final class AddressRewriter {
    /** An address that a client can connect to. */
    record Address(String host, int port) {}

    private final BiFunction<String, Integer, Address> ours;
    private boolean replaced;

    /** @param ours returns the address to name instead of a broker's */
    AddressRewriter(BiFunction<String, Integer, Address> ours) {
        this.ours = ours;
    }

    /** Returns whether answers of this kind may have addresses. */
    static boolean areIn(ApiKeys api, short version) {
        return switch (api) {
            case METADATA, FIND_COORDINATOR, DESCRIBE_CLUSTER, SHARE_FETCH, SHARE_ACKNOWLEDGE -> true;
            case PRODUCE -> version >= 10;
            case FETCH -> version >= 16;
            default -> false;
        };
    }

    /** Replaces the addresses in an answer. Returns whether it had any. */
    boolean replace(ApiMessage answer) {
        replaced = false;
        if (answer instanceof MetadataResponseData data) {
            data.brokers()
                    .forEach(
                            b -> with(b.host(), b.port(), a -> b.setHost(a.host).setPort(a.port)));
        } else if (answer instanceof DescribeClusterResponseData data) {
            data.brokers()
                    .forEach(
                            b -> with(b.host(), b.port(), a -> b.setHost(a.host).setPort(a.port)));
        } else if (answer instanceof FindCoordinatorResponseData data) {
            with(data.host(), data.port(), a -> data.setHost(a.host).setPort(a.port));
            data.coordinators()
                    .forEach(
                            c -> with(c.host(), c.port(), a -> c.setHost(a.host).setPort(a.port)));
        } else {
            replaceLeaders(answer);
        }
        return replaced;
    }

    /** Replaces what stands beside the error that a partition has another leader. */
    private void replaceLeaders(ApiMessage answer) {
        if (answer instanceof ProduceResponseData data) {
            data.nodeEndpoints()
                    .forEach(
                            n -> with(n.host(), n.port(), a -> n.setHost(a.host).setPort(a.port)));
        }
        if (answer instanceof FetchResponseData data) {
            data.nodeEndpoints()
                    .forEach(
                            n -> with(n.host(), n.port(), a -> n.setHost(a.host).setPort(a.port)));
        }
        if (answer instanceof ShareFetchResponseData data) {
            data.nodeEndpoints()
                    .forEach(
                            n -> with(n.host(), n.port(), a -> n.setHost(a.host).setPort(a.port)));
        }
        if (answer instanceof ShareAcknowledgeResponseData data) {
            data.nodeEndpoints()
                    .forEach(
                            n -> with(n.host(), n.port(), a -> n.setHost(a.host).setPort(a.port)));
        }
    }

    private interface Setter {
        void set(Address address);
    }

    /** An error has no host, and the port -1. */
    private void with(String host, int port, Setter setter) {
        if (port <= 0 || host.isEmpty()) {
            return;
        }
        setter.set(ours.apply(host, port));
        replaced = true;
    }
}
