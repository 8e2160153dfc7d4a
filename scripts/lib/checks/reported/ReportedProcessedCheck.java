package scripts.lib.checks.reported;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.checks.delivery.CommittedOffsets;
import scripts.lib.checks.log.TopicQuery;
import scripts.lib.checks.log.TopicReader;
import scripts.lib.checks.reported.ReportedRecords.ReportedRecord;
import scripts.lib.checks.verdict.CheckContext;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.util.OffsetRanges;

/** Finds records that a group committed past although the program never reported them as processed. */
public final class ReportedProcessedCheck extends ReportedRecordsCheck {
    private static final int MAX_EXAMPLES = 10;

    private record UnreportedRecord(int partition, long offset, RecordContent content) {}

    private final CommittedOffsets commits;
    private final Findings<ReportedAnomaly> findings = newFindings();
    private final List<UnreportedRecord> examples = new ArrayList<>();

    /** The reasons why the check can't pass. They don't prevent it from failing because of another record. */
    private final Set<String> doubts = new LinkedHashSet<>();

    private final SkipEvidence skips;
    private long unreportedRecords;
    private boolean mayBeCompacted;

    /** Whether an ID that was reported too often belongs to several different records. */
    private boolean hasSharedIds;

    /** Whether the repeated lines may come from another group. */
    private boolean mayHaveForeignLines;

    private ReportedProcessedCheck(CommittedOffsets commits, TopicMatches matches) {
        super(commits.topic(), matches);
        this.commits = commits;
        this.topicId = commits.topicId();
        skips = new SkipEvidence(commits);
        doubts.addAll(commits.incomplete());
    }

    private static Findings<ReportedAnomaly> newFindings() {
        return new Findings<>(EnumSet.of(
                ReportedAnomaly.NOT_PROCESSED, ReportedAnomaly.FEWER_PROCESSED, ReportedAnomaly.PROCESSED_TWICE));
    }

    /**
     * Returns a verdict for each group and topic.
     *
     * @param whyLinesMayBeLost why the program's output may be incomplete, or null if it is known to be complete
     */
    public static List<ReportedVerdict> run(
            CheckContext context,
            ReportedRecords reported,
            RecordId recordId,
            List<CommittedOffsets> allCommits,
            String whyLinesMayBeLost)
            throws Exception {
        Reader reader = check -> TopicReader.readTolerantly(context, check);
        List<ReportedVerdict> verdicts = check(allCommits, reported, recordId, whyLinesMayBeLost, reader);
        verdicts.forEach(context::conclude);
        return verdicts;
    }

    /** Returns the verdict for a program that didn't commit any offset. */
    public static ReportedVerdict reportNoCommits(CheckContext context, ReportedRecords reported) {
        String reason = "no group committed an offset, so --processed had nothing to compare";
        return context.conclude(inconclusive(reported.count(), reason));
    }

    /** Returns the verdict for a program that claims exactly-once, but neither writes to Kafka nor reports its work. */
    public static ReportedVerdict reportNoEvidenceOfDuplicates(CheckContext context) {
        String reason = "the proxy can't see whether a record was processed twice, so --guarantee exactly-once needs"
                + " --processed";
        return context.conclude(inconclusive(0, reason));
    }

    private static ReportedVerdict inconclusive(long reportedCount, String reason) {
        Verdict.Outcome<ReportedAnomaly> outcome =
                new Verdict.Outcome<>(Result.INCOMPLETE, newFindings(), Set.of(), List.of(reason), false);
        return new ReportedVerdict(outcome, "", "", reportedCount);
    }

    static List<ReportedVerdict> check(
            List<CommittedOffsets> allCommits,
            ReportedRecords reported,
            RecordId recordId,
            String whyLinesMayBeLost,
            Reader reader)
            throws Exception {
        List<ReportedProcessedCheck> checks = new ArrayList<>();
        for (CommittedOffsets commits : allCommits) {
            ReportedProcessedCheck check = new ReportedProcessedCheck(commits, new TopicMatches(reported, recordId));
            check.read(reader);
            checks.add(check);
            if (check.interrupted) {
                break;
            }
        }

        // A line doesn't name its topic, so the lines must cover the records of all topics that the group consumed.
        List<ReportedVerdict> verdicts = new ArrayList<>();
        for (ReportedProcessedCheck check : checks) {
            String group = check.commits.group();
            if (!reported.group.orElse(group).equals(group)) {
                continue;
            }

            Set<String> rivals = checks.stream()
                    .filter(other -> !other.commits.group().equals(group) && check.sharesIdsWith(other))
                    .map(other -> other.commits.group())
                    .collect(Collectors.toCollection(TreeSet::new));
            List<TopicMatches> groupTopics = checks.stream()
                    .filter(other -> other.commits.group().equals(group))
                    .map(other -> other.matches)
                    .toList();
            verdicts.add(check.verdict(groupTopics, rivals, whyLinesMayBeLost));
        }

        if (verdicts.isEmpty() && reported.group.isPresent()) {
            String groups =
                    allCommits.stream().map(CommittedOffsets::group).distinct().collect(Collectors.joining(", "));
            String others = groups.isEmpty() ? "" : " (groups with commits: " + groups + ")";
            verdicts.add(
                    inconclusive(reported.count(), "group " + reported.group.get() + " committed no offsets" + others));
        }
        return verdicts;
    }

    private void read(Reader reader) throws Exception {
        incomplete.addAll(matches.reported.partlyReadReasons());
        if (matches.reported.count() == 0) {
            incomplete.add(matches.reported.describeNoMatches());
            return;
        }

        reader.read(this);
        describeIdMismatch(reader).ifPresent(incomplete::add);
    }

    private ReportedVerdict verdict(List<TopicMatches> groupTopics, Set<String> rivals, String whyLinesMayBeLost) {
        addUnreportedRecords();
        checkAttribution(groupTopics, rivals);
        checkForUnreadRecords();
        if (matches.hasMixedEncodings()) {
            doubts.add(describeMixedEncodings());
        }

        // If every committed record has a line, further lines can't change the result.
        if (unreportedRecords > 0) {
            incomplete.addAll(matches.reported.destroyedLineReasons());
            Optional.ofNullable(whyLinesMayBeLost)
                    .filter(why -> !skips.provesSkip())
                    .ifPresent(incomplete::add);
        }
        if (matches.hasMatches() && canRecordsWithoutIdBeReported()) {
            incomplete.add(describeRecordsWithoutId());
        }

        // Missing lines can hide a duplicate, but they can't cause one.
        boolean isConclusive = incomplete.isEmpty();
        boolean isExactlyOnce = matches.reported.guarantee.forbidsDuplicates();
        boolean failsOnRepeats = isExactlyOnce && !mayHaveForeignLines && !hasSharedIds;
        Set<ReportedAnomaly> failed = findings.found(kind -> (isConclusive && kind == ReportedAnomaly.NOT_PROCESSED)
                || (failsOnRepeats && kind == ReportedAnomaly.PROCESSED_TWICE));
        if (isExactlyOnce && failed.isEmpty()) {
            doubtAbsenceOfRepeats(whyLinesMayBeLost);
        }
        incomplete.addAll(doubts);
        return new ReportedVerdict(outcome(findings, failed, true), topic, commits.group(), matches.reported.count());
    }

    private void doubtAbsenceOfRepeats(String whyLinesMayBeLost) {
        if (matches.reported.all().stream().anyMatch(record -> record.timesReported > 1)) {
            doubts.add(
                    "the program reported an ID more than once, but the check can't tell whether that was one record");
        } else if (unreportedRecords == 0 && !commits.redelivered().isEmpty()) {
            doubts.addAll(matches.reported.destroyedLineReasons());
            Optional.ofNullable(whyLinesMayBeLost)
                    .ifPresent(why -> doubts.add("a missing line could hide a duplicate: " + why));
        }
    }

    /** Returns true if all unreported records lack an ID, and enough lines are left over to account for them. */
    private boolean canRecordsWithoutIdBeReported() {
        long lines = matches.reported.all().stream()
                .mapToLong(record -> record.timesReported)
                .sum();
        return unreportedRecords > 0
                && unreportedRecords == matches.recordsWithoutId()
                && unreportedRecords <= lines - matches.matchedRecords();
    }

    private void addUnreportedRecords() {
        for (UnreportedRecord record : examples) {
            Map<IdEncoding, String> ids = matches.recordId.readings(record.content);
            String id = ids.getOrDefault(matches.encoding(), ids.getOrDefault(IdEncoding.TEXT, "without an id"));
            findings.add(
                    ReportedAnomaly.NOT_PROCESSED,
                    record.partition,
                    1,
                    () -> new EventFields()
                            .with("anomaly", ReportedAnomaly.NOT_PROCESSED.field())
                            .with("id", ReportedRecords.abbreviate(id))
                            .with("partition", record.partition)
                            .with("offset", record.offset)
                            .with("in", record.partition)
                            .with("from", record.offset));
        }
        findings.count(ReportedAnomaly.NOT_PROCESSED, unreportedRecords - examples.size());
    }

    /** Compares the counts, unless the lines may come from the other groups that committed the same IDs. */
    private void checkAttribution(List<TopicMatches> groupTopics, Set<String> rivals) {
        Set<String> readers = new TreeSet<>(rivals);
        readers.addAll(commits.otherReaders());
        String alsoRead = "group " + String.join(" and group ", readers) + " read the same IDs";
        if (!rivals.isEmpty() && matches.reported.group.isEmpty()) {
            incomplete.add(alsoRead + ", so the lines can't be attributed to group " + commits.group()
                    + " (select one group with --processed-group, and make --processed match only its lines)");
            return;
        }

        compareCounts(groupTopics);
        mayHaveForeignLines = !readers.isEmpty() && findings.of(ReportedAnomaly.PROCESSED_TWICE) > 0;
        if (mayHaveForeignLines) {
            doubts.add(alsoRead + ", so the repeated lines may come from there (make --processed match only the lines"
                    + " of group " + commits.group() + ")");
        }
    }

    private boolean sharesIdsWith(ReportedProcessedCheck other) {
        return matches.reported.all().stream()
                .anyMatch(record -> matches.count(record) > 0 && other.matches.count(record) > 0);
    }

    private void compareCounts(List<TopicMatches> groupTopics) {
        RepeatedIds repeatedIds = new RepeatedIds();
        for (ReportedRecord record : matches.reported.all()) {
            if (matches.count(record) == 0) {
                continue;
            }

            int committed =
                    groupTopics.stream().mapToInt(other -> other.count(record)).sum();
            if (committed > record.timesReported) {
                addFinding(ReportedAnomaly.FEWER_PROCESSED, committed - record.timesReported, record);
                repeatedIds.addShortage(record, committed);
            } else if (committed < record.timesReported) {
                addFinding(ReportedAnomaly.PROCESSED_TWICE, record.timesReported - committed, record);
                if (matches.hasDifferentValues(record)) {
                    hasSharedIds = true;
                    repeatedIds.addSurplus(record, committed);
                }
            }
        }

        repeatedIds
                .describe(
                        "either records were skipped or one line covers several records",
                        "a record that was processed twice may hide a skipped record")
                .ifPresent(doubts::add);
    }

    private void addFinding(ReportedAnomaly anomaly, int count, ReportedRecord record) {
        findings.add(anomaly, NO_PARTITION, count, () -> example(anomaly, record));
    }

    /** Offsets without a record are normally transaction markers, but in a compacted topic they may have had one. */
    private void checkForUnreadRecords() {
        long committedOffsets = commits.partitions().values().stream()
                .mapToLong(OffsetRanges::count)
                .sum();
        if (mayBeCompacted && matches.records() < committedOffsets) {
            doubts.add("compaction may have removed committed records from " + topic + " before they were checked");
        }
    }

    @Override
    ReportedRecordsCheck repeatWith(TopicMatches otherMatches) {
        return new ReportedProcessedCheck(commits, otherMatches);
    }

    @Override
    public void begins(Admin admin, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) throws Exception {
        mayBeCompacted = new TopicQuery(admin, topic).isCompacted().orElse(true);
        ends.forEach((partition, end) -> {
            if (isCommittedBetween(partition.partition(), end, Long.MAX_VALUE)) {
                doubts.add(describePartition(partition.partition()) + " ends at offset " + end
                        + ", so the committed records after that could not be checked");
            }
        });
    }

    @Override
    public void expired(int partition, long from, long to) {
        if (isCommittedBetween(partition, from, to)) {
            doubts.add(describePartition(partition) + " begins at offset " + to
                    + ", so the committed records before that could not be checked");
        }
    }

    @Override
    public void open(int partition, long from) {
        if (isCommittedBetween(partition, from, Long.MAX_VALUE)) {
            doubts.add(describePartition(partition) + " has an open transaction, so the committed"
                    + " records starting at offset " + from + " could not be checked");
        }
    }

    private boolean isCommittedBetween(int partition, long from, long end) {
        return committedIn(partition)
                .map(offsets -> offsets.firstBetween(from, end))
                .isPresent();
    }

    private Optional<OffsetRanges> committedIn(int partition) {
        return Optional.ofNullable(commits.partitions().get(partition));
    }

    private String describePartition(int partition) {
        return "partition " + partition + " of " + topic;
    }

    @Override
    public long startOf(int partition) {
        return committedIn(partition).map(OffsetRanges::first).orElse(Long.MAX_VALUE);
    }

    @Override
    protected long endOf(int partition, long end) {
        return committedIn(partition)
                .map(offsets -> Math.min(end, offsets.last() + 1))
                .orElse(0L);
    }

    @Override
    void onRecord(int partition, long offset, long timestampMs, RecordContent content) {
        if (!isCommittedBetween(partition, offset, offset + 1)) {
            return;
        }

        Optional<ReportedRecord> report = matches.add(content);
        if (report.isPresent()) {
            skips.addReported(partition, offset, report.get().firstLineNumber);
            return;
        }

        unreportedRecords++;
        skips.addUnreported(partition, offset);
        if (examples.size() < MAX_EXAMPLES) {
            examples.add(new UnreportedRecord(partition, offset, content));
        }
    }
}
