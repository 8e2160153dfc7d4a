package scripts.crashtest.app.live;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FenceProducersOptions;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.Errors;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.NodeClient;
import scripts.lib.core.util.Await;
import scripts.lib.steps.killnode.Selector;

/**
 * Ends the group sessions and the transactions of an instance that is dead or paused. Kafka would do the same after 45
 * seconds or more, so a request that fails here only makes the run slower.
 */
record TimeoutShortcut(Admin admin, Clients clients, AppTraffic traffic) {
    private static final int TIMEOUT_MS = 10_000;
    private static final int RETRY_INTERVAL_MS = 250;
    private static final Set<Errors> SESSION_IS_GONE =
            Set.of(Errors.NONE, Errors.UNKNOWN_MEMBER_ID, Errors.FENCED_INSTANCE_ID, Errors.GROUP_ID_NOT_FOUND);

    /** Returns false if a session may still exist. */
    boolean endSessions(Collection<AppMember> members) throws InterruptedException {
        boolean areAllEnded = true;
        for (AppMember member : members) {
            areAllEnded &= Await.within(Duration.ofMillis(TIMEOUT_MS), RETRY_INTERVAL_MS, () -> tryEndSession(member));
        }
        traffic.hasLingeringSession |= !areAllEnded;
        return areAllEnded;
    }

    /** Returns false while the group's coordinator is down or is being replaced. */
    private boolean tryEndSession(AppMember member) throws InterruptedException {
        try {
            Node coordinator = Selector.coordinator(admin, member.group());
            try (NodeClient client = new NodeClient(clients, coordinator)) {
                return SESSION_IS_GONE.containsAll(client.send(member.leaveRequest(), TIMEOUT_MS)
                        .errorCounts()
                        .keySet());
            }
        } catch (ExecutionException | NodeClient.Failure | UnsupportedVersionException e) {
            return false;
        }
    }

    /**
     * Does nothing unless the application commits its offsets in transactions. A framework that keeps its offsets
     * elsewhere, such as Flink, commits an open transaction after the restart, so aborting it would lose records.
     */
    void abortTransactions(int instance) throws InterruptedException {
        List<String> ids = traffic.transactionOwners.entrySet().stream()
                .filter(owner -> owner.getValue() == instance)
                .map(Map.Entry::getKey)
                .toList();
        if (!traffic.commitsInTransactions || ids.isEmpty()) {
            return;
        }

        try {
            admin.fenceProducers(ids, new FenceProducersOptions().timeoutMs(TIMEOUT_MS))
                    .all()
                    .get();
            ids.forEach(id -> traffic.transactionOwners.remove(id, instance));
        } catch (ExecutionException e) {
            // The transactions time out by themselves.
        }
    }
}
