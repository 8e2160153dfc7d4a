package scripts.lib.checks.log;

import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.core.cli.Cli;

/** A topic as it is on a cluster. */
final class ClusterTopic implements TopicSource {
    private final Cli.Common common;
    private final Admin admin;
    private final TopicQuery topic;
    private final LogEnds ends;

    /** @param id that the topic had before; null: unknown */
    ClusterTopic(Cli.Common common, Admin admin, String name, String id) {
        this.common = common;
        this.admin = admin;
        topic = new TopicQuery(admin, name, id);
        ends = new LogEnds(admin, topic, common.timeout);
    }

    @Override
    public Admin admin() {
        return admin;
    }

    @Override
    public Offsets offsets() throws Exception {
        Set<TopicPartition> partitions = topic.require(common);
        ListOffsetsResult earliest = topic.ask(partitions, OffsetSpec.earliest(), new ListOffsetsOptions());
        ListOffsetsResult latest = topic.ask(partitions, OffsetSpec.latest(), new ListOffsetsOptions());
        Map<TopicPartition, Long> starts = TopicQuery.answers(earliest, partitions);
        Map<TopicPartition, Long> ends = TopicQuery.answers(latest, partitions);
        ListOffsetsOptions committed = new ListOffsetsOptions(IsolationLevel.READ_COMMITTED);
        Map<TopicPartition, Long> stable =
                TopicQuery.answers(topic.ask(partitions, OffsetSpec.latest(), committed), partitions);
        return new Offsets(partitions, starts, ends, stable);
    }

    @Override
    public void read(LogCheck view, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> to) throws Exception {
        new LogConsumer(common, view, ends).read(starts, to);
    }
}
