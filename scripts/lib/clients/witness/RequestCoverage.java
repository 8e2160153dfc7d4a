package scripts.lib.clients.witness;

import static org.apache.kafka.common.protocol.ApiKeys.ALTER_SHARE_GROUP_OFFSETS;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_GROUPS;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_RECORDS;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_SHARE_GROUP_OFFSETS;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_SHARE_GROUP_STATE;
import static org.apache.kafka.common.protocol.ApiKeys.END_TXN;
import static org.apache.kafka.common.protocol.ApiKeys.ENVELOPE;
import static org.apache.kafka.common.protocol.ApiKeys.FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.INITIALIZE_SHARE_GROUP_STATE;
import static org.apache.kafka.common.protocol.ApiKeys.INIT_PRODUCER_ID;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_COMMIT;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_DELETE;
import static org.apache.kafka.common.protocol.ApiKeys.PRODUCE;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_ACKNOWLEDGE;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.TXN_OFFSET_COMMIT;
import static org.apache.kafka.common.protocol.ApiKeys.WRITE_SHARE_GROUP_STATE;
import static org.apache.kafka.common.protocol.ApiKeys.WRITE_TXN_MARKERS;

import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Says whether a type of request reads, writes or commits records, and whether the ledger covers it. A test lists the
 * remaining types, so a Kafka update that adds a request fails that test.
 */
enum RequestCoverage {
    CHECKED,
    UNCHECKED,

    /** The request doesn't read, write or commit records. */
    IRRELEVANT;

    private static final Set<ApiKeys> CHECKED_APIS =
            Set.of(PRODUCE, FETCH, OFFSET_COMMIT, TXN_OFFSET_COMMIT, INIT_PRODUCER_ID, END_TXN, DELETE_RECORDS);

    private static final Set<ApiKeys> UNCHECKED_APIS = Set.of(
            SHARE_FETCH,
            SHARE_ACKNOWLEDGE,
            ALTER_SHARE_GROUP_OFFSETS,
            DELETE_SHARE_GROUP_OFFSETS,
            INITIALIZE_SHARE_GROUP_STATE,
            WRITE_SHARE_GROUP_STATE,
            DELETE_SHARE_GROUP_STATE,
            WRITE_TXN_MARKERS,
            OFFSET_DELETE,
            DELETE_GROUPS,
            ENVELOPE);

    static RequestCoverage of(ApiKeys api) {
        if (CHECKED_APIS.contains(api)) {
            return CHECKED;
        }
        return UNCHECKED_APIS.contains(api) ? UNCHECKED : IRRELEVANT;
    }
}
