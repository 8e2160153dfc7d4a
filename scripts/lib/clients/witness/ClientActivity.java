package scripts.lib.clients.witness;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiKeys;

/** Tracks which clients connected and which APIs they used, in order to explain an empty ledger. */
public final class ClientActivity {
    private static final int MAX_CLIENT_IDS = 5;

    private final Set<String> clientIds = new TreeSet<>();
    private final Set<ApiKeys> usedApis = EnumSet.noneOf(ApiKeys.class);

    /** Describes the requests that used a version that brokers no longer support. */
    private final Set<String> outdatedRequests = new TreeSet<>();

    private boolean anyConnection;

    public synchronized void onConnect() {
        anyConnection = true;
    }

    public synchronized void onRequest(Client client, ApiKeys api) {
        usedApis.add(api);
        if (!client.id().isEmpty() && clientIds.size() < MAX_CLIENT_IDS) {
            clientIds.add(client.id());
        }
    }

    /** Records the request if its version is too old, which explains why it couldn't be parsed. */
    public synchronized void onUnparsableRequest(short apiId, short version) {
        if (!ApiKeys.hasId(apiId) || version >= ApiKeys.forId(apiId).oldestVersion()) {
            return;
        }

        ApiKeys api = ApiKeys.forId(apiId);
        outdatedRequests.add(api.name + " version " + version + " (the minimum is " + api.oldestVersion() + ")");
    }

    /** Returns the reason why no client has reached Kafka through the proxy, if that is the case. */
    public synchronized Optional<String> explainConnectionProblem(String proxyAddress) {
        if (!anyConnection) {
            return Optional.of("No client connected to the witness proxy. Make your program connect to "
                    + proxyAddress + ". The program can get this address from $KAFKA_BOOTSTRAP or from a {bootstrap}"
                    + " placeholder in its arguments.");
        }
        if (!outdatedRequests.isEmpty()) {
            return Optional.of("A client is too old. It sent requests that Kafka 4 and the witness proxy no longer"
                    + " support: " + String.join(", ", outdatedRequests) + ". Upgrade the client library, or"
                    + " configure it to use a newer protocol version.");
        }
        if (usedApis.isEmpty()) {
            return Optional.of("A client connected but didn't send a Kafka request. Connect to the witness proxy"
                    + " without TLS (use PLAINTEXT or SASL_PLAINTEXT), even if the cluster uses TLS.");
        }
        return Optional.empty();
    }

    /** Returns the most likely reason why the proxy saw neither records nor commits. */
    synchronized String explainEmptyLedger(String proxyAddress) {
        return explainConnectionProblem(proxyAddress).orElseGet(this::describeRequests);
    }

    private String describeRequests() {
        String apis = usedApis.stream().map(api -> api.name).collect(Collectors.joining(", "));
        String ids = clientIds.isEmpty() ? "" : " (" + String.join(", ", clientIds) + ")";
        return "Clients connected" + ids + ", but they didn't send any records or commit any offsets."
                + " They sent only these requests: " + apis + ".";
    }
}
