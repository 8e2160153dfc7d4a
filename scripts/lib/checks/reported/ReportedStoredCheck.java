package scripts.lib.checks.reported;

import java.time.Instant;
import java.util.*;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.checks.log.TolerantTopicReader;
import scripts.lib.checks.log.TopicQuery;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.EventFields;

/**
 * Looks in topics for what a program says to be stored. A line that was lost with the program makes it say less, which
 * accuses nobody. What is missing is proved only where everything was read, and the log is proved to end there.
 */
public final class ReportedStoredCheck {
    /** Gets the records of a log that have an id, those of a partition in their order. */
    public interface Reading {
        void record(int partition, String id);
    }

    private final ReportedRecords said;
    private final RecordId id;
    private final Map<TopicPartition, Long> starts;
    private final ReportedRecordsCheck.Reader reader;
    private final Reading reading;
    private final Findings<ReportedAnomaly> findings =
            new Findings<>(EnumSet.of(ReportedAnomaly.NOT_STORED, ReportedAnomaly.MORE_OFTEN));
    private final Set<String> incomplete = new LinkedHashSet<>();
    /** Why what is missing may have been there. */
    private final Set<String> doubts = new LinkedHashSet<>();

    private boolean isInterrupted;

    ReportedStoredCheck(
            ReportedRecords said, RecordId id, Map<TopicPartition, Long> starts, ReportedRecordsCheck.Reader reader) {
        this(said, id, starts, reader, (partition, found) -> {});
    }

    ReportedStoredCheck(
            ReportedRecords said,
            RecordId id,
            Map<TopicPartition, Long> starts,
            ReportedRecordsCheck.Reader reader,
            Reading reading) {
        this.said = said;
        this.id = id;
        this.starts = starts;
        this.reader = reader;
        this.reading = reading;
    }

    /**
     * Emits a verdict on all topics together: a program does not say where a record is.
     *
     * @param starts where partitions ended before the program began; what is not in it is read from its beginning
     */
    public static ReportedVerdict of(
            Cli.Common common, ReportedRecords said, RecordId id, Set<String> topics, Map<TopicPartition, Long> starts)
            throws Exception {
        ReportedRecordsCheck.Reader reader = check -> TolerantTopicReader.read(common, check);
        ReportedVerdict verdict = new ReportedStoredCheck(said, id, starts, reader).check(topics);
        common.emit("said-verdict", verdict.fields().toArray());
        return verdict;
    }

    /** Returns the verdict on a topic that is the program's alone, and was empty when it began. */
    public static ReportedVerdict of(
            Cli.Common common, ReportedRecords said, RecordId id, String topic, Reading reading) throws Exception {
        ReportedRecordsCheck.Reader reader = check -> TolerantTopicReader.read(common, check);
        return new ReportedStoredCheck(said, id, Map.of(), reader, reading).check(Set.of(topic));
    }

    ReportedVerdict check(Set<String> topics) throws Exception {
        if (said.count() == 0) {
            incomplete.add(said.whyNothing());
        }
        List<Topic> read = new ArrayList<>();
        List<String> elsewhere = new ArrayList<>();
        for (String name : said.count() == 0 ? Set.<String>of() : topics) {
            Topic topic = new Topic(name);
            read(topic);
            read.add(topic);
            topic.whyNoneIsKnown().ifPresent(elsewhere::add);
        }
        boolean isNoneKnown = !elsewhere.isEmpty() && missing() == said.count();
        if (isNoneKnown) {
            incomplete.addAll(elsewhere);
        }
        if (missing() > 0 && incomplete.isEmpty()) {
            for (Topic topic : read) {
                read(new Rest(topic));
            }
        }
        if (!isNoneKnown) {
            said.all().forEach(this::judge);
        }
        if (findings.of(ReportedAnomaly.NOT_STORED) > 0) {
            incomplete.addAll(doubts);
        }
        return verdict(String.join(", ", topics));
    }

    private void read(Topic topic) throws Exception {
        if (isInterrupted) {
            return;
        }
        reader.read(topic);
        said.endTopic();
        isInterrupted |= topic.interrupted;
        incomplete.addAll(topic.incomplete);
    }

    private long missing() {
        return said.all().stream().filter(one -> one.found == 0).count();
    }

    private void judge(ReportedRecords.ReportedRecord one) {
        if (one.found == 0) {
            findings.add(ReportedAnomaly.NOT_STORED, -1, 1, () -> example(ReportedAnomaly.NOT_STORED, one));
        }
        int more = one.found - one.times;
        if (more > 0) {
            findings.add(ReportedAnomaly.MORE_OFTEN, -1, more, () -> example(ReportedAnomaly.MORE_OFTEN, one));
        }
    }

    static EventFields example(ReportedAnomaly anomaly, ReportedRecords.ReportedRecord one) {
        EventFields example = new EventFields()
                .with("anomaly", anomaly.field())
                .with("id", ReportedRecords.shortened(one.id))
                .with("partition", -1)
                .with("offset", one.line)
                .with("line", one.line);
        return one.at == 0 ? example : example.with("at", "" + Instant.ofEpochMilli(one.at));
    }

    private ReportedVerdict verdict(String topics) {
        Set<ReportedAnomaly> failed =
                incomplete.isEmpty() ? findings.found(kind -> kind == ReportedAnomaly.NOT_STORED) : Set.of();
        Verdict.Result result = Verdict.Result.of(!failed.isEmpty(), incomplete.isEmpty());
        Verdict.Outcome<ReportedAnomaly> outcome =
                new Verdict.Outcome<>(result, findings, failed, List.copyOf(incomplete), isInterrupted);
        return new ReportedVerdict(outcome, topics, null, said.count());
    }

    // ---- The log ----

    /** What a topic has since the program began. */
    private class Topic extends ReportedRecordsCheck {
        Topic(String name) {
            super(name, ReportedStoredCheck.this.said, ReportedStoredCheck.this.id);
        }

        @Override
        void identified(int partition, String id) {
            reading.record(partition, id);
        }

        @Override
        public long startOf(int partition) {
            return starts.getOrDefault(new TopicPartition(topic, partition), 0L);
        }

        @Override
        public void begins(Admin admin, Map<TopicPartition, Long> from, Map<TopicPartition, Long> ends)
                throws Exception {
            if (new TopicQuery(admin, topic).isCompacted().orElse(false)) {
                doubts.add(topic + " is compacted: what is missing may have been replaced");
            }
        }

        @Override
        public void expired(int partition, long from, long to) {
            if (to > startOf(partition)) {
                doubts.add("partition " + partition + " of " + topic + " begins at offset " + to
                        + ": what was before is unknown");
            }
        }

        @Override
        public void open(int partition, long from) {
            doubts.add("a transaction is open in partition " + partition + " of " + topic + ", from offset " + from);
        }
    }

    /**
     * What may come behind that, looked for as long as the log is not proved to end: a record that only the leader has
     * is not shown yet.
     */
    private final class Rest extends Topic {
        private final Topic before;

        private Rest(Topic before) {
            super(before.topic);
            this.before = before;
        }

        @Override
        public long startOf(int partition) {
            return before.position(partition);
        }

        @Override
        public long highestOf(int partition) {
            return before.position(partition);
        }

        @Override
        public void expired(int partition, long from, long to) {}

        @Override
        public void ended(int partition) {}
    }
}
