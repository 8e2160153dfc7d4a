package scripts.lib.clients.witness;

import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Replaces broker addresses in responses with proxy addresses, so that clients can't bypass the proxy. Addresses appear
 * in cluster metadata, in coordinator lookups and, since Kafka 3.7, in errors that report a new partition leader.
 */
final class AddressRewriter {
    record Address(String host, int port) {}

    private static final int FIRST_PRODUCE_VERSION_WITH_ENDPOINTS = 10;
    private static final int FIRST_FETCH_VERSION_WITH_ENDPOINTS = 16;

    private final BiFunction<String, Integer, Address> proxyAddressOf;
    private boolean changed;

    /** @param proxyAddressOf maps a broker's host and port to the proxy address that forwards to that broker */
    AddressRewriter(BiFunction<String, Integer, Address> proxyAddressOf) {
        this.proxyAddressOf = proxyAddressOf;
    }

    static boolean mayContainAddresses(ApiKeys api, short version) {
        return switch (api) {
            case METADATA, FIND_COORDINATOR, DESCRIBE_CLUSTER, SHARE_FETCH, SHARE_ACKNOWLEDGE -> true;
            case PRODUCE -> version >= FIRST_PRODUCE_VERSION_WITH_ENDPOINTS;
            case FETCH -> version >= FIRST_FETCH_VERSION_WITH_ENDPOINTS;
            default -> false;
        };
    }

    /** Rewrites the response in place, and returns true if it contained an address. */
    boolean rewrite(ApiMessage response) {
        changed = false;

        if (response instanceof MetadataResponseData data) {
            data.brokers().forEach(node -> replace(node.host(), node.port(), node::setHost, node::setPort));
        } else if (response instanceof DescribeClusterResponseData data) {
            data.brokers().forEach(node -> replace(node.host(), node.port(), node::setHost, node::setPort));
        } else if (response instanceof FindCoordinatorResponseData data) {
            replace(data.host(), data.port(), data::setHost, data::setPort);
            data.coordinators().forEach(node -> replace(node.host(), node.port(), node::setHost, node::setPort));
        } else {
            rewriteLeaderEndpoints(response);
        }
        return changed;
    }

    /** Rewrites the endpoints that a broker attaches to a response when a partition has a new leader. */
    private void rewriteLeaderEndpoints(ApiMessage response) {
        if (response instanceof ProduceResponseData data) {
            data.nodeEndpoints().forEach(node -> replace(node.host(), node.port(), node::setHost, node::setPort));
        } else if (response instanceof FetchResponseData data) {
            data.nodeEndpoints().forEach(node -> replace(node.host(), node.port(), node::setHost, node::setPort));
        } else if (response instanceof ShareFetchResponseData data) {
            data.nodeEndpoints().forEach(node -> replace(node.host(), node.port(), node::setHost, node::setPort));
        } else if (response instanceof ShareAcknowledgeResponseData data) {
            data.nodeEndpoints().forEach(node -> replace(node.host(), node.port(), node::setHost, node::setPort));
        }
    }

    private void replace(String host, int port, Consumer<String> setHost, IntConsumer setPort) {
        // Error responses contain a placeholder with an empty host and port -1.
        if (port <= 0 || host.isEmpty()) {
            return;
        }

        Address proxyAddress = proxyAddressOf.apply(host, port);
        setHost.accept(proxyAddress.host());
        setPort.accept(proxyAddress.port());
        changed = true;
    }
}
