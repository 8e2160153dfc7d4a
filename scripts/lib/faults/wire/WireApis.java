package scripts.lib.faults.wire;

import java.util.*;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** The requests that are known: words for the usual ones, Kafka's own names for all, and their versions. */
public final class WireApis {
    static final Set<ApiKeys> LOGIN = Set.of(ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE);

    /** Words for several requests that do the same, or whose own name nobody says. */
    private static final Map<String, Set<ApiKeys>> WORDS = Map.of(
            "fetch",
            Set.of(ApiKeys.FETCH, ApiKeys.SHARE_FETCH),
            "commit",
            Set.of(ApiKeys.OFFSET_COMMIT, ApiKeys.TXN_OFFSET_COMMIT),
            "heartbeat",
            Set.of(
                    ApiKeys.HEARTBEAT,
                    ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                    ApiKeys.SHARE_GROUP_HEARTBEAT,
                    ApiKeys.STREAMS_GROUP_HEARTBEAT),
            "join",
            Set.of(ApiKeys.JOIN_GROUP),
            "login",
            LOGIN);

    private WireApis() {}

    /** Returns the requests with a name such as commit, OffsetCommit or OFFSET_COMMIT; empty: there are none. */
    static Set<ApiKeys> named(String name) {
        String plain = plain(name);
        if (WORDS.containsKey(plain)) {
            return WORDS.get(plain);
        }
        return ApiKeys.clientApis().stream()
                .filter(api -> plain(api.name).equals(plain))
                .findFirst()
                .map(Set::of)
                .orElse(Set.of());
    }

    /**
     * Lowers the versions that a newer broker offers to those that can be read here: else it would name other brokers
     * in a form that is not known, and clients would go past the witness. Returns whether there were any.
     */
    public static boolean limit(ApiVersionsResponseData offer) {
        boolean isNewer = false;
        for (var api : offer.apiKeys()) {
            if (!ApiKeys.hasId(api.apiKey())) {
                continue;
            }
            short latest = ApiKeys.forId(api.apiKey()).latestVersion();
            if (api.maxVersion() <= latest || api.minVersion() > latest) {
                continue;
            }
            api.setMaxVersion(latest);
            isNewer = true;
        }
        return isNewer;
    }

    private static String plain(String name) {
        return name.replace("_", "").toLowerCase(Locale.ROOT);
    }
}
