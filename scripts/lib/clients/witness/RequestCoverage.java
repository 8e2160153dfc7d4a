package scripts.lib.clients.witness;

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

    static RequestCoverage of(ApiKeys api) {
        return switch (api) {
            case PRODUCE, FETCH, OFFSET_COMMIT, TXN_OFFSET_COMMIT, INIT_PRODUCER_ID, END_TXN, DELETE_RECORDS -> CHECKED;
            case SHARE_FETCH,
                    SHARE_ACKNOWLEDGE,
                    ALTER_SHARE_GROUP_OFFSETS,
                    DELETE_SHARE_GROUP_OFFSETS,
                    INITIALIZE_SHARE_GROUP_STATE,
                    WRITE_SHARE_GROUP_STATE,
                    DELETE_SHARE_GROUP_STATE,
                    WRITE_TXN_MARKERS,
                    OFFSET_DELETE,
                    DELETE_GROUPS,
                    ENVELOPE -> UNCHECKED;
            default -> IRRELEVANT;
        };
    }
}
