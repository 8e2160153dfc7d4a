package scripts.lib.checks.processing;

import static org.junit.jupiter.api.Assertions.fail;

import java.nio.file.*;
import java.util.*;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.checks.processing.ModelledGroup.*;
import scripts.lib.clients.group.ProcessingMode;
import support.Shrinking;

/**
 * Compares what the check says with what a model knows, for as many seeds as KRAFT_LAB_TRIALS says. Where they
 * disagree, it prints the smallest run that shows it.
 */
class ProcessingOnTrialTest {
    private static final String TRIALS = System.getenv().getOrDefault("KRAFT_LAB_TRIALS", "700");
    private static final List<Act> ROUND = List.of(
            Act.ASSIGN, Act.HEAR, Act.PROCESS, Act.PROCESS, Act.COMMIT, Act.HEAR, Act.POLL, Act.PROCESS, Act.PROCESS);
    private static final List<Act> LAST_ROUND =
            List.of(Act.HEAR, Act.PROCESS, Act.PROCESS, Act.PROCESS, Act.PROCESS, Act.COMMIT, Act.HEAR, Act.POLL);
    private static final int MANY = 1000;

    @TempDir
    Path folder;

    /** What a seed decides. */
    record Run(ProcessingMode mode, int begin, List<Step> steps) {
        static Run of(long seed) {
            Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            List<Act> acts = new ArrayList<>(List.of(Act.LOSE, Act.DIE, Act.RESTART));
            if (random.nextBoolean()) {
                acts.addAll(EnumSet.range(Act.LEAVE_OUT, Act.GO_BACK));
            }
            acts.removeIf(act -> random.nextBoolean());
            acts.add(Act.WRITE);
            List<Step> steps = new ArrayList<>();
            int member = 0;
            for (int i = random.nextInt(16); i > 0; i--) {
                if (random.nextInt(4) == 0) {
                    member = random.nextInt(3);
                }
                List<Act> round = new ArrayList<>(ROUND);
                for (int j = random.nextInt(3); j > 0; j--) {
                    round.add(random.nextInt(round.size()), acts.get(random.nextInt(acts.size())));
                }
                for (Act act : round) {
                    if (random.nextInt(12) > 0) {
                        steps.add(new Step(act, member, random.nextInt(48)));
                    }
                }
            }
            if (random.nextInt(4) > 0) { // the group catches up
                steps.add(new Step(Act.ASSIGN, 0, 0));
                for (int i = 0; i < 8; i++) {
                    LAST_ROUND.forEach(act -> steps.add(new Step(act, 0, 4)));
                }
            }
            List<ProcessingMode> modes = new ArrayList<>(List.of(ProcessingMode.values()));
            modes.remove(ProcessingMode.AUTO_COMMIT); // it promises nothing
            return new Run(modes.get(random.nextInt(4)), random.nextInt(2) * random.nextInt(4), steps);
        }

        Run with(List<Step> others) {
            return new Run(mode, begin, others);
        }

        ModelledGroup group() {
            return new ModelledGroup(mode, begin);
        }
    }

    @Test
    void whatTheCheckSaysIsTrue() throws Exception {
        for (long seed = 0; seed < Long.parseLong(TRIALS); seed++) {
            Run run = Run.of(seed);
            String fault = fault(run);
            if (fault.isEmpty()) {
                continue;
            }
            List<Step> least =
                    Shrinking.shrink(run.steps, steps -> fault(run.with(steps)).equals(fault));
            fail("seed " + seed + ": " + fault + "\n" + describe(run.with(least)));
        }
    }

    String fault(Run run) throws Exception {
        ModelledGroup group = run.group();
        run.steps.forEach(group::run);
        return new Truth(group).faultOf(judge(group));
    }

    /** Returns each step, with the lines that the ledger got by it, and the verdict. */
    String describe(Run run) throws Exception {
        ModelledGroup group = run.group();
        StringBuilder text = new StringBuilder(group.file);
        for (Step step : run.steps) {
            int length = group.file.length();
            group.run(step);
            text.append(step).append('\n').append(group.file.substring(length).indent(4));
        }
        return text + judge(group).sentence();
    }

    /** Has the product's classes read the ledger and the topic, as TopicReader does. */
    ProcessingVerdict judge(ModelledGroup group) throws Exception {
        Path file = Files.writeString(folder.resolve("ledger.jsonl"), group.file);
        GroupLedger ledger = GroupLedger.read(List.of(file.toFile()), "");
        OutputLog output = group.mode.hasOutput() ? new OutputLog(ledger) : null;
        group.outputs.forEach(one -> output.record("0:" + one.input().offset(), one.by()));
        TopicPartition partition = new TopicPartition("t", 0);
        var checker = new ProcessingChecker(ledger, Map.of(partition, (long) group.committed.offset()), output);
        if (group.committed.epoch() != Place.NONE) {
            checker.committedIn(Map.of(partition, group.committed.epoch()));
        }
        checker.begins(null, Map.of(partition, 0L), Map.of());
        group.log.stream()
                .filter(r -> r.id() > 0 && r.offset() >= checker.startOf(0))
                .forEach(r -> checker.record(0, r.offset(), r.epoch(), r.key(), r.offset()));
        int end = group.log.size();
        checker.reached(0, end);
        if (checker.highestOf(0) >= end) {
            checker.endsAt(0, end);
        }
        return checker.verdict();
    }

    /** What is true of a group: how often an anomaly is there at least, and at most. */
    private static final class Truth {
        private final Map<ProcessingAnomaly, int[]> counts = new EnumMap<>(ProcessingAnomaly.class);
        private final ModelledGroup group;
        private int committed;
        private int processed;
        private int behind;
        /** Whether the check may say that not everything is known. */
        private boolean isUnclear;

        Truth(ModelledGroup group) {
            this.group = group;
            group.log.stream()
                    .filter(r -> r.id() > 0 && r.offset() >= group.start)
                    .forEach(this::add);
            group.lost.forEach(this::addLost);
            add(ProcessingAnomaly.TWO_OWNERS, group.twoOwners, group.twoOwners);
            add(ProcessingAnomaly.OUT_OF_ORDER, Math.min(1, group.outOfOrder), MANY * group.outOfOrder);
            boolean isBackwards = group.isBackwards && group.lost.isEmpty();
            add(ProcessingAnomaly.BACKWARDS, isBackwards ? 1 : 0, group.mayBeBackwards ? MANY : 0);
            isUnclear |= group.committed.offset() < group.confirmed;
        }

        private void add(ProcessingAnomaly anomaly, int least, int most) {
            counts.merge(anomaly, new int[] {least, most}, (a, b) -> new int[] {a[0] + b[0], a[1] + b[1]});
        }

        private void add(ProcessingAnomaly anomaly, boolean isCertain, boolean isPossible) {
            add(anomaly, isCertain ? 1 : 0, isPossible ? 1 : 0);
        }

        private void add(Rec r) {
            List<Processing> by = group.processed.getOrDefault(r, List.of());
            if (!by.isEmpty()) {
                processed++;
            }
            if (r.offset() >= group.resume(group.committed)) {
                behind++;
                return;
            }
            committed++;
            add(ProcessingAnomaly.SKIPPED, by.isEmpty(), by.isEmpty());
            add(ProcessingAnomaly.TWICE, by.size() > 1, by.size() > 1);
            // Commits and outputs name an offset: what they say of a lost record may be taken for this one.
            boolean isFirst = group.lost.stream().noneMatch(o -> o.offset() == r.offset());
            boolean mayBeOther = group.lost.stream().anyMatch(o -> o.offset() == r.offset() && o.id() > 0);
            if (group.mode != ProcessingMode.AT_MOST_ONCE && !by.isEmpty()) {
                boolean mayBeEarly = by.get(0).mayBeEarly() || mayBeOther;
                add(ProcessingAnomaly.COMMITTED_EARLY, by.get(0).isEarly() && isFirst, mayBeEarly);
            }
            if (group.mode.hasOutput()) {
                long found =
                        group.outputs.stream().filter(o -> o.input().equals(r)).count();
                add(ProcessingAnomaly.WITHOUT_OUTPUT, found == 0 && isFirst, found == 0);
                add(ProcessingAnomaly.OUTPUT_TWICE, found > 1 && isFirst, found > 1 || mayBeOther);
            }
        }

        /** Only markers may be where it was and after it: then no epoch shows that it is lost. */
        private void addLost(Rec r) {
            int times = group.processed.getOrDefault(r, List.of()).size();
            boolean isAtEnd = r.offset() < group.log.size()
                    && group.log.stream().noneMatch(o -> o.offset() >= r.offset() && o.id() > 0);
            add(ProcessingAnomaly.LOST_SINCE, isAtEnd ? 0 : times, times);
            isUnclear |= isAtEnd;
        }

        /** Returns the first thing that is wrong with a verdict; empty: nothing. */
        String faultOf(ProcessingVerdict verdict) {
            for (ProcessingAnomaly anomaly : ProcessingAnomaly.values()) {
                int[] count = counts.getOrDefault(anomaly, new int[2]);
                if (verdict.count(anomaly) < count[0]) {
                    return "too few " + anomaly.words();
                }
                if (verdict.count(anomaly) > count[1]) {
                    return "too many " + anomaly.words();
                }
            }
            if (!verdict.counts().equals(new ProcessingVerdict.Counts(committed, processed, behind))) {
                return "wrong counts";
            }
            boolean isComplete = behind == 0 && processed > 0;
            return isUnclear || verdict.incomplete().isEmpty() == isComplete ? "" : "wrongly complete, or incomplete";
        }
    }
}
