package scripts.lib.experiments.matrix;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.*;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.*;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.connection.QuorumRequests;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.Workload;
import scripts.lib.experiments.engine.Writing;
import scripts.lib.experiments.workload.BuiltInProducer;
import scripts.lib.experiments.workload.ProducingClient;
import scripts.lib.experiments.workload.UserProducer;
import scripts.lib.steps.resilientproducer.SendSummary;

/** The topics and the producer of one run. Closing it reverts the faults and deletes the topics. */
final class MatrixLoad implements Workload, Writing, AutoCloseable {
    static final int PARTITIONS = 3;

    /** Also the beginning of the names of others that the run needs. */
    final String topic = MatrixFolder.TOPIC + Long.toString(System.currentTimeMillis(), 36);

    final Path ledger;
    final Admin admin;
    final ProducingClient producer;

    final MatrixCluster cluster;
    private final MatrixCell cell;
    private final List<String> topics = new ArrayList<>();
    final ExecutorService background;
    private boolean clusterIsWhole;

    /** Is set when the producer has stopped. */
    SendSummary summary;

    /** Creates the topic. */
    MatrixLoad(MatrixCluster cluster, MatrixFolder folder, MatrixCell cell, double rate, ExecutorService background)
            throws Exception {
        this.background = background;
        this.cluster = cluster;
        this.cell = cell;
        ledger = folder.ledgerOf(topic);
        var builtIn = new BuiltInProducer.Load(topic, rate, ledger, cell.acks(), cell.is(Setting.IDEMPOTENT), false);
        producer = cell.isOfOwnProducer()
                ? new UserProducer(cluster.cluster, cluster.program.orElseThrow(), topic, ledger, folder.output())
                : new BuiltInProducer(cluster.cluster, builtIn);
        admin = cluster.admin();
        try {
            createTopic(topic);
        } catch (Exception e) {
            close();
            throw e;
        }
    }

    /** Creates a topic that is deleted at the run's end. */
    void createTopic(String name) throws Exception {
        topics.add(name);
        cluster.createTopic(name, PARTITIONS, cell.topicConfigs());
    }

    /** Returns the leader of each partition, in the order of the partitions. */
    List<Node> leaders(String name) throws Exception {
        return admin.describeTopics(List.of(name)).allTopicNames().get().get(name).partitions().stream()
                .map(TopicPartitionInfo::leader)
                .toList();
    }

    /** Returns the node that is the active controller. */
    int controller() throws Exception {
        return QuorumRequests.describe(admin).leaderId();
    }

    @Override
    public void start() throws Exception {
        producer.start(background);
    }

    @Override
    public void awaitWrites(long sentAfterNanos, LabJournal.Since since) throws Exception {
        producer.awaitWritesAfter(sentAfterNanos);
    }

    /** Waits for one more write to each partition first, so that no stall is cut short. */
    @Override
    public void stop() throws Exception {
        producer.awaitWritesAfter(System.nanoTime());
        clusterIsWhole = true;
        summary = producer.stop();
    }

    @Override
    public void abort() throws Exception {
        producer.abort();
    }

    static Map<Measure, Long> measured(SendSummary summary) {
        Map<Measure, Long> measured = new EnumMap<>(Map.of(Measure.ERRORS, summary.errors()));
        summary.partitionGaps().stream()
                .mapToLong(gap -> gap.length().toMillis())
                .max()
                .ifPresent(ms -> measured.put(Measure.LONGEST_GAP, ms));
        if (summary.longestGap() != null)
            measured.put(Measure.ALL_SILENT, summary.longestGap().length().toMillis());
        return measured;
    }

    /** Restores what is broken, and deletes the topics and the ledger, also after Ctrl-C. */
    @Override
    public void close() throws Exception {
        boolean interrupted = Thread.interrupted();
        try (admin) {
            abort();
            if (clusterIsWhole || !cluster.isOwn()) {
                try {
                    cluster.faults.restoreAll();
                } finally {
                    deleteTopics();
                }
            } else {
                Files.deleteIfExists(ledger); // a cluster of its own is deleted with its data
            }
        } finally {
            if (interrupted) Thread.currentThread().interrupt();
        }
    }

    private void deleteTopics() throws Exception {
        try {
            int timeoutMs = clusterIsWhole ? 20_000 : 4_000;
            DeleteTopicsOptions options = new DeleteTopicsOptions().timeoutMs(timeoutMs);
            admin.deleteTopics(topics, options).all().get();
            Files.deleteIfExists(ledger);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UnknownTopicOrPartitionException) {
                Files.deleteIfExists(ledger);
                return;
            }
            String why = Cli.reason(e);
            cluster.say(
                    "Topic %s could not be deleted (%s). It will be deleted the next time failover-matrix adds runs to"
                            + " this output directory.",
                    topic, why);
        }
    }
}
