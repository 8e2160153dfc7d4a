package scripts.lib.checks.log;

import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.checks.verdict.CheckContext;

/** Reads a topic from a running cluster. */
final class ClusterTopic implements TopicSource {
    private final CheckContext context;
    private final Admin admin;
    private final TopicQuery query;
    private final LogEnds logEnds;

    /** @param expectedId the ID that the topic had when it was written, or null if it is unknown */
    ClusterTopic(CheckContext context, Admin admin, String name, String expectedId) {
        this.context = context;
        this.admin = admin;
        this.query = new TopicQuery(admin, name, expectedId);
        this.logEnds = new LogEnds(admin, query, context.connection().clients());
    }

    @Override
    public Admin admin() {
        return admin;
    }

    @Override
    public Offsets offsets() throws Exception {
        Set<TopicPartition> partitions = query.require(context.connection());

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
        new LogConsumer(context, check, logEnds).read(starts, ends);
    }
}
