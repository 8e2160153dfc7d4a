package scripts.lib.core.kafka;

/** The state of the metadata quorum. {@link ClusterJudge} describes the evidence for each. */
public enum QuorumStatus {
    ACTIVE,
    NOT_SHOWN,
    NO_LEADER,
    LOST,
    DENIED,
    FAILED,
    UNSUPPORTED,
    UNKNOWN;

    public boolean isLeaderless() {
        return this == NO_LEADER || this == LOST;
    }
}
