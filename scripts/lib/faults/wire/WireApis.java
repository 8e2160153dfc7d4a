package scripts.lib.faults.wire;

import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Resolves the request names in a fault, and limits API versions to those that the proxy can parse. */
public final class WireApis {
    static final Set<ApiKeys> AUTHENTICATION_APIS = Set.of(ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE);

    /** An alias groups APIs that have the same purpose, or gives an API a more familiar name. */
    private static final Map<String, Set<ApiKeys>> ALIASES = Map.ofEntries(
            Map.entry("fetch", Set.of(ApiKeys.FETCH, ApiKeys.SHARE_FETCH)),
            Map.entry("commit", Set.of(ApiKeys.OFFSET_COMMIT, ApiKeys.TXN_OFFSET_COMMIT)),
            Map.entry(
                    "heartbeat",
                    Set.of(
                            ApiKeys.HEARTBEAT,
                            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                            ApiKeys.SHARE_GROUP_HEARTBEAT,
                            ApiKeys.STREAMS_GROUP_HEARTBEAT)),
            Map.entry("join", Set.of(ApiKeys.JOIN_GROUP)),
            Map.entry("login", AUTHENTICATION_APIS));

    private WireApis() {}

    /** Resolves a name such as commit, OffsetCommit or OFFSET_COMMIT. Returns an empty set for an unknown name. */
    static Set<ApiKeys> resolve(String name) {
        String normalized = normalize(name);
        if (ALIASES.containsKey(normalized)) {
            return ALIASES.get(normalized);
        }

        return ApiKeys.clientApis().stream()
                .filter(api -> normalize(api.name).equals(normalized))
                .findFirst()
                .map(Set::of)
                .orElse(Set.of());
    }

    /**
     * Lowers a newer broker's maximum API versions to the versions that the proxy can parse. Otherwise, the proxy
     * couldn't rewrite the broker addresses in responses, and clients would bypass it.
     *
     * @return true if the response was changed
     */
    public static boolean limitVersions(ApiVersionsResponseData response) {
        boolean changed = false;
        for (var api : response.apiKeys()) {
            if (!ApiKeys.hasId(api.apiKey())) {
                continue;
            }

            short latestKnown = ApiKeys.forId(api.apiKey()).latestVersion();
            if (api.minVersion() <= latestKnown && latestKnown < api.maxVersion()) {
                api.setMaxVersion(latestKnown);
                changed = true;
            }
        }
        return changed;
    }

    private static String normalize(String name) {
        return name.replace("_", "").toLowerCase(Locale.ROOT);
    }
}
