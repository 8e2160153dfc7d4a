package scripts.lib.checks.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import picocli.CommandLine.Mixin;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.connection.Clients;
import support.TestCluster;

/** A mock cluster with three brokers and one partition. Register it as an extension, which stops the brokers. */
public final class PlantedPartition implements AfterEachCallback {
    public static final String CLUSTER_ID = "planted";
    public static final String TOPIC = "orders";
    public static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);

    public final PlantedAdmin admin = new PlantedAdmin(this);
    public final List<Map<String, Object>> events = new ArrayList<>();

    @Mixin
    public final Cli.Common common = new Cli.Common() {
        @Override
        public Admin admin() {
            return admin.client();
        }

        /** The clients keep a long timeout, even if a test shortens the wait for records. */
        @Override
        public Clients clients() {
            Properties properties = new Properties();
            properties.put("bootstrap.servers", options.bootstrapServer);
            properties.put("metric.reporters", "");
            properties.put("retry.backoff.ms", "1");
            return new Clients(properties, TestCluster.PATIENCE, CLUSTER_ID);
        }
    };

    public Uuid topicId = Uuid.randomUuid();
    public String cleanupPolicy = "delete";
    public Node leader;
    public List<Integer> isr = List.of(1, 2, 3);
    public long startOffset;
    public volatile long highWatermark;
    public volatile long firstOpenOffset = Long.MAX_VALUE;

    final List<PlantedReplica> replicas = new ArrayList<>();
    final List<FetchResponseData.AbortedTransaction> aborted = new CopyOnWriteArrayList<>();

    public PlantedPartition() {
        try {
            for (int id : isr) {
                replicas.add(new PlantedReplica(id, this));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }

        leader = replica(1).node;
        common.configure(this, TestCluster.quiet(), events::add, List.of("-b", "localhost:" + leader.port()));
    }

    public PlantedReplica replica(int id) {
        return replicas.get(id - 1);
    }

    /** Returns a batch with one record, whose value equals its key. */
    public static MemoryRecords batch(long offset, String key) {
        return MemoryRecords.withRecords(offset, Compression.NONE, record(key));
    }

    private static SimpleRecord record(String key) {
        return new SimpleRecord(0, key.getBytes(UTF_8), key.getBytes(UTF_8));
    }

    public void append(String... keys) {
        for (String key : keys) {
            replicate(batch(highWatermark, key));
        }
    }

    /** Each aborted record has a producer of its own, so a consumer needs no marker to skip it. */
    public void appendAborted(String key) {
        long offset = highWatermark;
        long producerId = 1000 + offset;
        aborted.add(new FetchResponseData.AbortedTransaction()
                .setProducerId(producerId)
                .setFirstOffset(offset));
        replicate(MemoryRecords.withTransactionalRecords(
                offset, Compression.NONE, producerId, (short) 0, 0, -1, record(key)));
    }

    private synchronized void replicate(MemoryRecords batch) {
        replicas.forEach(replica -> replica.batches.add(batch));
        highWatermark++;
    }

    long endFor(IsolationLevel isolation) {
        return isolation == IsolationLevel.READ_COMMITTED ? Math.min(firstOpenOffset, highWatermark) : highWatermark;
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException {
        for (PlantedReplica replica : replicas) {
            replica.close();
        }
    }
}
