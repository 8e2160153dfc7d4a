package scripts.crashtest.run;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import scripts.crashtest.app.RunState;
import scripts.crashtest.calls.Call;
import scripts.crashtest.calls.Treatment;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.run.Design.Bug;
import scripts.crashtest.run.Design.Shape;
import scripts.lib.faults.wire.WireRequest;

/**
 * The logic of a simulated application. It makes its calls through the real hooks, which may kill it at any of them.
 */
final class SimulatedService implements ServiceLogic {
    private static final int MAX_BATCH = 10;
    private static final int LARGE_BACKLOG = 100;
    private static final long IDLE_MS = 500;

    /** What the instances share. */
    record Surroundings(
            RunState state,
            SimulatedGroup group,
            SimulatedKafka kafka,
            SimulatedDatabase database,
            SimulatedOutput output,
            Consumer<Entry> history) {}

    private int joins;

    /** Is true once the records go through the retry topic. */
    private boolean isRetrying;

    private final int number;
    private final Design design;
    private final SimulatedGroup group;
    private final RunState state;
    private final SimulatedKafka kafka;
    private final SimulatedOutput output;
    private final SimulatedDatabase database;
    private final Consumer<Entry> history;
    private final BitSet marks;
    private final BitSet pausedPartitions = new BitSet();

    /** The calls that a concurrent application has left waiting. */
    private final List<CompletableFuture<Boolean>> waitingCalls = new ArrayList<>();

    /** An operation returns false to be repeated later. */
    private final Deque<BooleanSupplier> work = new ArrayDeque<>();

    private long[] positions = new long[SimulatedKafka.PARTITIONS];
    private long[] finished = positions.clone();
    private long[] startPositions = positions.clone();
    private int starts;
    private int generation;
    private OptionalInt failingInput = OptionalInt.empty();
    private boolean isBlocked;
    private boolean hasExited;
    private long committedAtMs;

    SimulatedService(int number, Design design, Surroundings surroundings) {
        this.number = number;
        this.design = design;
        state = surroundings.state;
        group = surroundings.group;
        kafka = surroundings.kafka;
        database = surroundings.database;
        output = surroundings.output;
        history = surroundings.history;
        marks = database.marks;
    }

    @Override
    public void start() {
        starts++;
        finished = design.commitIntervalMs < 0 ? finished : kafka.committed.clone();
        if (design.bug == Bug.RESTARTS_AT_END) {
            Arrays.setAll(finished, kafka::endOffset);
        }
        startPositions = finished.clone();
        positions = finished.clone();
        work.clear();
        waitingCalls.clear();
        failingInput = OptionalInt.empty();
        isBlocked = false;
        hasExited = false;
    }

    @Override
    public Optional<String> ending() {
        return Optional.of(Entry.Instance.EXITED).filter(state -> hasExited);
    }

    @Override
    public boolean hasStartedAfter(int partition, long offset) {
        return design.bug == Bug.RESTARTS_AT_END && startPositions[partition] > offset;
    }

    @Override
    public int joins() {
        return joins;
    }

    @Override
    public void onInjectedFault() {
        isRetrying = true;
    }

    @Override
    public void onSigterm() {
        if (design.bug == Bug.COMMITS_AT_STOP || (design.bug == Bug.COMMITS_LAST_OFFSET && work.isEmpty())) {
            recordCommit(positions);
            storeOffsets(positions);
        }
    }

    /** The unfinished records are fetched again, by whichever instance gets their partitions. */
    private void rejoin() {
        if (design.bug == Bug.STAYS_PAUSED) {
            failingInput.ifPresent(input -> pausedPartitions.set(kafka.partitionOf(input)));
        }
        boolean skips = design.bug == Bug.SKIPS_BACKLOG
                && failingInput.isPresent()
                && state.input.progress().backlog() > LARGE_BACKLOG;
        generation = group.generation();
        joins++;
        work.clear();
        failingInput = OptionalInt.empty();
        finished = skips ? positions.clone() : kafka.committed.clone();
        positions = finished.clone();
    }

    @Override
    public void tick(long nowMs, BooleanSupplier isAlive) {
        if (generation != group.generation() && !(design.retriesInHandler && failingInput.isPresent())) {
            rejoin();
        }
        waitingCalls.removeIf(CompletableFuture::isDone);

        boolean isWaiting = design.flushesOnlyWhenIdle && nowMs - kafka.fedAtMs < IDLE_MS;
        if (work.isEmpty()
                && !isWaiting
                && nowMs >= kafka.unavailableUntilMs
                && !(design.bug == Bug.STALLS_AFTER_RESTART && starts > 1)) {
            poll();
        }
        if (work.isEmpty() && design.commitIntervalMs > 0 && nowMs - committedAtMs >= design.commitIntervalMs) {
            committedAtMs = nowMs;
            work.add(() -> commit(finished));
        }
        while (!work.isEmpty()
                && isAlive.getAsBoolean()
                && !isBlocked
                && work.peek().getAsBoolean()) {
            work.remove();
        }
    }

    private void poll() {
        List<Integer> batch = new ArrayList<>();
        int firstPartition = design.bug == Bug.STALLS_IN_ONE_PARTITION && starts > 1 ? 1 : 0;
        for (int partition = firstPartition; partition < positions.length; partition++) {
            if (!group.isOwner(number, partition) || pausedPartitions.get(partition)) {
                continue;
            }
            long first = positions[partition];
            for (int taken = 0; taken < MAX_BATCH && positions[partition] < kafka.endOffset(partition); taken++) {
                if (design.bug != Bug.HOLDS_LAST_RECORD) {
                    batch.add(kafka.indexAt(partition, positions[partition]));
                } else if (positions[partition] > startPositions[partition]) {
                    batch.add(kafka.indexAt(partition, positions[partition] - 1));
                }
                kafka.deliveredInputs.set(kafka.indexAt(partition, positions[partition]++));
                kafka.deliveredRecords++;
            }
            if (positions[partition] > first) {
                history.accept(new Evidence.Delivery(
                        number, SimulatedKafka.INPUT, partition, first, positions[partition] - 1));
            }
        }
        if (batch.isEmpty()) {
            return;
        }

        if (design.bug == Bug.COMMITS_FIRST) {
            work.add(() -> commit(positions));
        }
        batch.stream()
                .sorted()
                .takeWhile(index -> design.bug != Bug.DROPS_BATCH || !isBad(index))
                .forEach(this::plan);
        work.add(() -> {
            finished = positions.clone();
            return design.commitIntervalMs != 0 || commit(finished);
        });
    }

    private boolean isBad(int index) {
        return state.plan.records().get(index).value() == null
                || (design.bug == Bug.STOPS_AT_BAD_RECORD
                        && state.plan.records().isAltered(index));
    }

    private void plan(int index) {
        if (isBad(index)) {
            work.add(() -> {
                hasExited = design.bug == Bug.STOPS_AT_BAD_RECORD;
                return !hasExited && design.bug != Bug.BLOCKS_AT_BAD_RECORD;
            });
            return;
        }
        if (design.bug == Bug.MARKS_FIRST && marks.get(index)) {
            return;
        }

        boolean[] isSkipped = {false};
        if (design.hasDatabase) {
            work.add(retrying(index, () -> insert(index), () -> isSkipped[0] = true));
        }
        if (design.storesInDatabase) {
            return;
        }
        if (design.shape == Shape.RETRIES && isRetrying) {
            work.add(() -> {
                store("later", index);
                return true;
            });
        }
        BooleanSupplier write = retrying(index, () -> write(design.rejectsAll ? "in.DLT" : "out", index), () -> {});
        work.add(() -> isSkipped[0] || write.getAsBoolean());
        if (design.shape == Shape.ALERTS && index % 3 == 0) {
            work.add(retrying(index, () -> write("alerts", index), () -> {}));
        }
    }

    /** Returns an operation that makes a call, waits for its result, and repeats it after an error. */
    private BooleanSupplier retrying(int index, Supplier<CompletableFuture<Boolean>> call, Runnable onGivingUp) {
        Deque<CompletableFuture<Boolean>> current = new ArrayDeque<>();
        long[] resumesAtMs = {0};
        return () -> {
            if (state.clock.now().toEpochMilli() < resumesAtMs[0]) {
                return false;
            }
            if (current.isEmpty()) {
                CompletableFuture<Boolean> result = call.get();
                design.callTimeout.ifPresent(timeout -> state.clock.schedule(timeout, () -> result.complete(false)));
                current.add(result);
            }
            if (!current.peek().isDone()) {
                return design.isConcurrent && waitingCalls.add(current.peek());
            }

            boolean isDone = current.remove().join();
            if (!isDone && design.bug == Bug.IGNORES_ERRORS) {
                onGivingUp.run();
                return true;
            }
            if (!isDone && design.deadLettersAfterErrors) {
                onGivingUp.run();
                store("in.DLT", index);
                return true;
            }
            resumesAtMs[0] = state.clock.now().toEpochMilli() + design.backoffMs;
            hasExited |= !isDone && design.exitsAfterErrors;
            failingInput = isDone ? OptionalInt.empty() : OptionalInt.of(index);
            return isDone;
        };
    }

    private CompletableFuture<Boolean> insert(int index) {
        boolean wasKnown = marks.get(index);
        int newestBefore = marks.length();
        return database.call(number, "INSERT", state.plan.records().id(index), () -> {
            boolean isNew = switch (design.bug) {
                case REPEATS_BLINDLY -> true;
                case CHECKS_BEFORE_CALL -> !wasKnown;
                case SKIPS_OVERTAKEN -> !marks.get(index) && marks.length() == newestBefore;
                default -> !marks.get(index);
            };
            marks.set(index);
            if (design.storesInDatabase && isNew) {
                CompletableFuture.allOf(waitingCalls.stream()
                                .filter(call -> design.publishesInOrder)
                                .toArray(CompletableFuture[]::new))
                        .thenRun(() -> store("out", index));
            }
        });
    }

    private CompletableFuture<Boolean> write(String topic, int index) {
        if (design.isSink) {
            store(topic, index);
            return CompletableFuture.completedFuture(true);
        }

        kafka.writtenTopics.add(topic);
        kafka.writtenAtNanos = state.clock.nanoTime();
        Treatment treatment = state.calls.treat(
                Call.kafkaWrite(number, List.of(topic), List.of(new TopicPartition(topic, 0)), List.of(index)));
        if (treatment == Treatment.Plain.DISCARD) {
            recordWrite(topic, index, Entry.WriteState.UNACKNOWLEDGED);
            isBlocked = design.bug != Bug.DOES_NOT_WAIT;
            return CompletableFuture.completedFuture(true);
        }
        if (treatment instanceof Treatment.Fail || isHit(ApiKeys.PRODUCE, topic)) {
            recordWrite(topic, index, Entry.WriteState.REJECTED);
            return CompletableFuture.completedFuture(false);
        }

        return SimulatedDatabase.releaseOf(treatment).thenApply(released -> {
            store(topic, index);
            if (SimulatedDatabase.losesResponse(treatment)) {
                // The producer repeats the write by itself, and isn't idempotent.
                store(topic, index);
            }
            return true;
        });
    }

    private void store(String topic, int index) {
        if (!design.isSink) {
            kafka.writtenTopics.add(topic);
        }
        recordWrite(topic, index, Entry.WriteState.ACKNOWLEDGED);
        for (int copy = 0; copy < design.outputsPerRecord; copy++) {
            state.clock.schedule(Duration.ofMillis(design.outputDelayMs), () -> output.store(topic, index));
        }
    }

    private void recordWrite(String topic, int index, Entry.WriteState result) {
        if (!design.isSink) {
            history.accept(new Entry.Write(number, topic, 0, -1, result, List.of(index)));
        }
    }

    /** A lost response doesn't keep the commit from taking effect. */
    private boolean commit(long[] nextOffsets) {
        long[] offsets = nextOffsets.clone();
        if (design.bug == Bug.COMMITS_LAST_OFFSET || design.bug == Bug.HOLDS_LAST_RECORD) {
            ownPartitions().forEach(own -> offsets[own] = Math.max(kafka.committed[own], nextOffsets[own] - 1));
        }

        if ((design.bug == Bug.STOPS_COMMITTING_AT_GAP && kafka.hasGaps)
                || (design.bug == Bug.COMMITS_ONLY_ONCE && kafka.commitsOffsets())) {
            return true;
        }
        if (!waitingCalls.isEmpty() || ownPartitions().allMatch(own -> offsets[own] == kafka.committed[own])) {
            return true;
        }

        recordCommit(offsets);
        Treatment treatment = state.calls.treat(Call.kafkaCommit(number));
        isBlocked = treatment == Treatment.Plain.DISCARD;
        if (treatment instanceof Treatment.Hold hold) {
            // The group rejects this commit, because it has gone on without the instance.
            isBlocked = true;
            hold.release().thenRun(() -> isBlocked = false);
        } else if (!isBlocked && !(treatment instanceof Treatment.Fail)) {
            SimulatedDatabase.losesResponse(treatment);
            isHit(ApiKeys.OFFSET_COMMIT, SimulatedKafka.INPUT);
            storeOffsets(offsets);
        }
        return true;
    }

    private void recordCommit(long[] offsets) {
        Map<String, Long> named = ownPartitions()
                .boxed()
                .collect(Collectors.toMap(own -> SimulatedKafka.INPUT + "-" + own, own -> offsets[own]));
        history.accept(new Entry.Commit(number, "group", named, state.clock.now()));
    }

    private IntStream ownPartitions() {
        return IntStream.range(0, SimulatedKafka.PARTITIONS).filter(partition -> group.isOwner(number, partition));
    }

    private void storeOffsets(long[] offsets) {
        ownPartitions().forEach(partition -> kafka.committed[partition] = offsets[partition]);
        kafka.lastCommitMs = state.clock.now().toEpochMilli();
        kafka.firstCommitMs = kafka.firstCommitMs < 0 ? kafka.lastCommitMs : kafka.firstCommitMs;
    }

    private boolean isHit(ApiKeys api, String topic) {
        return state.calls
                .wireFaults
                .tryHit(new WireRequest(api, "app", "broker:1", true, error -> true, topic::equals))
                .isPresent();
    }
}
