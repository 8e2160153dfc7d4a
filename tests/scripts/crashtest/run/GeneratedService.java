package scripts.crashtest.run;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import scripts.crashtest.calls.Call;
import scripts.crashtest.calls.Calls;
import scripts.crashtest.calls.Treatment;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.run.Blueprint.OnError;
import scripts.crashtest.run.Blueprint.Operation;
import scripts.crashtest.run.Blueprint.Threads;
import scripts.lib.faults.wire.WireRequest;

/** Runs a blueprint through the real hooks, and notes what happens to each record. */
final class GeneratedService implements ServiceLogic {
    static final String BATCHED_STATEMENT = "INSERT INTO audit_lines ...";

    private static final int PARTITIONS = SimulatedKafka.PARTITIONS;
    private static final int BATCH_SIZE = 5;
    private static final int WORKERS = 4;
    private static final long BACKOFF_MS = 200;
    private static final long LIVENESS_PROBE_MS = 12_000;

    private final int instance;
    private final Blueprint blueprint;
    private final SimulatedService.Surroundings world;
    private final Calls proxy;
    private final Map<Integer, RecordFacts> facts;

    private final Deque<Integer> fetched = new ArrayDeque<>();
    private final List<Job> jobs = new ArrayList<>();
    private final BitSet committable = new BitSet();
    private final Set<Integer> fetchedPartitions = new HashSet<>();
    private long[] positions;
    private CompletableFuture<Void> lastCommit;
    private Optional<String> ending;
    private long endsAtMs;
    private long nextCommitMs;
    private long nowMs;
    private int generation;
    private int joins;
    private boolean isDamaged;
    private TableFlaw flaw = TableFlaw.NONE;
    private int starts;

    GeneratedService(
            int instance, Blueprint blueprint, SimulatedService.Surroundings world, Map<Integer, RecordFacts> facts) {
        this.instance = instance;
        this.blueprint = blueprint;
        this.world = world;
        this.facts = facts;
        proxy = world.state().calls;
    }

    GeneratedService with(TableFlaw tableFlaw) {
        flaw = tableFlaw;
        return this;
    }

    @Override
    public void start() {
        starts++;
        fetchedPartitions.clear();
        if (!jobs.isEmpty() && ending.isPresent() && nowMs < endsAtMs) {
            jobs.forEach(job -> job.note(record -> record.wasKilledAfterTimeout |= record.hasTimedOut));
        }
        ending = Optional.empty();
        isDamaged = false;
        lastCommit = CompletableFuture.completedFuture(null);
        resumeFromCommits();
    }

    private void resumeFromCommits() {
        jobs.forEach(job -> job.note(record -> record.isHeld = false));
        jobs.clear();
        fetched.clear();
        committable.clear();
        positions = world.kafka().committed.clone();
    }

    @Override
    public void onSigterm() {
        leavePartitions(blueprint.commitStyle().commitsAtStop(), record -> record.wasLeftAtStop = true);
        jobs.clear();
    }

    @Override
    public void onRevoke() {
        leavePartitions(blueprint.commitStyle().commitsAtRevoke(), record -> record.wasLeftAtRevoke = true);
    }

    /** Only a service that is at rest can commit without including an unfinished record. */
    private void leavePartitions(boolean commits, Consumer<RecordFacts> noteUncommitted) {
        if (!jobs.isEmpty() || !fetched.isEmpty() || ending.isPresent()) {
            return;
        }
        if (commits) {
            commit();
        }
        committable.stream().mapToObj(facts::get).forEach(noteUncommitted);
    }

    @Override
    public Optional<String> ending() {
        return ending.filter(state -> nowMs >= endsAtMs);
    }

    @Override
    public int joins() {
        return joins;
    }

    @Override
    public void tick(long timeMs, BooleanSupplier isAlive) {
        nowMs = timeMs;
        if (ending.isPresent()) {
            return;
        }
        if (generation != world.group().generation()) {
            generation = world.group().generation();
            joins++;
            resumeFromCommits();
        }

        fetch();
        while (!fetched.isEmpty() && jobs.size() < (blueprint.threads() == Threads.WORKERS ? WORKERS : 1)) {
            int size = Math.min(fetched.size(), blueprint.threads() == Threads.BATCHES ? BATCH_SIZE : 1);
            jobs.add(new Job(Stream.generate(fetched::remove).limit(size).toList()));
        }
        jobs.removeIf(Job::advance);

        if (ending.isEmpty() && nowMs >= nextCommitMs && (jobs.isEmpty() || !blueprint.hasOneThread())) {
            nextCommitMs = nowMs + blueprint.commitTimerMs();
            commit();
        }
    }

    private IntStream ownPartitions() {
        return IntStream.range(0, PARTITIONS).filter(partition -> world.group().isOwner(instance, partition));
    }

    private int indexAt(int partition, long offset) {
        return world.kafka().indexAt(partition, offset);
    }

    private void fetch() {
        for (int partition : ownPartitions().toArray()) {
            List<Integer> records = new ArrayList<>();
            while (positions[partition] < world.kafka().endOffset(partition)) {
                records.add(deliver(partition, positions[partition]++));
            }
            if (records.isEmpty()) {
                continue;
            }

            world.history()
                    .accept(new Evidence.Delivery(
                            instance,
                            SimulatedKafka.INPUT,
                            partition,
                            positions[partition] - records.size(),
                            positions[partition] - 1));
            boolean isFirstAfterRestart = starts > 1 && fetchedPartitions.add(partition);
            List<Integer> selected = flaw.select(records, world.state().plan.records()::isAltered, isFirstAfterRestart);
            fetched.addAll(selected);
            records.stream().filter(index -> !selected.contains(index)).forEach(committable::set);
        }
    }

    private int deliver(int partition, long offset) {
        int index = indexAt(partition, offset);
        RecordFacts record = facts.computeIfAbsent(index, unused -> new RecordFacts());
        record.isRevisited = IntStream.range(index + 1, world.kafka().inputs.count())
                .anyMatch(later -> facts.containsKey(later) && facts.get(later).disturbance != null);
        record.isFetchedAfterLaterFault = record.isRevisited || record.precedesDisturbedCommit;
        record.wasTakenOver |= record.isHeld;
        committable.set(index, blueprint.commitPosition() == 0 && !blueprint.hasOneThread());
        return index;
    }

    /** A failed commit is repeated at the next opportunity. The group rejects one that was held during a pause. */
    private void commit() {
        if (committable.isEmpty() || !lastCommit.isDone()) {
            return;
        }
        int[] advanced = ownPartitions()
                .filter(own -> offsetToCommit(own) > world.kafka().committed[own])
                .toArray();
        if (advanced.length == 0) {
            return;
        }

        Map<String, Long> offsets = new HashMap<>();
        IntStream.of(advanced).forEach(own -> offsets.put(SimulatedKafka.INPUT + "-" + own, offsetToCommit(own)));
        world.history()
                .accept(new Entry.Commit(
                        instance, "group", offsets, world.state().clock.now()));

        Treatment treatment = proxy.treat(Call.kafkaCommit(instance));
        lastCommit = deliveryOf(treatment);
        if (treatment != Treatment.Plain.FORWARD) {
            int newest = world.kafka().inputs.count() - 1;
            facts.forEach((index, record) -> record.precedesDisturbedCommit |= index < newest);
        }
        if (treatment == Treatment.Plain.FORWARD || SimulatedDatabase.losesResponse(treatment)) {
            // A lost response doesn't keep the commit from taking effect.
            proxy.wireFaults.tryHit(new WireRequest(
                    ApiKeys.OFFSET_COMMIT, "app", "broker:1", true, error -> true, SimulatedKafka.INPUT::equals));
            IntStream.of(advanced).forEach(this::storeOffset);
        }
    }

    private long offsetToCommit(int partition) {
        long end = world.kafka().committed[partition];
        for (long offset = end; offset < positions[partition]; offset++) {
            if (committable.get(indexAt(partition, offset)) && (offset == end || blueprint.commitsHighest())) {
                end = offset + 1;
            }
        }
        return blueprint.commitStyle().usesLastOffset() ? Math.max(world.kafka().committed[partition], end - 1) : end;
    }

    private void storeOffset(int partition) {
        SimulatedKafka kafka = world.kafka();
        for (long end = offsetToCommit(partition); kafka.committed[partition] < end; kafka.committed[partition]++) {
            int index = indexAt(partition, kafka.committed[partition]);
            committable.clear(index);
            facts.get(index).wasCommittedWhileFailing =
                    jobs.stream().anyMatch(job -> job.failedCall != null && job.inputs.contains(index));
            facts.get(index).wasCommittedEarly = facts.get(index).copies == 0 && !facts.get(index).wasIgnored;
        }
        kafka.lastCommitMs = nowMs;
        kafka.firstCommitMs = kafka.firstCommitMs < 0 ? nowMs : kafka.firstCommitMs;
    }

    private static CompletableFuture<Void> deliveryOf(Treatment treatment) {
        return treatment == Treatment.Plain.DISCARD
                ? new CompletableFuture<>()
                : SimulatedDatabase.releaseOf(treatment);
    }

    /** The work on one record or one batch. It has its own connection to the database. */
    private final class Job {
        private final List<Integer> inputs;
        private final List<Operation> transaction = new ArrayList<>();
        private CompletableFuture<Boolean> response;
        private final boolean storesTwice = isDamaged;
        private Object connection = new Object();
        private long sentAtMs;
        private Operation failedCall;
        private int position;
        private long resumesAtMs;
        private boolean isDeferred;

        Job(List<Integer> inputs) {
            this.inputs = inputs;
        }

        void note(Consumer<RecordFacts> change) {
            inputs.stream().map(facts::get).forEach(change);
        }

        /** Makes calls until one has to wait. Returns true once the job is over. */
        boolean advance() {
            while (ending.isEmpty() && nowMs >= resumesAtMs) {
                if (isDeferred) {
                    return true;
                }
                if (response == null) {
                    offerCommit();
                    if (blueprint.hasOneThread() && !lastCommit.isDone()) {
                        return false;
                    }
                    if (position == blueprint.calls().size()) {
                        return true;
                    }
                    response = call(blueprint.calls().get(position));
                }

                if (!response.isDone() && hasTimedOut()) {
                    giveUp();
                } else if (!response.isDone()) {
                    return false;
                } else if (response.join()) {
                    position++;
                } else {
                    handleError();
                }
                response = null;
            }
            return false;
        }

        private boolean hasTimedOut() {
            return blueprint.timeoutMs() > 0
                    && blueprint.calls().get(position) != Operation.PUBLISH
                    && nowMs - sentAtMs >= blueprint.timeoutMs();
        }

        /** Closing the connection discards the held call, and ends the transaction. */
        private void giveUp() {
            response.cancel(false);
            proxy.onAbandoned(connection);
            connection = new Object();
            transaction.clear();
            note(record -> record.isHeld = false);
            note(record -> record.hasTimedOut = true);
            handleError();
        }

        private void offerCommit() {
            if (position >= blueprint.commitPosition()) {
                inputs.stream()
                        .filter(index -> world.kafka().inputs.offset(index)
                                >= world.kafka().committed[world.kafka().partitionOf(index)])
                        .forEach(committable::set);
                if (blueprint.hasOneThread() && blueprint.commitTimerMs() == 0) {
                    commit();
                }
            }
        }

        private void handleError() {
            failedCall = blueprint.calls().get(position);
            isDamaged = blueprint.isDamagedByErrors();
            if (!transaction.isEmpty()) {
                transaction.clear();
                send("ROLLBACK", "");
            }

            if (flaw == TableFlaw.RETRIES_AFTER_BATCH) {
                fetched.addAll(inputs);
                isDeferred = true;
                resumesAtMs = nowMs + BACKOFF_MS;
                return;
            }

            switch (blueprint.onError()) {
                case IGNORE -> {
                    note(record -> record.wasIgnored = true);
                    position = blueprint.calls().size();
                }
                case DEAD_LETTER -> {
                    note(record -> record.deadLetters++);
                    proxy.treat(Call.kafkaWrite(instance, List.of("in.DLT"), List.of(), inputs));
                    recordWrite("in.DLT");
                    inputs.forEach(index -> world.output().store("in.DLT", index));
                    position = blueprint.calls().size();
                }
                case EXIT -> end(Entry.Instance.EXITED, 0);
                case STOP_WORKING -> end(Entry.Instance.UNRESPONSIVE, LIVENESS_PROBE_MS);
                default -> {
                    position = position <= blueprint.calls().indexOf(Operation.COMMIT) ? 0 : position;
                    resumesAtMs = nowMs + BACKOFF_MS;
                }
            }
        }

        /** A SIGTERM may still come before the supervisor notices anything. */
        private void end(String state, long delayMs) {
            ending = Optional.of(state);
            endsAtMs = nowMs + delayMs;
            if (delayMs == 0) {
                blameForRestart();
            } else {
                world.state().clock.schedule(Duration.ofMillis(delayMs), () -> {
                    if (jobs.contains(this)) {
                        blameForRestart();
                    }
                });
            }
        }

        /** An old record that is delivered again can run into the fault that was aimed at a newer one. */
        private void blameForRestart() {
            for (int index : inputs) {
                facts.get(index).causedRestart |= !facts.get(index).isRevisited && !facts.get(index).sharedLaterFault;
            }
        }

        private Treatment send(String label, String content) {
            boolean hasOtherHeaders = failedCall != null && blueprint.onError() == OnError.RETRY_WITH_OTHER_HEADERS;
            String detail = hasOtherHeaders ? "retry" : "";
            return world.database()
                    .treat(new Call(
                            instance, "db", Optional.of(label), detail, connection, content, List.of(), List.of()));
        }

        private Treatment send(Operation operation) {
            if (operation == Operation.PUBLISH) {
                return proxy.treat(Call.kafkaWrite(instance, List.of("out"), List.of(), inputs));
            }

            boolean isChanged = operation == failedCall
                    && operation.writesToDatabase()
                    && blueprint.onError() == OnError.RETRY_WITH_OTHER_STATEMENT;
            String ids = inputs.stream().map(world.state().plan.records()::id).collect(Collectors.joining(" "));
            Treatment treatment =
                    send(isChanged ? "CALL retry ..." : operation.label, operation == Operation.COMMIT ? "" : ids);
            note(record ->
                    record.evadedFault |= isChanged && !record.isRevisited && treatment == Treatment.Plain.FORWARD);
            if (operation == Operation.AUDIT) {
                proxy.onJoined(connection, BATCHED_STATEMENT);
            }
            return treatment;
        }

        private CompletableFuture<Boolean> call(Operation operation) {
            Treatment treatment = send(operation);
            sentAtMs = nowMs;
            if (treatment != Treatment.Plain.FORWARD) {
                noteSharedFault();
            }
            note(record -> {
                record.hasRetriedDisturbedCall |= record.disturbedCall == operation;
                record.isHeld |= treatment instanceof Treatment.Hold;
                if (treatment != Treatment.Plain.FORWARD && record.disturbance == null) {
                    record.disturbedCall = operation;
                    record.disturbance = treatment;
                }
            });

            return deliveryOf(treatment).thenApply(delivered -> {
                note(record -> record.isHeld = false);
                proxy.onResponse(connection, "");
                if (treatment instanceof Treatment.Fail) {
                    return false;
                }
                execute(operation);
                return !SimulatedDatabase.losesResponse(treatment);
            });
        }

        /** A batch can contain the record of an earlier cell when a fault hits its newest record. */
        private void noteSharedFault() {
            RecordFacts newest = facts.get(Collections.max(inputs));
            if (newest.disturbance == null) {
                note(record -> record.sharedLaterFault |= record != newest);
            }
        }

        private void execute(Operation operation) {
            if (operation == Operation.COMMIT) {
                transaction.forEach(this::takeEffect);
                transaction.clear();
                takeEffect(operation);
            } else if (operation != Operation.PUBLISH && blueprint.calls().contains(Operation.COMMIT)) {
                transaction.add(operation);
            } else {
                takeEffect(operation);
            }
        }

        private void takeEffect(Operation operation) {
            note(record -> {
                record.effects.add(operation);
                if (!record.isFetchedAfterLaterFault) {
                    record.effectsBeforeLaterFault.add(operation);
                }
            });
            if (operation == Operation.PUBLISH) {
                recordWrite("out");
            }
            for (int index : operation.isOutput() ? inputs : List.<Integer>of()) {
                facts.forEach((other, record) -> record.wasOvertaken |= other < index && record.isHeld);
                RecordFacts record = facts.get(index);
                boolean mayRepeat = operation == Operation.PUBLISH || !blueprint.isIdempotent();
                if (record.copies == 0 || mayRepeat) {
                    record.isRepeatedForLackOfCommit |=
                            record.copies > 0 && (record.wasLeftAtStop || record.wasLeftAtRevoke);
                    store(index);
                }
                if (storesTwice && mayRepeat) {
                    record.isRepeatedByDamage = true;
                    store(index);
                }
            }
        }

        private void store(int index) {
            facts.get(index).copies++;
            world.output().store("out", index);
        }

        private void recordWrite(String topic) {
            world.kafka().writtenTopics.add(topic);
            world.history().accept(new Entry.Write(instance, topic, 0, -1, Entry.WriteState.ACKNOWLEDGED, inputs));
        }
    }
}
