package scripts.lib.core.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigType;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the topics' values of min.insync.replicas are read and refreshed. */
class MinIsrsTest {
    private static final MinIsrs.Policy DEFAULTS = new MinIsrs.Policy(false, false);

    private static final int TIMEOUT_MS = 1_000;

    private final PreparedSettings cluster = new PreparedSettings();

    private static ConfigEntry minIsr(String value, ConfigSource source) {
        return new ConfigEntry("min.insync.replicas", value, source, false, false, List.of(), ConfigType.INT, "");
    }

    private static ConfigEntry override(String value) {
        return minIsr(value, ConfigSource.DYNAMIC_TOPIC_CONFIG);
    }

    private static ConfigEntry brokerDefault(String value) {
        return minIsr(value, ConfigSource.STATIC_BROKER_CONFIG);
    }

    private MinIsrs query(String... topics) throws InterruptedException {
        return MinIsrs.query(cluster.admin(), List.of(topics), TIMEOUT_MS);
    }

    @Test
    void aDeniedOrDeletedTopicDoesNotHideTheOthers() throws Exception {
        cluster.topic("own", override("3"));
        cluster.topic("inherited", brokerDefault("2"));
        cluster.topic("omitted");
        cluster.failTopic("denied", Errors.TOPIC_AUTHORIZATION_FAILED);
        cluster.failTopic("deleted", Errors.UNKNOWN_TOPIC_OR_PARTITION);

        MinIsrs found = query("denied", "deleted", "own", "inherited", "omitted");

        assertEquals(Map.of("own", 3, "inherited", 2), found.byTopic());
        assertEquals(Set.of("inherited"), found.inherited());
        assertEquals(Set.of("omitted"), found.unreported());
        assertEquals(Set.of("denied"), found.failures().keySet());
        assertTrue(found.hasFailure(AuthorizationException.class));
        assertFalse(found.hasFailure(TimeoutException.class));
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"", "two", "-1", "9999999999"})
    void anInvalidValueCountsAsUnreported(String value) throws Exception {
        cluster.topic("t", override(value));

        assertEquals(new MinIsrs(Map.of(), Set.of(), Set.of("t"), Map.of(), Map.of("t", DEFAULTS)), query("t"));
    }

    @Test
    void theStrictestBrokerDecidesUnlessTheTopicHasItsOwnValue() throws Exception {
        cluster.topic("own", override("1"));
        cluster.topic("inherited", brokerDefault("2"));

        MinIsrs raised = query("own", "inherited").withDefault(3);

        assertEquals(Map.of("own", 1, "inherited", 3), raised.byTopic());
    }

    @Test
    void aLowerBrokerDefaultDoesNotReplaceTheReportedValue() throws Exception {
        cluster.topic("t", brokerDefault("2"));

        MinIsrs raised = query("t").withDefault(1);

        assertEquals(Map.of("t", 2), raised.byTopic());
    }

    @Test
    void aRefreshReplacesOldValuesAndFailuresAndDropsDeletedTopics() throws Exception {
        cluster.topic("changed", brokerDefault("1"));
        cluster.topic("deleted", brokerDefault("1"));
        cluster.failTopic("granted", Errors.TOPIC_AUTHORIZATION_FAILED);
        MinIsrs first = query("changed", "deleted", "granted");
        cluster.topic("changed", override("2"));
        cluster.topic("granted", brokerDefault("1"));

        assertEquals(
                new MinIsrs(
                        Map.of("changed", 2, "granted", 1),
                        Set.of("granted"),
                        Set.of(),
                        Map.of(),
                        Map.of("changed", DEFAULTS, "granted", DEFAULTS)),
                first.updatedWith(query("changed", "granted"), Set.of("changed", "granted")));
    }

    @Test
    void aFailedRefreshKeepsTheEarlierResults() throws Exception {
        cluster.topic("known", brokerDefault("2"));
        cluster.topic("omitted");
        cluster.failTopic("denied", Errors.TOPIC_AUTHORIZATION_FAILED);
        MinIsrs first = query("known", "omitted", "denied");
        Set<String> topics = Set.of("known", "omitted", "denied");
        topics.forEach(topic -> cluster.failTopic(topic, Errors.REQUEST_TIMED_OUT));

        assertEquals(first, first.updatedWith(query("known", "omitted", "denied"), topics));
    }

    @Test
    void aRefreshReportsTheFailureForANewTopic() throws Exception {
        cluster.failTopic("new", Errors.TOPIC_AUTHORIZATION_FAILED);

        MinIsrs merged = query().updatedWith(query("new"), Set.of("new"));

        assertEquals(Set.of("new"), merged.failures().keySet());
    }
}
