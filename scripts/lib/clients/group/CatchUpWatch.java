package scripts.lib.clients.group;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.ConnectedAdmin;

/**
 * Finds out when a group has committed all records that its topic had at the first check. An admin client would keep
 * waiting for a silent node, so each failure leads to a new client.
 */
public final class CatchUpWatch implements AutoCloseable {
    /** Each failure extends the next client's timeout by this step, until it reaches the user's timeout. */
    private static final Duration TIMEOUT_STEP = Duration.ofSeconds(2);

    Duration timeout = TIMEOUT_STEP;

    private final Clients clients;
    private final String group;
    private final String topic;
    private final boolean isShareGroup;
    private Supplier<Map<TopicPartition, Long>> positions = Map::of;
    private ConnectedAdmin client;
    private Map<TopicPartition, Long> ends;

    public CatchUpWatch(Clients clients, String group, String topic, boolean isShareGroup) {
        this.clients = clients;
        this.group = group;
        this.topic = topic;
        this.isShareGroup = isShareGroup;
    }

    /** Each position is the offset after the last record that counts. */
    void countAsCommitted(Supplier<Map<TopicPartition, Long>> positions) {
        this.positions = positions;
    }

    public boolean hasCaughtUp() throws Exception {
        try {
            client = client == null ? ConnectedAdmin.open(clients.withTimeout(timeout)) : client;
            GroupOffsets offsets = new GroupOffsets(client.admin(), group, topic, isShareGroup);
            ends = ends == null ? offsets.endsToCommit() : ends;

            Map<TopicPartition, Long> reached = offsets.committed();
            positions.get().forEach((partition, position) -> reached.merge(partition, position, Math::max));
            return ends.entrySet().stream().allMatch(end -> reached.getOrDefault(end.getKey(), 0L) >= end.getValue());
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof RetriableException)) {
                throw e;
            }
        } catch (Cli.Exit e) {
            // The caller limits the whole wait.
            if (e.code != Cli.UNREACHABLE) {
                throw e;
            }
        }

        close();
        if (timeout.compareTo(clients.timeout()) < 0) {
            timeout = timeout.plus(TIMEOUT_STEP);
        }
        return false;
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
            client = null;
        }
    }
}
