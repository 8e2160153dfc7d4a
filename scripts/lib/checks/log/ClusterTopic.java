package scripts.lib.checks.log;

import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.cli.Cli;

/** Reads a topic from a running cluster. */
record ClusterTopic(Cli.Common common, Admin admin, TopicQuery query, LogEnds logEnds) implements TopicSource {
    /** @param expectedId the ID that the topic had when it was written, or null if it is unknown */
    static ClusterTopic of(Cli.Common common, Admin admin, String name, String expectedId) {
        TopicQuery query = new TopicQuery(admin, name, expectedId);
        LogEnds logEnds = new LogEnds(admin, query, common.clients());
        return new ClusterTopic(common, admin, query, logEnds);
    }

    @Override
    public Offsets offsets() throws Exception {
        Set<TopicPartition> partitions = query.require(common);

        ListOffsetsResult earliest = query.ask(partitions, OffsetSpec.earliest(), new ListOffsetsOptions());
        ListOffsetsResult latest = query.ask(partitions, OffsetSpec.latest(), new ListOffsetsOptions());
        Map<TopicPartition, Long> starts = TopicQuery.answers(earliest, partitions);
        Map<TopicPartition, Long> ends = TopicQuery.answers(latest, partitions);

        ListOffsetsOptions readCommitted = new ListOffsetsOptions(IsolationLevel.READ_COMMITTED);
        ListOffsetsResult lastStable = query.ask(partitions, OffsetSpec.latest(), readCommitted);
        return new Offsets(partitions, starts, ends, TopicQuery.answers(lastStable, partitions));
    }

    @Override
    public void read(LogCheck check, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends)
            throws Exception {
        new LogConsumer(common, check, logEnds).read(starts, ends);
    }
}
