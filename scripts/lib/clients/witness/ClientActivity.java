package scripts.lib.clients.witness;

import java.util.EnumSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiKeys;

/** Tracks which clients connected and which APIs they used, in order to explain an empty ledger. */
final class ClientActivity {
    private static final int MAX_CLIENT_IDS = 5;

    private final Set<String> clientIds = new TreeSet<>();
    private final Set<ApiKeys> usedApis = EnumSet.noneOf(ApiKeys.class);

    /** Describes the requests that used a version that brokers no longer support. */
    private final Set<String> outdatedRequests = new TreeSet<>();

    private boolean anyConnection;

    synchronized void onConnect() {
        anyConnection = true;
    }

    synchronized void onRequest(Client client, ApiKeys api) {
        usedApis.add(api);
        if (!client.id().isEmpty() && clientIds.size() < MAX_CLIENT_IDS) {
            clientIds.add(client.id());
        }
    }

    /** Records the request if its version is too old, which explains why it couldn't be parsed. */
    synchronized void onUnparsableRequest(short apiId, short version) {
        if (!ApiKeys.hasId(apiId) || version >= ApiKeys.forId(apiId).oldestVersion()) {
            return;
        }

        ApiKeys api = ApiKeys.forId(apiId);
        outdatedRequests.add(api.name + " in version " + version + " (" + api.oldestVersion() + " or newer)");
    }

    /** Returns the most likely reason why the proxy saw neither records nor commits. */
    synchronized String explainEmptyLedger(String proxyAddress) {
        if (!anyConnection) {
            return "No client connected to this witness: the program has to use the address in $KAFKA_BOOTSTRAP, here "
                    + proxyAddress + ", or where {bootstrap} stands in its arguments.";
        }
        if (!outdatedRequests.isEmpty()) {
            return "A client is too old: it asks for " + String.join(", ", outdatedRequests)
                    + ", and neither Kafka 4 nor this witness knows such requests any more. Use a newer version of its"
                    + " library, or set the protocol version that it speaks.";
        }
        if (usedApis.isEmpty()) {
            return "Something connected, and sent no request of Kafka's: towards this witness, clients speak plain text"
                    + " (PLAINTEXT or SASL_PLAINTEXT), also if the cluster has TLS.";
        }

        String apis = usedApis.stream().map(api -> api.name).collect(Collectors.joining(", "));
        String ids = clientIds.isEmpty() ? "" : " (" + String.join(", ", clientIds) + ")";
        return "Clients connected" + ids + ", but sent no record, and no group committed. They asked for " + apis + ".";
    }
}
