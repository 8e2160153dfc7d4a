package scripts.lib.core.connection;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.internals.ProducerMetadata;
import org.apache.kafka.clients.producer.internals.TransactionManager;
import org.apache.kafka.common.Node;

/**
 * Makes a new producer connect and authenticate to its topics' leaders, which it would otherwise do while its first
 * records wait. Kafka has no API for that, so this class asks the producer's own network client.
 */
public final class LeaderConnections {
    private static final long MIN_WAIT_NANOS = Duration.ofSeconds(2).toNanos();
    private static final long MAX_WAIT_NANOS = Duration.ofSeconds(15).toNanos();
    private static final long POLL_INTERVAL_MS = 2;

    private final Producer<?, ?> producer;
    private final Set<Node> leaders = ConcurrentHashMap.newKeySet();
    private final long startNanos = System.nanoTime();
    private volatile long waitNanos = MAX_WAIT_NANOS;
    private volatile boolean hasMetadata;

    /** Is null unless the producer is idempotent. */
    private TransactionManager transactions;

    /** Starts connecting in the background. A test's mock has no connections. */
    public LeaderConnections(Producer<?, ?> producer, List<String> topics) throws ReflectiveOperationException {
        this.producer = producer;
        hasMetadata = !(producer instanceof KafkaProducer);
        if (!hasMetadata) {
            var metadata = (ProducerMetadata) read(KafkaProducer.class, producer, "metadata");
            Object sender = read(KafkaProducer.class, producer, "sender");
            var client = (KafkaClient) read(sender.getClass(), sender, "client");
            transactions = (TransactionManager) read(sender.getClass(), sender, "transactionManager");

            // The listener runs on the producer's network thread, which alone may use the client.
            metadata.addClusterUpdateListener(unused -> connect(client, metadata, topics));
            metadata.add(topics, System.currentTimeMillis());
            client.wakeup();
        }
    }

    private static Object read(Class<?> type, Object owner, String name) throws ReflectiveOperationException {
        var field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    private void connect(KafkaClient client, ProducerMetadata metadata, List<String> topics) {
        var cluster = metadata.fetch();
        if (hasMetadata
                || !cluster.topics().containsAll(topics)
                        && cluster.unauthorizedTopics().isEmpty()) {
            return;
        }

        topics.forEach(topic -> cluster.availablePartitionsForTopic(topic).forEach(each -> leaders.add(each.leader())));
        leaders.forEach(leader -> client.ready(leader, System.currentTimeMillis()));

        // The metadata has needed one connection, so a leader that takes far longer than that is unreachable.
        long metadataNanos = System.nanoTime() - startNanos;
        waitNanos = Math.min(MAX_WAIT_NANOS, metadataNanos + Math.max(MIN_WAIT_NANOS, 2 * metadataNanos));
        hasMetadata = true;
    }

    /** Waits for every leader's response and for the producer's ID, or until it is likely that one won't come. */
    public void await() throws InterruptedException {
        while (!isReady() && System.nanoTime() - startNanos < waitNanos) {
            Thread.sleep(POLL_INTERVAL_MS);
        }
        hasMetadata = true;
    }

    private boolean isReady() {
        return hasMetadata
                && (transactions == null || transactions.hasProducerId())
                && leaders.stream().allMatch(this::hasResponded);
    }

    /** The first response that the metrics count is the one to ApiVersions, which follows the authentication. */
    private boolean hasResponded(Node leader) {
        return producer.metrics().entrySet().stream()
                .filter(metric -> metric.getKey().name().equals("response-total"))
                .filter(metric ->
                        ("node-" + leader.id()).equals(metric.getKey().tags().get("node-id")))
                .anyMatch(metric -> (Double) metric.getValue().metricValue() > 0);
    }
}
