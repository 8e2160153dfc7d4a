package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.*;

import java.lang.reflect.Method;
import java.util.*;
import java.util.stream.*;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.protocol.*;
import org.junit.jupiter.api.Test;

/** Tests that a client is never told the address of a broker. */
class AddressRewriterTest {
    private final AddressRewriter addresses =
            new AddressRewriter((host, port) -> new AddressRewriter.Address("witness", port + 1));

    /** A new version of Kafka may name brokers in other answers, and clients would go past the witness. */
    @Test
    void everyAnswerWithAnAddressIsKnown() {
        Set<String> found = ApiKeys.clientApis().stream()
                .filter(api -> hasAddress(api.messageType.newResponse().getClass()))
                .filter(api -> !AddressRewriter.areIn(api, api.latestVersion()))
                .map(Enum::name)
                .collect(Collectors.toCollection(TreeSet::new));
        // Addresses of controllers, and of applications with Kafka Streams, which they gave themselves.
        assertEquals(Set.of("DESCRIBE_QUORUM", "STREAMS_GROUP_DESCRIBE", "STREAMS_GROUP_HEARTBEAT"), found);
    }

    /** In a newer version, a broker would name others in a way that cannot be read here. */
    @Test
    void aNewerBrokerIsAskedInVersionsThatAreKnown() throws Exception {
        short version = ApiKeys.API_VERSIONS.latestVersion();
        try (var wire = new WireFixture();
                var client = wire.client("new")) {
            client.ask(ApiKeys.API_VERSIONS);
            var offer = new ApiVersionsResponseData(
                    new ByteBufferAccessor(client.answer().position(4)), version);
            assertEquals(
                    ApiKeys.METADATA.latestVersion(),
                    offer.apiKeys().find(ApiKeys.METADATA.id).maxVersion());
        }
    }

    private static boolean hasAddress(Class<?> answer) {
        return Stream.concat(Stream.of(answer), Stream.of(answer.getDeclaredClasses()))
                .map(type -> Stream.of(type.getDeclaredMethods())
                        .map(Method::getName)
                        .toList())
                .anyMatch(names -> names.contains("host") && names.contains("port"));
    }

    @Test
    void brokersAreReplaced() {
        var metadata = new MetadataResponseData();
        metadata.brokers()
                .add(new MetadataResponseData.MetadataResponseBroker()
                        .setHost("kafka1")
                        .setPort(9092));
        assertTrue(addresses.replace(metadata));
        assertEquals(
                "witness:9093",
                metadata.brokers().stream()
                        .map(b -> b.host() + ":" + b.port())
                        .findFirst()
                        .get());
        assertFalse(addresses.replace(new ProduceResponseData()), "there is nothing to replace");
    }

    /** Without a coordinator the answer has no address, which is not one to be replaced. */
    @Test
    void anErrorHasNoAddress() {
        var answer = new FindCoordinatorResponseData();
        answer.coordinators()
                .add(new FindCoordinatorResponseData.Coordinator().setHost("").setPort(-1));
        addresses.replace(answer);
        assertEquals(-1, answer.coordinators().get(0).port());
    }
}
