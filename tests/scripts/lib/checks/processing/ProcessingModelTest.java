package scripts.lib.checks.processing;

import static org.junit.jupiter.api.Assertions.fail;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.checks.processing.SimulatedGroup.Action;
import scripts.lib.checks.processing.SimulatedGroup.LogEntry;
import scripts.lib.checks.processing.SimulatedGroup.Position;
import scripts.lib.checks.processing.SimulatedGroup.Processing;
import scripts.lib.checks.processing.SimulatedGroup.Step;
import scripts.lib.clients.group.ProcessingMode;
import support.Shrinking;

/**
 * Runs the processing check on randomly generated group histories, and compares each verdict with the simulation's
 * ground truth. KRAFT_LAB_TRIALS sets the number of seeds. On a mismatch, the test prints a minimal failing run.
 */
class ProcessingModelTest {
    private static final String TRIALS = System.getenv().getOrDefault("KRAFT_LAB_TRIALS", "700");

    private static final List<Action> NORMAL_ROUND = List.of(
            Action.ASSIGN,
            Action.RECEIVE_RESPONSE,
            Action.PROCESS,
            Action.PROCESS,
            Action.COMMIT,
            Action.RECEIVE_RESPONSE,
            Action.POLL,
            Action.PROCESS,
            Action.PROCESS);
    private static final List<Action> CATCH_UP_ROUND = List.of(
            Action.RECEIVE_RESPONSE,
            Action.PROCESS,
            Action.PROCESS,
            Action.PROCESS,
            Action.PROCESS,
            Action.COMMIT,
            Action.RECEIVE_RESPONSE,
            Action.POLL);
    private static final int CATCH_UP_ROUNDS = 8;

    /** With this choice, a poll returns up to five entries and a commit succeeds. */
    private static final int CATCH_UP_CHOICE = 4;

    /** The upper bound for an anomaly whose exact count the simulation can't predict. */
    private static final int MANY = 1000;

    @TempDir
    Path directory;

    /** The input of one simulation. */
    record Run(ProcessingMode mode, int initialOffset, List<Step> steps) {
        static Run generate(long seed) {
            // Consecutive seeds give similar first values, so spread them out.
            Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            List<Action> disruptions = chooseDisruptions(random);
            List<Step> steps = generateRounds(random, disruptions);

            boolean catchesUp = random.nextInt(4) > 0;
            if (catchesUp) {
                steps.add(new Step(Action.ASSIGN, 0, 0));
                for (int i = 0; i < CATCH_UP_ROUNDS; i++) {
                    CATCH_UP_ROUND.forEach(action -> steps.add(new Step(action, 0, CATCH_UP_CHOICE)));
                }
            }

            // Auto-commit gives no guarantees that could be checked.
            List<ProcessingMode> modes = new ArrayList<>(List.of(ProcessingMode.values()));
            modes.remove(ProcessingMode.AUTO_COMMIT);
            ProcessingMode mode = modes.get(random.nextInt(4));
            int initialOffset = random.nextInt(2) * random.nextInt(4);
            return new Run(mode, initialOffset, steps);
        }

        /** Chooses the actions that this run inserts into its normal rounds. */
        private static List<Action> chooseDisruptions(Random random) {
            List<Action> disruptions = new ArrayList<>(List.of(Action.TRUNCATE, Action.KILL, Action.RESTART));
            boolean includesBugs = random.nextBoolean();
            if (includesBugs) {
                disruptions.addAll(EnumSet.range(Action.SKIP_RECORD, Action.COMMIT_LOWER_OFFSET));
            }

            disruptions.removeIf(action -> random.nextBoolean());
            disruptions.add(Action.APPEND);
            return disruptions;
        }

        /** Generates normal rounds, in which it inserts disruptions, drops actions and switches members at random. */
        private static List<Step> generateRounds(Random random, List<Action> disruptions) {
            List<Step> steps = new ArrayList<>();
            int member = 0;
            for (int roundsLeft = random.nextInt(16); roundsLeft > 0; roundsLeft--) {
                if (random.nextInt(4) == 0) {
                    member = random.nextInt(3);
                }

                List<Action> round = new ArrayList<>(NORMAL_ROUND);
                for (int insertionsLeft = random.nextInt(3); insertionsLeft > 0; insertionsLeft--) {
                    round.add(random.nextInt(round.size()), disruptions.get(random.nextInt(disruptions.size())));
                }

                for (Action action : round) {
                    if (random.nextInt(12) > 0) {
                        steps.add(new Step(action, member, random.nextInt(48)));
                    }
                }
            }
            return steps;
        }

        Run withSteps(List<Step> otherSteps) {
            return new Run(mode, initialOffset, otherSteps);
        }

        SimulatedGroup newGroup() {
            return new SimulatedGroup(mode, initialOffset);
        }
    }

    @Test
    void verdictMatchesSimulation() throws Exception {
        for (long seed = 0; seed < Long.parseLong(TRIALS); seed++) {
            Run run = Run.generate(seed);
            String mismatch = findMismatch(run);
            if (mismatch.isEmpty()) {
                continue;
            }

            List<Step> minimalSteps = Shrinking.shrink(
                    run.steps, steps -> findMismatch(run.withSteps(steps)).equals(mismatch));
            fail("seed " + seed + ": " + mismatch + "\n" + describe(run.withSteps(minimalSteps)));
        }
    }

    /** Returns the first difference between the verdict and the ground truth, or an empty string if there is none. */
    String findMismatch(Run run) throws Exception {
        SimulatedGroup group = run.newGroup();
        run.steps.forEach(group::run);
        return new GroundTruth(group).findMismatch(check(group));
    }

    /** Lists each step with the ledger lines that it wrote, followed by the verdict. */
    String describe(Run run) throws Exception {
        SimulatedGroup group = run.newGroup();
        StringBuilder text = new StringBuilder(group.ledger);
        for (Step step : run.steps) {
            int lengthBefore = group.ledger.length();
            group.run(step);
            text.append(step)
                    .append('\n')
                    .append(group.ledger.substring(lengthBefore).indent(4));
        }
        return text + check(group).sentence();
    }

    /** Passes the simulated ledger and log to the real checker, using the same callbacks as TopicReader. */
    ProcessingVerdict check(SimulatedGroup group) throws Exception {
        Path file = Files.writeString(directory.resolve("ledger.jsonl"), group.ledger);
        GroupLedger ledger = GroupLedger.read(List.of(file.toFile()), "");
        OutputLog outputLog = group.mode.hasOutput() ? new OutputLog(ledger) : null;
        group.outputs.forEach(output -> outputLog.record("0:" + output.input().offset(), output.by()));

        TopicPartition partition = new TopicPartition("t", 0);
        var checker = new ProcessingChecker(ledger, Map.of(partition, (long) group.committed.offset()), outputLog);
        if (group.committed.epoch() != Position.NO_EPOCH) {
            checker.committedIn(Map.of(partition, group.committed.epoch()));
        }

        checker.begins(null, Map.of(partition, 0L), Map.of());
        group.log.stream()
                .filter(entry -> entry.isRecord() && entry.offset() >= checker.startOf(0))
                .forEach(record -> checker.record(0, record.offset(), record.epoch(), record.key(), record.offset()));

        int endOffset = group.log.size();
        checker.reached(0, endOffset);
        if (checker.highestOf(0) >= endOffset) {
            checker.endsAt(0, endOffset);
        }
        return checker.verdict();
    }

    /** The range of counts that a correct check may report for one anomaly. */
    private record Bounds(int min, int max) {
        static final Bounds ZERO = new Bounds(0, 0);

        Bounds plus(Bounds other) {
            return new Bounds(min + other.min, max + other.max);
        }
    }

    /** Derives the acceptable verdicts from the final state of a simulation. */
    private static final class GroundTruth {
        private final Map<ProcessingAnomaly, Bounds> boundsByAnomaly = new EnumMap<>(ProcessingAnomaly.class);
        private final SimulatedGroup group;
        private int committedRecords;
        private int processedRecords;
        private int uncommittedRecords;

        /** Whether both a complete and an incomplete verdict are acceptable. */
        private boolean isCompletenessAmbiguous;

        GroundTruth(SimulatedGroup group) {
            this.group = group;
            group.log.stream()
                    .filter(entry -> entry.isRecord() && entry.offset() >= group.lowestOffset)
                    .forEach(this::addRecord);
            group.truncated.forEach(this::addTruncatedEntry);

            expect(ProcessingAnomaly.TWO_OWNERS, group.processedByNonOwner, group.processedByNonOwner);
            int outOfOrder = group.processedOutOfOrder;
            expect(ProcessingAnomaly.OUT_OF_ORDER, Math.min(1, outOfOrder), MANY * outOfOrder);
            boolean isBackwards = group.hasCommittedBackwards && group.truncated.isEmpty();
            expect(ProcessingAnomaly.BACKWARDS, isBackwards ? 1 : 0, group.mayHaveCommittedBackwards ? MANY : 0);

            isCompletenessAmbiguous |= group.committed.offset() < group.confirmedOffset;
        }

        private void expect(ProcessingAnomaly anomaly, int min, int max) {
            boundsByAnomaly.merge(anomaly, new Bounds(min, max), Bounds::plus);
        }

        private void expectOne(ProcessingAnomaly anomaly, boolean isCertain, boolean isPossible) {
            expect(anomaly, isCertain ? 1 : 0, isPossible ? 1 : 0);
        }

        private void addRecord(LogEntry record) {
            List<Processing> processings = group.processed.getOrDefault(record, List.of());
            if (!processings.isEmpty()) {
                processedRecords++;
            }
            if (record.offset() >= group.resumeOffset(group.committed)) {
                uncommittedRecords++;
                return;
            }

            committedRecords++;
            expectOne(ProcessingAnomaly.SKIPPED, processings.isEmpty(), processings.isEmpty());
            expectOne(ProcessingAnomaly.TWICE, processings.size() > 1, processings.size() > 1);

            // Commits and outputs identify a record only by its offset, so the check may confuse this record with a
            // truncated record at the same offset.
            boolean isFirstAtOffset = group.truncated.stream().noneMatch(entry -> entry.offset() == record.offset());
            boolean replacesRecord =
                    group.truncated.stream().anyMatch(entry -> entry.offset() == record.offset() && entry.isRecord());

            if (group.mode != ProcessingMode.AT_MOST_ONCE && !processings.isEmpty()) {
                Processing first = processings.get(0);
                boolean mayBeEarly = first.mayBeEarly() || replacesRecord;
                expectOne(ProcessingAnomaly.COMMITTED_EARLY, first.isEarly() && isFirstAtOffset, mayBeEarly);
            }

            if (group.mode.hasOutput()) {
                long outputs = group.outputs.stream()
                        .filter(output -> output.input().equals(record))
                        .count();
                expectOne(ProcessingAnomaly.WITHOUT_OUTPUT, outputs == 0 && isFirstAtOffset, outputs == 0);
                expectOne(
                        ProcessingAnomaly.OUTPUT_TWICE, outputs > 1 && isFirstAtOffset, outputs > 1 || replacesRecord);
            }
        }

        /** If the log has only markers from the entry's offset onward, no record's epoch reveals the truncation. */
        private void addTruncatedEntry(LogEntry truncated) {
            int timesProcessed =
                    group.processed.getOrDefault(truncated, List.of()).size();
            boolean isHiddenByMarkers = truncated.offset() < group.log.size()
                    && group.log.stream().noneMatch(entry -> entry.offset() >= truncated.offset() && entry.isRecord());

            expect(ProcessingAnomaly.LOST_SINCE, isHiddenByMarkers ? 0 : timesProcessed, timesProcessed);
            isCompletenessAmbiguous |= isHiddenByMarkers;
        }

        String findMismatch(ProcessingVerdict verdict) {
            for (ProcessingAnomaly anomaly : ProcessingAnomaly.values()) {
                Bounds bounds = boundsByAnomaly.getOrDefault(anomaly, Bounds.ZERO);
                if (verdict.count(anomaly) < bounds.min()) {
                    return "too few " + anomaly.words();
                }
                if (verdict.count(anomaly) > bounds.max()) {
                    return "too many " + anomaly.words();
                }
            }

            var expectedCounts = new ProcessingVerdict.Counts(committedRecords, processedRecords, uncommittedRecords);
            if (!verdict.counts().equals(expectedCounts)) {
                return "wrong counts";
            }

            boolean shouldBeComplete = uncommittedRecords == 0 && processedRecords > 0;
            if (!isCompletenessAmbiguous && verdict.incomplete().isEmpty() != shouldBeComplete) {
                return "the verdict's completeness is wrong";
            }
            return "";
        }
    }
}
