package scripts.lib.clients.witness;

import java.net.Socket;
import java.time.Duration;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/** Follows the requests that pass through a {@link WitnessProxy}. Each connection calls it from its own thread. */
public interface TrafficObserver {
    /**
     * Returns the handler for the request's response, or null if the response isn't of interest. The proxy doesn't
     * forward the request until this method returns.
     *
     * @param body the request body, which is either consumed completely or left untouched
     */
    ResponseHandler dispatch(Client client, ApiKeys api, short version, Readable body);

    default void onConnect() {}

    /** Returns the observer for the requests of one new connection. */
    default TrafficObserver forConnection(Socket client) {
        return this;
    }

    /** Is called for a request that the proxy forwards without understanding it. */
    default void onUnparsable(Client client, short apiId, short version) {}

    /** Returns the most likely reason why clients have neither written nor committed anything at this address. */
    default String explainInactivity(String proxyAddress) {
        return "";
    }

    /** Is called when a client has got a very late response, or has disconnected instead of waiting any longer. */
    default void onLongWait(Client client, ApiKeys api, Duration wait) {}

    default void onProxyClosing() {}

    default void onDisconnectedByProxy(Client client) {}
}
