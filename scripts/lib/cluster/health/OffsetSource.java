package scripts.lib.cluster.health;

import java.util.Map;
import java.util.Set;
import scripts.lib.core.connection.OffsetRequests.Answer;
import scripts.lib.core.connection.OffsetRequests.End;

/** Everything that {@link ReplicationProbe} needs from outside, so that a test can replace the brokers and the time. */
interface OffsetSource {
    /** Returns the brokers that this client can ask. */
    Set<Integer> brokers();

    /**
     * Returns an answer for each replica. A broker without a response gives the error NETWORK_EXCEPTION.
     *
     * @param epochs the replicas to ask, each with the leader epoch that it must be in
     */
    Map<BrokerReplica, Answer> ask(End end, Map<BrokerReplica, Integer> epochs) throws InterruptedException;

    long nowMs();

    void sleepMs(long durationMs) throws InterruptedException;
}
