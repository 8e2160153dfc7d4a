package scripts.lib.checks.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Internal topics are exempt from the exactly-once rule, so an output topic must not count as one. */
class StreamsTopicsTest {
    @ParameterizedTest
    @CsvSource({
        "app-counts-changelog, true",
        "app-counts-repartition, true",
        "app-KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-0000000014-topic, true",
        "app-output, false",
        "other-counts-changelog, false"
    })
    void recognizesOnlyTheInternalTopicsOfTheApplication(String topic, boolean isInternal) {
        assertEquals(isInternal, StreamsTopics.isInternal("app", topic));
    }
}
