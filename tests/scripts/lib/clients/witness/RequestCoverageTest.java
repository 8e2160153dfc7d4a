package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Goes through Kafka's API keys, so that an update can't add a request that affects records unnoticed. */
@Timeout(60)
class RequestCoverageTest {
    /** Add a request here only if it doesn't read, write or commit records. Otherwise, add it to RequestCoverage. */
    private static final String REVIEWED_AS_IRRELEVANT = """
        ADD_OFFSETS_TO_TXN ADD_PARTITIONS_TO_TXN ADD_RAFT_VOTER ALLOCATE_PRODUCER_IDS ALTER_CLIENT_QUOTAS ALTER_CONFIGS
        ALTER_PARTITION ALTER_PARTITION_REASSIGNMENTS ALTER_REPLICA_LOG_DIRS ALTER_USER_SCRAM_CREDENTIALS API_VERSIONS
        ASSIGN_REPLICAS_TO_DIRS BEGIN_QUORUM_EPOCH BROKER_HEARTBEAT BROKER_REGISTRATION CONSUMER_GROUP_DESCRIBE
        CONSUMER_GROUP_HEARTBEAT CONTROLLED_SHUTDOWN CONTROLLER_REGISTRATION CREATE_ACLS CREATE_DELEGATION_TOKEN
        CREATE_PARTITIONS CREATE_TOPICS DELETE_ACLS DELETE_TOPICS DESCRIBE_ACLS DESCRIBE_CLIENT_QUOTAS DESCRIBE_CLUSTER
        DESCRIBE_CONFIGS DESCRIBE_DELEGATION_TOKEN DESCRIBE_GROUPS DESCRIBE_LOG_DIRS DESCRIBE_PRODUCERS DESCRIBE_QUORUM
        DESCRIBE_SHARE_GROUP_OFFSETS DESCRIBE_TOPIC_PARTITIONS DESCRIBE_TRANSACTIONS DESCRIBE_USER_SCRAM_CREDENTIALS
        ELECT_LEADERS END_QUORUM_EPOCH EXPIRE_DELEGATION_TOKEN FETCH_SNAPSHOT FIND_COORDINATOR
        GET_TELEMETRY_SUBSCRIPTIONS HEARTBEAT INCREMENTAL_ALTER_CONFIGS JOIN_GROUP LEADER_AND_ISR LEAVE_GROUP
        LIST_CONFIG_RESOURCES LIST_GROUPS LIST_OFFSETS LIST_PARTITION_REASSIGNMENTS LIST_TRANSACTIONS METADATA
        OFFSET_FETCH OFFSET_FOR_LEADER_EPOCH PUSH_TELEMETRY READ_SHARE_GROUP_STATE READ_SHARE_GROUP_STATE_SUMMARY
        REMOVE_RAFT_VOTER RENEW_DELEGATION_TOKEN SASL_AUTHENTICATE SASL_HANDSHAKE SHARE_GROUP_DESCRIBE
        SHARE_GROUP_HEARTBEAT STOP_REPLICA STREAMS_GROUP_DESCRIBE STREAMS_GROUP_HEARTBEAT
        STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE SYNC_GROUP UNREGISTER_BROKER UNREGISTER_CONTROLLER UPDATE_FEATURES
        UPDATE_METADATA UPDATE_RAFT_VOTER VOTE
        """;

    private static List<ApiKeys> with(RequestCoverage coverage) {
        return Stream.of(ApiKeys.values())
                .filter(api -> RequestCoverage.of(api) == coverage)
                .toList();
    }

    @Test
    void everyRequestThatTheProxyIgnoresHasBeenReviewed() {
        Set<String> ignored = with(RequestCoverage.IRRELEVANT).stream()
                .map(ApiKeys::name)
                .collect(Collectors.toCollection(TreeSet::new));

        assertEquals(new TreeSet<>(List.of(REVIEWED_AS_IRRELEVANT.strip().split("\\s+"))), ignored);
    }

    @Test
    void everyUncheckedRequestAppearsInTheLedger() throws Exception {
        for (ApiKeys api : with(RequestCoverage.UNCHECKED)) {
            assertTrue(ledgerAfter(api).contains("\"unchecked\":"), api.name);
        }
        assertFalse(ledgerAfter(ApiKeys.HEARTBEAT).contains("\"unchecked\":"));
    }

    private static String ledgerAfter(ApiKeys api) throws Exception {
        WireFixture wire = new WireFixture();
        try (wire;
                WireClient client = wire.client("app")) {
            client.sendRequest(api);
            client.readResponse();
        }
        return wire.ledgerText;
    }
}
