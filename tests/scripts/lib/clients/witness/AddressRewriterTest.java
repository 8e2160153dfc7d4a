package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Method;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.junit.jupiter.api.Test;

/** Tests that clients never receive a broker's real address. */
class AddressRewriterTest {
    private final AddressRewriter rewriter =
            new AddressRewriter((host, port) -> new AddressRewriter.Address("witness", port + 1));

    /** A new Kafka version may add broker addresses to more responses, which would let clients bypass the proxy. */
    @Test
    void coversEveryResponseWithBrokerAddresses() {
        Set<String> notRewritten = ApiKeys.clientApis().stream()
                .filter(api -> hasAddress(api.messageType.newResponse().getClass()))
                .filter(api -> !AddressRewriter.mayContainAddresses(api, api.latestVersion()))
                .map(Enum::name)
                .collect(Collectors.toCollection(TreeSet::new));

        // These responses contain only controller addresses, or endpoints that Kafka Streams applications advertise.
        assertEquals(Set.of("DESCRIBE_QUORUM", "STREAMS_GROUP_DESCRIBE", "STREAMS_GROUP_HEARTBEAT"), notRewritten);
    }

    /** The proxy couldn't parse or rewrite the addresses in a response version that is newer than its Kafka library. */
    @Test
    void limitsApiVersionsOfNewerBroker() throws Exception {
        short version = ApiKeys.API_VERSIONS.latestVersion();
        try (var wire = new WireFixture();
                var client = wire.client("new")) {
            client.sendRequest(ApiKeys.API_VERSIONS);
            var versions = new ApiVersionsResponseData(
                    new ByteBufferAccessor(client.readResponse().position(4)), version);

            assertEquals(
                    ApiKeys.METADATA.latestVersion(),
                    versions.apiKeys().find(ApiKeys.METADATA.id).maxVersion());
        }
    }

    private static boolean hasAddress(Class<?> responseType) {
        return Stream.concat(Stream.of(responseType), Stream.of(responseType.getDeclaredClasses()))
                .map(type -> Stream.of(type.getDeclaredMethods())
                        .map(Method::getName)
                        .toList())
                .anyMatch(names -> names.contains("host") && names.contains("port"));
    }

    @Test
    void rewritesBrokerAddresses() {
        var metadata = new MetadataResponseData();
        metadata.brokers()
                .add(new MetadataResponseData.MetadataResponseBroker()
                        .setHost("kafka1")
                        .setPort(9092));

        assertTrue(rewriter.rewrite(metadata));
        assertEquals(
                "witness:9093",
                metadata.brokers().stream()
                        .map(broker -> broker.host() + ":" + broker.port())
                        .findFirst()
                        .get());
        assertFalse(rewriter.rewrite(new ProduceResponseData()), "the response contains no address");
    }

    /** If no coordinator is available, the response contains a placeholder instead of an address. */
    @Test
    void keepsPlaceholderAddressInErrorResponse() {
        var response = new FindCoordinatorResponseData();
        response.coordinators()
                .add(new FindCoordinatorResponseData.Coordinator().setHost("").setPort(-1));

        rewriter.rewrite(response);

        assertEquals(-1, response.coordinators().get(0).port());
    }
}
