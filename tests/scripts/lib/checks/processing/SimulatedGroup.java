package scripts.lib.checks.processing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import scripts.lib.clients.group.MemberLedger;
import scripts.lib.clients.group.ProcessingMode;

/**
 * Simulates a consumer group that reads one partition, and tracks what really happened to every record. The members
 * behave like those in {@code scripts.lib.clients.group} and write the same ledger.
 *
 * <p>A list of steps drives the simulation. A step that is impossible in the current state does nothing, so any subset
 * of the steps is also a valid run. That allows a failing run to be shrunk.
 */
final class SimulatedGroup {
    enum Action {
        /** Appends records or a transaction marker. */
        APPEND,
        /** Elects a new leader, which may lack the last records of the log. */
        TRUNCATE,
        /** Assigns the partition to a member. The previous owner notices when it polls or commits. */
        ASSIGN,
        POLL,
        PROCESS,
        /** Sends a commit, which the coordinator accepts or rejects. */
        COMMIT,
        /** Delivers the commit response to the member, or lets the request time out. */
        RECEIVE_RESPONSE,
        KILL,
        /** Kills all members and restarts the group, possibly from another offset. */
        RESTART,

        // The remaining actions are application bugs.

        SKIP_RECORD,
        /** Processes the next record twice. */
        REPEAT_RECORD,
        /** Moves the next record to the end of the polled records. */
        REORDER_RECORD,
        /** Commits before all polled records are processed. */
        COMMIT_EARLY,
        /** Lowers the offset that the member is about to commit. */
        COMMIT_LOWER_OFFSET
    }

    /** One action by one member. Each action derives its details, such as a record count, from {@code choice}. */
    record Step(Action action, int member, int choice) {}

    /** A record in the log. A negative ID denotes a transaction marker, which consumers don't receive. */
    record LogEntry(int id, int offset, int epoch) {
        boolean isRecord() {
            return id > 0;
        }

        byte[] key() {
            return ("key-" + id).getBytes(UTF_8);
        }
    }

    /**
     * The next offset to read.
     *
     * @param epoch the leader epoch of the preceding record, which lets a client detect log truncation
     */
    record Position(int offset, int epoch) {
        /** The epoch of an offset that was set by an offset reset or a seek. */
        static final int NO_EPOCH = Integer.MAX_VALUE;
    }

    /**
     * One instance of processing a record.
     *
     * @param isEarly whether a member had already written a commit past the record to the ledger
     * @param mayBeEarly whether the coordinator had already accepted a commit past the record
     */
    record Processing(String batch, boolean isEarly, boolean mayBeEarly) {}

    /** A visible record in the output topic, with the value of its "by" header. */
    record Output(LogEntry input, String by) {}

    private static final int INITIAL_RECORDS = 4;
    private static final int NOT_JOINED = 0;

    final ProcessingMode mode;
    final StringBuilder ledger = new StringBuilder();
    final List<LogEntry> log = new ArrayList<>();
    final List<LogEntry> truncated = new ArrayList<>();
    final Map<LogEntry, List<Processing>> processed = new HashMap<>();
    final List<Output> outputs = new ArrayList<>();
    Position committed;

    /** The lowest offset at which the group started or processed a record. */
    int lowestOffset;

    /** The highest committed offset in the ledger. A restart from a lower offset lowers it. */
    int confirmedOffset;

    int processedByNonOwner;
    int processedOutOfOrder;
    boolean hasCommittedBackwards;
    boolean mayHaveCommittedBackwards;

    /** The entries that an accepted commit has passed. */
    private final Set<LogEntry> committedEntries = new HashSet<>();

    /** The entries that a commit in the ledger has passed. */
    private final Set<LogEntry> confirmedEntries = new HashSet<>();

    /** The end offset of each finished leader epoch, after truncation. Its size is the current epoch. */
    private final List<Integer> epochEndOffsets = new ArrayList<>();

    private final Map<Integer, Member> members = new HashMap<>();
    private Member owner;
    private int generation;
    private String ownerInLedger;
    private int lastStartOffset;
    private int startedMembers;
    private int lastEntryId;
    private int now;

    /** @param initialOffset the offset that the group had committed before its ledger starts */
    SimulatedGroup(ProcessingMode mode, int initialOffset) {
        this.mode = mode;
        append(INITIAL_RECORDS);
        lowestOffset = initialOffset;
        committed = new Position(initialOffset, 0);
        writeHeader();
    }

    void run(Step step) {
        now++;
        switch (step.action) {
            case APPEND -> append(step.choice % 5);
            case TRUNCATE -> truncate(step.choice % 5);
            case ASSIGN -> assign(members.computeIfAbsent(step.member, number -> new Member()));
            case KILL -> Optional.ofNullable(members.remove(step.member)).ifPresent(member -> member.kill(step.choice));
            case RESTART -> restart(step.choice);
            default ->
                Optional.ofNullable(members.get(step.member)).ifPresent(member -> member.run(step.action, step.choice));
        }
    }

    /**
     * Returns the offset at which a client resumes from a position. A client that detects truncation resumes at the
     * truncation point, and a client that is beyond the end of the log resets to the beginning.
     */
    int resumeOffset(Position position) {
        int offset = position.offset;
        for (int epoch = position.epoch; epoch < currentEpoch(); epoch++) {
            offset = Math.min(offset, epochEndOffsets.get(epoch));
        }
        return offset > log.size() ? 0 : offset;
    }

    private int currentEpoch() {
        return epochEndOffsets.size();
    }

    /** Appends the given number of records, or a transaction marker if that number is 0. */
    private void append(int count) {
        if (count == 0) {
            lastEntryId++;
            log.add(new LogEntry(-lastEntryId, log.size(), currentEpoch()));
        }
        for (int i = 0; i < count; i++) {
            lastEntryId++;
            log.add(new LogEntry(lastEntryId, log.size(), currentEpoch()));
        }
    }

    private void truncate(int count) {
        if (committed.epoch == Position.NO_EPOCH) {
            return;
        }

        List<LogEntry> tail = log.subList(Math.max(0, log.size() - count), log.size());
        truncated.addAll(tail);
        tail.clear();
        epochEndOffsets.add(log.size());
    }

    private void assign(Member member) {
        if (owner != member) {
            generation++;
        }
        owner = member;
    }

    private void restart(int choice) {
        members.clear();
        startedMembers = 0;

        boolean resetsOffset = choice % 3 == 0;
        if (resetsOffset) {
            committed = new Position(Math.min(choice / 3, log.size()), Position.NO_EPOCH);
        }
        writeHeader();
    }

    private void writeHeader() {
        lastStartOffset = committed.offset;
        lowestOffset = Math.min(lowestOffset, lastStartOffset);
        confirmedOffset = Math.min(confirmedOffset, lastStartOffset);
        writeToLedger("{'processing':1,'group':'g','topic':'t','mode':'" + mode + "','outputTopic':'out',"
                + "'isolation':'read_committed','startOffsets':[" + lastStartOffset + "]}\n");
    }

    private void writeToLedger(String singleQuotedJson) {
        ledger.append(singleQuotedJson.replace('\'', '"'));
    }

    private final class Member {
        private final String name = "m-" + ++startedMembers;

        /** The generation in which this member received the partition, or {@link #NOT_JOINED}. */
        private int joinedGeneration = NOT_JOINED;

        private Position position;
        private List<LogEntry> polled = List.of();
        private int pollStartOffset;
        private int batch;
        private final Deque<LogEntry> unprocessed = new ArrayDeque<>();
        private LogEntry lastProcessedInOrder;

        /** The position that the next commit will contain, or null if there is nothing to commit. */
        private Position positionToCommit;

        /** Whether the member must commit before it does anything else. */
        private boolean isCommitDue;

        private int commitSentAt;

        /** The outcome of the commit in flight, or null if no commit is in flight. */
        private String commitOutcome;

        private Runnable onCommitConfirmed;

        /** The ledger line of the last poll, until it is written ahead of {@link #bufferedRange}. */
        private String bufferedPollLine = "";

        /** The records that were processed but aren't in the ledger yet. */
        private final List<LogEntry> bufferedRange = new ArrayList<>();

        void run(Action action, int choice) {
            boolean isCommitInFlight = commitOutcome != null;
            boolean isIdle = !isCommitInFlight && !isCommitDue;
            boolean canCommit = !isCommitInFlight && positionToCommit != null;

            if (action == Action.RECEIVE_RESPONSE && isCommitInFlight) {
                receiveCommitResponse();
            }
            if (action == Action.POLL && isIdle && unprocessed.isEmpty()) {
                poll(1 + choice % 5);
            }
            if (action == Action.COMMIT && canCommit && (isCommitDue || unprocessed.isEmpty())) {
                commit(choice);
            }
            if (action == Action.COMMIT_LOWER_OFFSET && canCommit) {
                int lowerOffset = Math.max(0, positionToCommit.offset - choice % 5);
                positionToCommit = new Position(lowerOffset, positionToCommit.epoch);
                mayHaveCommittedBackwards = true;
            }
            if (isIdle && !unprocessed.isEmpty()) {
                handleNextRecord(action, choice);
            }
        }

        /** Dies without an end line. For an odd choice, it dies halfway through writing its buffered range. */
        void kill(int choice) {
            if (choice % 2 == 1 && !bufferedRange.isEmpty()) {
                writeToLedger(formatBufferedRange().substring(0, 1 + choice) + "\n");
            }
        }

        private void poll(int maxEntries) {
            if (joinedGeneration != NOT_JOINED && joinedGeneration != generation) {
                writeLine("'lost':[0]");
                positionToCommit = null;
                joinedGeneration = NOT_JOINED;
            }
            if (owner != this) {
                return;
            }
            if (joinedGeneration == NOT_JOINED) {
                join();
            }

            pollStartOffset = resumeOffset(position);
            List<LogEntry> entries = log.subList(pollStartOffset, Math.min(log.size(), pollStartOffset + maxEntries));
            if (entries.isEmpty()) {
                return;
            }

            position = new Position(pollStartOffset + entries.size(), entries.get(entries.size() - 1).epoch);
            positionToCommit = position;
            polled = entries.stream().filter(LogEntry::isRecord).toList();
            batch = now;
            unprocessed.addAll(polled);
            if (!unprocessed.isEmpty()) {
                bufferedPollLine = formatLine(
                        "'polled':0,'first':" + unprocessed.peek().offset + ",'last':" + unprocessed.peekLast().offset);
            }

            if (mode == ProcessingMode.COPY) {
                publishOutputs();
            }
            isCommitDue = mode == ProcessingMode.AT_MOST_ONCE || unprocessed.isEmpty();
        }

        private void join() {
            writeLine("'assigned':[0]");
            ownerInLedger = name;
            joinedGeneration = generation;
            lastProcessedInOrder = null;
            position = new Position(resumeOffset(committed), currentEpoch());
        }

        private void publishOutputs() {
            polled.forEach(input -> outputs.add(new Output(input, "g/" + batchId())));
        }

        private String batchId() {
            return name + ":" + batch;
        }

        private void handleNextRecord(Action action, int choice) {
            switch (action) {
                case PROCESS -> process(unprocessed.remove(), choice % 3 == 0);
                case SKIP_RECORD -> unprocessed.remove();
                case REPEAT_RECORD -> unprocessed.addFirst(unprocessed.peek());
                case REORDER_RECORD -> unprocessed.add(unprocessed.remove());
                case COMMIT_EARLY -> isCommitDue = mode != ProcessingMode.EXACTLY_ONCE;
                default -> {}
            }
            if (!unprocessed.isEmpty()) {
                return;
            }

            if (mode == ProcessingMode.AT_MOST_ONCE) {
                flushLedger();
            } else {
                isCommitDue = true;
            }
        }

        private void process(LogEntry record, boolean isFlushDue) {
            LogEntry previous = bufferedRange.isEmpty() ? record : bufferedRange.get(bufferedRange.size() - 1);
            if (previous.epoch != record.epoch || previous.offset + 1 != record.offset) {
                flushLedger();
            }

            bufferedRange.add(record);
            if (isFlushDue) {
                flushLedger();
            }
        }

        /** One commit in eight times out, and half of those never reach the coordinator. */
        private void commit(int choice) {
            flushLedger();
            commitSentAt = now;

            boolean isCurrentGeneration = joinedGeneration == generation;
            commitOutcome = isCurrentGeneration ? "committed" : "aborted";
            if (isCurrentGeneration && choice % 16 != 0) {
                applyCommit();
            }
            if (choice % 8 == 0) {
                commitOutcome = "unknown";
            }
        }

        /** Stores the offset at the coordinator. In exactly-once mode, this also makes the outputs visible. */
        private void applyCommit() {
            // The ledger gets its epochs from processed records, so without one the check can't detect truncation.
            boolean ledgerLacksEpoch = log.stream().noneMatch(processed::containsKey);
            int confirmedBeforeCommit = confirmedOffset;
            boolean isLower = positionToCommit.offset < confirmedBeforeCommit;
            mayHaveCommittedBackwards |=
                    positionToCommit.offset < resumeOffset(committed) || (isLower && ledgerLacksEpoch);

            committed = positionToCommit;
            int nextOffset = resumeOffset(committed);
            List<LogEntry> passed = log.stream()
                    .filter(entry -> entry.offset >= lowestOffset && entry.offset < nextOffset)
                    .toList();
            committedEntries.addAll(passed);

            onCommitConfirmed = () -> {
                passed.stream().filter(entry -> entry.offset >= lastStartOffset).forEach(confirmedEntries::add);
                // If a higher commit was confirmed in the meantime, the check compares this commit with that one. The
                // two overlap in time, so their order is unknown.
                hasCommittedBackwards |=
                        isLower && confirmedOffset == confirmedBeforeCommit && epochEndOffsets.isEmpty();
                confirmedOffset = Math.max(confirmedOffset, positionToCommit.offset);
            };

            if (mode == ProcessingMode.EXACTLY_ONCE) {
                publishOutputs();
            }
        }

        private void receiveCommitResponse() {
            boolean isExactlyOnce = mode == ProcessingMode.EXACTLY_ONCE;
            if (isExactlyOnce) {
                writeLine("'batch':" + batch + ",'outcome':'" + commitOutcome + "'");
            }
            if (isExactlyOnce && commitOutcome.equals("aborted")) {
                for (List<Processing> processings : processed.values()) {
                    processings.removeIf(processing -> processing.batch.equals(batchId()));
                }
            }

            boolean rewindsAfterFailure = isExactlyOnce || mode == ProcessingMode.AT_MOST_ONCE;
            if (commitOutcome.equals("committed")) {
                writeLine("'committed':{'0':" + positionToCommit.offset + "}");
                onCommitConfirmed.run();
            } else if (rewindsAfterFailure) {
                position = new Position(isExactlyOnce ? committed.offset : pollStartOffset, Position.NO_EPOCH);
                writeLine("'sought':{'0':" + position.offset + "}");
                lastProcessedInOrder = null;
                unprocessed.clear();
            }

            boolean willRetry = commitOutcome.equals("unknown") && !rewindsAfterFailure;
            if (!willRetry) {
                positionToCommit = null;
            }
            commitOutcome = null;
            isCommitDue = false;
        }

        private void writeLine(String fields) {
            flushLedger();
            writeToLedger(formatLine(fields));
        }

        private String formatLine(String fields) {
            return "{'by':'" + name + "'," + fields + ",'from':" + commitSentAt + ",'at':" + now + "}\n";
        }

        private String formatBufferedRange() {
            long hash = 0;
            for (LogEntry record : bufferedRange) {
                hash = MemberLedger.hash(hash, record.key(), record.offset);
            }

            LogEntry first = bufferedRange.get(0);
            int lastOffset = first.offset + bufferedRange.size() - 1;
            return formatLine("'processed':0,'first':" + first.offset + ",'last':" + lastOffset + ",'hash':" + hash
                    + ",'epoch':" + first.epoch + ",'batch':" + batch);
        }

        /** Writes the buffered lines. A record counts as processed only once it is in the ledger. */
        private void flushLedger() {
            writeToLedger(bufferedPollLine);
            bufferedPollLine = "";

            if (!bufferedRange.isEmpty()) {
                writeToLedger(formatBufferedRange());
            }
            bufferedRange.forEach(this::markProcessed);
            bufferedRange.clear();
        }

        private void markProcessed(LogEntry record) {
            lowestOffset = Math.min(lowestOffset, record.offset);
            var processing =
                    new Processing(batchId(), confirmedEntries.contains(record), committedEntries.contains(record));
            processed.computeIfAbsent(record, key -> new ArrayList<>()).add(processing);

            if (ownerInLedger != null && !ownerInLedger.equals(name)) {
                processedByNonOwner++;
            }

            boolean isInOrder = lastProcessedInOrder == null
                    || lastProcessedInOrder.offset <= record.offset
                    || lastProcessedInOrder.epoch < record.epoch;
            if (isInOrder) {
                lastProcessedInOrder = record;
            } else {
                processedOutOfOrder++;
            }
        }
    }
}
