package scripts.lib.clients.witness;

import java.util.*;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiKeys;

/** Who has connected, and what was asked for: where nothing can be judged, this is the reason. */
final class ClientActivity {
    private static final int MOST_NAMED = 5;

    private final Set<String> clients = new TreeSet<>();
    private final Set<ApiKeys> requests = EnumSet.noneOf(ApiKeys.class);
    /** Requests in versions that brokers have stopped to take. */
    private final Set<String> outdated = new TreeSet<>();

    private boolean hasAny;

    synchronized void connected() {
        hasAny = true;
    }

    synchronized void asked(Client client, ApiKeys api) {
        requests.add(api);
        if (!client.id().isEmpty() && clients.size() < MOST_NAMED) {
            clients.add(client.id());
        }
    }

    /** Notes a request that cannot be read: of an old client, the version says why. */
    synchronized void asked(short api, short version) {
        if (!ApiKeys.hasId(api) || version >= ApiKeys.forId(api).oldestVersion()) {
            return;
        }
        ApiKeys known = ApiKeys.forId(api);
        outdated.add(known.name + " in version " + version + " (" + known.oldestVersion() + " or newer)");
    }

    /** Returns why nothing was sent or committed. @param address that clients were given */
    synchronized String reason(String address) {
        if (!hasAny) {
            return "No client connected to this witness: the program has to use the address in $KAFKA_BOOTSTRAP, here "
                    + address + ", or where {bootstrap} stands in its arguments.";
        }
        if (!outdated.isEmpty()) {
            return "A client is too old: it asks for " + String.join(", ", outdated)
                    + ", and neither Kafka 4 nor this witness knows such requests any more. Use a newer version of its"
                    + " library, or set the protocol version that it speaks.";
        }
        if (requests.isEmpty()) {
            return "Something connected, and sent no request of Kafka's: towards this witness, clients speak plain text"
                    + " (PLAINTEXT or SASL_PLAINTEXT), also if the cluster has TLS.";
        }
        String asked = requests.stream().map(api -> api.name).collect(Collectors.joining(", "));
        String names = clients.isEmpty() ? "" : " (" + String.join(", ", clients) + ")";
        return "Clients connected" + names + ", but sent no record, and no group committed. They asked for " + asked
                + ".";
    }
}
