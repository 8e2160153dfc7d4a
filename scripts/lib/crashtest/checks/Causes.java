package scripts.lib.crashtest.checks;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.crashtest.history.Entry;
import scripts.lib.crashtest.history.Entry.WriteState;
import scripts.lib.crashtest.history.History;
import scripts.lib.crashtest.history.InputTable;
import scripts.lib.crashtest.history.OutputRoles;
import scripts.lib.crashtest.history.Period;
import scripts.lib.crashtest.story.Mechanism;

/** Explains lost and duplicated IDs, but only as far as the recorded commits and acknowledgements prove it. */
final class Causes {
    private static final Set<WriteState> UNCONFIRMED =
            Set.of(WriteState.NOT_SENT, WriteState.UNACKNOWLEDGED, WriteState.REJECTED);

    private final History history;
    private final InputTable inputs;
    private final IdCopies copies;

    /** How far the output for each missing input record got. */
    private final Map<Integer, WriteState> writes = new HashMap<>();

    /** The topics other than the outputs to which missing input records were written. */
    private final Map<Integer, String> diversions = new HashMap<>();

    /** Finding these reads the whole history, so it waits until a record is missing. */
    private Optional<OffsetJumps> jumps = Optional.empty();

    Causes(History history, IdCopies copies) {
        this.history = history;
        this.copies = copies;
        inputs = history.inputs;
        if (IntStream.range(0, history.drainedInputs()).anyMatch(index -> copies.copies(index) == 0)) {
            history.replay(
                    Entry.Write.class,
                    (write, period) -> write.inputs().stream()
                            .filter(index -> inputs.has(index) && copies.copies(index) == 0)
                            .forEach(index -> addWrite(index, write)));
        }
    }

    private void addWrite(int index, Entry.Write write) {
        if (history.roles.isEnd(write.topic())) {
            writes.merge(index, write.state(), BinaryOperator.maxBy(Comparator.naturalOrder()));
        } else if (write.state().compareTo(WriteState.REJECTED) > 0) {
            diversions.put(index, write.topic());
        }
    }

    private OffsetJumps jumps() {
        if (jumps.isEmpty()) {
            jumps = Optional.of(new OffsetJumps(history));
        }
        return jumps.orElseThrow();
    }

    private WriteState state(int index) {
        return writes.getOrDefault(index, WriteState.NOT_SENT);
    }

    /** Applies to a missing record. Its output was visible to consumers, or all in-sync replicas acknowledged it. */
    boolean isLostByKafka(int index) {
        boolean isReread = history.last(Entry.Reread.class).isPresent();
        boolean wasStored = copies.wasSeenInTopics(index)
                || (state(index) == WriteState.ACKNOWLEDGED && !copies.hasTombstone(index));
        boolean isOnlyInTopic = copies.isPartial(index) && copies.inSink(index) == 0;
        return isReread && wasStored && !isOnlyInTopic;
    }

    /**
     * Applies to a missing record. Returns false if the application has sent its output, which is then not just late.
     */
    boolean mayBeLate(int index) {
        return (state(index) == WriteState.NOT_SENT || copies.isPartial(index))
                && !diversions.containsKey(index)
                && copies.removalFromSink(index).isEmpty();
    }

    static Finding.Cause explainPartial(History history, IdCopies copies, int index) {
        String topics = history.header.outputs().stream()
                .filter(topic -> history.roles.of(topic) == OutputRoles.Role.DESTINATION)
                .collect(Collectors.joining(" or "));
        String text = "ID " + history.inputs.id(index)
                + (copies.inSink(index) > 0
                        ? " is in the sink, but not in " + topics + "."
                        : " is in " + topics + ", but not in the sink.");
        Set<Mechanism> mechanisms = Mechanism.withoutTrace();
        mechanisms.add(Mechanism.IGNORED_REJECTION);
        return new Reason(index, text, mechanisms).toCause(history, history.periodOfInput(index), "lost");
    }

    /** If a record can wait in another server, a commit before its output may be intended. */
    private boolean mayHandOver() {
        boolean hasOtherServers = history.exemptions.mayHandOver()
                || history.all(Entry.Connections.class).stream()
                        .anyMatch(seen -> !seen.others().isEmpty());
        return Advice.hasPoller(history)
                || (hasOtherServers && !history.header.outputs().isEmpty());
    }

    List<Finding> explain(Differences differences) {
        List<Finding> causes = new ArrayList<>();
        for (Period period : history.periods()) {
            if (history.exemptions.areLossesExplained(period.number)) {
                continue;
            }

            int[] lost = differences.inputs(period.number, Differences.Kind.LOST);
            IntPredicate wasStored = index ->
                    isLostByKafka(index) || copies.removalFromSink(index).isPresent() || copies.hasTombstone(index);
            IntStream.of(lost)
                    .filter(wasStored.negate().and(copies::isPartial))
                    .limit(1)
                    .forEach(index -> causes.add(explainPartial(history, copies, index)));

            int[] missing = IntStream.of(lost)
                    .filter(wasStored.or(copies::isPartial).negate())
                    .toArray();
            Stream.concat(
                            explainVanished(lost),
                            history.hasHttpInput()
                                    ? Stream.of(explainRequests(missing))
                                    : explainRecords(period, missing))
                    .flatMap(Optional::stream)
                    .forEach(reason -> causes.add(reason.toCause(history, period, "lost")));
            if (history.header.guarantee().forbidsDuplicates()) {
                explainDuplicates(period, differences.inputs(period.number, Differences.Kind.DUPLICATED))
                        .ifPresent(reason -> causes.add(reason.toCause(history, period, "repeated")));
            }
        }
        return causes;
    }

    private Stream<Optional<Reason>> explainVanished(int[] lost) {
        IntPredicate byKafka = this::isLostByKafka;
        return Stream.of(
                firstRange(lost, byKafka)
                        .map(range -> range.because(
                                "Kafka acknowledged the output for " + range + ", and later lost it. The"
                                        + " application's code isn't the cause.",
                                Mechanism.LOST_BY_KAFKA)),
                firstRange(
                                lost,
                                byKafka.negate()
                                        .and(index ->
                                                copies.removalFromSink(index).isPresent()))
                        .map(range -> range.because(
                                "The sink contained " + range + ", but the output command no longer prints "
                                        + range.pronoun() + ".",
                                Mechanism.REMOVED_FROM_SINK)),
                firstRange(lost, byKafka.negate().and(copies::hasTombstone))
                        .map(range -> range.because(
                                "The application wrote only a tombstone for " + range + ", which it never did"
                                        + " without a fault.",
                                Mechanism.TOMBSTONE)));
    }

    private Stream<Optional<Reason>> explainRecords(Period period, int[] missing) {
        Map<String, Long> committed =
                history.last(Entry.PeriodEnd.class).orElseThrow().committed();
        List<Entry.FirstFetch> fetches = history.all(Entry.FirstFetch.class);
        IntPredicate neverFetched = index -> firstFetch(fetches, index)
                .filter(first -> first.offset() > inputs.offset(index))
                .isPresent();
        IntPredicate passedOver = index -> UNCONFIRMED.contains(state(index))
                && !diversions.containsKey(index)
                && jumps().contains(inputs.partition(index), inputs.offset(index));
        int[] neverStored = IntStream.of(missing)
                .filter(neverFetched.or(passedOver).or(diversions::containsKey).negate())
                .filter(index -> inputs.isCommitted(index, committed))
                .toArray();
        IntPredicate isBehindRestart = index -> !inputs.isCommitted(index, committed)
                && fetchAfterRestart(period, index)
                        .filter(fetch -> fetch.offset() > inputs.offset(index))
                        .isPresent();

        return Stream.of(
                firstRange(missing, neverFetched)
                        .map(range -> range.because(
                                "The application never fetched " + range + ", because it started at a later"
                                        + " offset. Use auto.offset.reset=earliest.",
                                Mechanism.NEVER_DELIVERED)),
                firstRange(missing, passedOver.or(isBehindRestart).and(neverFetched.negate()))
                        .map(range -> range.because(
                                "After a restart, the application didn't fetch " + range
                                        + explainMissingDelivery(range),
                                Mechanism.NOT_DELIVERED_AGAIN)),
                IntStream.of(missing)
                        .filter(diversions::containsKey)
                        .mapToObj(this::explainDiversion)
                        .findFirst(),
                neverStored.length == 0 ? Optional.empty() : explainWrites(period, neverStored));
    }

    private String explainMissingDelivery(OffsetRange range) {
        return (Advice.hasCommits(history) ? ", although its group hadn't committed " + range.pronoun() : "") + ". "
                + Advice.onResuming(history);
    }

    private Optional<Entry.FirstFetch> firstFetch(List<Entry.FirstFetch> fetches, int index) {
        return fetches.stream()
                .filter(fetch -> new TopicPartition(fetch.topic(), fetch.partition()).equals(inputs.partition(index)))
                .findFirst();
    }

    private Reason explainDiversion(int index) {
        return new Reason(
                index,
                "The application wrote the record with the ID " + inputs.id(index) + " to "
                        + Advice.describeDiversion(history, diversions.get(index)),
                Set.of(Mechanism.DIVERTED));
    }

    /** Returns where the application began to read a record's partition after the period's latest crash. */
    private Optional<Entry.FirstFetch> fetchAfterRestart(Period period, int index) {
        List<Entry.FirstFetch> afterRestart = new ArrayList<>();
        for (Entry entry : period.all(Entry.class)) {
            if (entry instanceof Entry.Crash) {
                afterRestart.clear();
            } else if (entry instanceof Entry.FirstFetch fetch) {
                afterRestart.add(fetch);
            }
        }
        return firstFetch(afterRestart, index);
    }

    private Optional<Reason> explainRequests(int[] lost) {
        return IntStream.of(lost).boxed().max(Comparator.comparing(this::state)).map(index -> {
            OffsetRange request = new OffsetRange(index, inputs.partition(index), 0, 0);
            String accepted = "The application accepted the request with the ID " + inputs.id(index);
            return switch (state(index)) {
                case REJECTED ->
                    explainRejection(
                            request,
                            accepted + ", although Kafka rejected its output.",
                            "Check the result of the write before you respond.");
                case SENT_WITHOUT_ACKS, ACKNOWLEDGED_BY_LEADER ->
                    request.because(
                            accepted + ", but wrote its output without acks=all. Use acks=all.", Mechanism.WEAK_ACKS);
                case ACKNOWLEDGED_IN_TRANSACTION ->
                    request.because(
                            accepted + ", but never committed the transaction with its output.",
                            Mechanism.UNCOMMITTED_TRANSACTION);
                case UNACKNOWLEDGED ->
                    explainEarlyPromise(
                            request,
                            accepted + " before Kafka had acknowledged its output.",
                            "Wait for the write before you respond.");
                case NOT_SENT, ACKNOWLEDGED ->
                    new Reason(index, accepted + ", but no output for it appeared.", Mechanism.withoutTrace());
            };
        });
    }

    private Reason explainRejection(OffsetRange range, String fact, String advice) {
        return mayHandOver()
                ? range.because(
                        fact,
                        Mechanism.IGNORED_REJECTION,
                        Mechanism.SKIPPED_REPETITION,
                        Mechanism.LEFT_IN_BACKGROUND,
                        Mechanism.HALF_DONE)
                : range.because(fact + " " + advice, Mechanism.IGNORED_REJECTION);
    }

    private Reason explainEarlyPromise(OffsetRange range, String fact, String advice) {
        return mayHandOver()
                ? range.because(
                        fact, Mechanism.EARLY_COMMIT, Mechanism.LEFT_IN_BACKGROUND, Mechanism.SKIPPED_REPETITION)
                : range.because(fact + " " + advice, Mechanism.EARLY_COMMIT);
    }

    private Optional<Reason> explainWrites(Period period, int[] lost) {
        // Records that the application hadn't sent yet share their cause with those that it had.
        WriteState furthest = IntStream.of(lost)
                .mapToObj(this::state)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        OffsetRange range = firstRange(lost, index -> state(index) == furthest).orElseThrow();

        return switch (furthest) {
            case NOT_SENT, UNACKNOWLEDGED ->
                explainEarlyCommit(period, lost)
                        .or(() -> explainSkipAfterRestart(period, lost))
                        .or(() -> Optional.of(explainMissingWrite(period, furthest, range)));
            case REJECTED ->
                Optional.of(explainRejection(
                        range,
                        "Kafka rejected the output for " + range + ", but the application committed past it.",
                        "Check the result of each write, and retry it or stop before you commit."));
            case SENT_WITHOUT_ACKS ->
                Optional.of(range.because(
                        "The application sent the output for " + range + " with acks=0, so it can't know whether"
                                + " Kafka stored it. Use acks=all, and wait for the writes before you commit.",
                        Mechanism.WEAK_ACKS));
            case ACKNOWLEDGED_IN_TRANSACTION ->
                Optional.of(range.because(
                        "The application wrote the output for " + range + " in a transaction that it never committed,"
                                + " but it committed past the input. Commit"
                                + " the offsets in the same transaction, and"
                                + " seek back after an abort.",
                        Mechanism.UNCOMMITTED_TRANSACTION));
            case ACKNOWLEDGED_BY_LEADER ->
                Optional.of(range.because(
                        "Only the leader acknowledged the output for " + range
                                + ", because the application uses acks=1. Use acks=all.",
                        Mechanism.WEAK_ACKS));
            case ACKNOWLEDGED -> Optional.empty();
        };
    }

    private Optional<Reason> explainEarlyCommit(Period period, int[] lost) {
        for (Entry.Crash crash : period.all(Entry.Crash.class)) {
            Optional<OffsetRange> committed = firstRange(lost, index -> inputs.isCommitted(index, crash.committed()));

            // A record that an earlier crash interrupted may have been skipped afterwards, and not committed early.
            if (committed.isPresent() && !wasInterruptedEarlier(period, crash, lost)) {
                OffsetRange range = committed.get();
                String commit = "The application committed offset "
                        + crash.committed().get(range.partition().toString()) + " of " + range.partition();
                String work = history.header.sink()
                        ? " before it had stored " + range.offsets()
                        : " before Kafka had acknowledged the output for " + range.offsets();
                String advice = history.header.sink()
                        ? "Store the records before you commit."
                        : "Wait for the writes before you commit.";
                return Optional.of(explainEarlyPromise(
                        range,
                        commit + work + ".",
                        Advice.onCommitTimer(history).orElse(advice)));
            }
        }
        return Optional.empty();
    }

    private boolean wasInterruptedEarlier(Period period, Entry.Crash crash, int[] lost) {
        return period.all(Entry.Crash.class).stream()
                .takeWhile(earlier -> earlier != crash)
                .anyMatch(earlier -> IntStream.of(lost)
                        .filter(index -> inputs.isCommitted(index, crash.committed()))
                        .allMatch(index -> index < earlier.inputs()));
    }

    /** This needs a record that was pending at the latest crash, because any later crash could explain it too. */
    private Optional<Reason> explainSkipAfterRestart(Period period, int[] lost) {
        Optional<Entry.Crash> crash = period.all(Entry.Crash.class).stream().reduce((first, second) -> second);
        IntPredicate isSkipped =
                index -> crash.isPresent() && isPending(index, crash.get()) && state(index) == WriteState.NOT_SENT;

        return firstRange(lost, isSkipped).map(range -> {
            boolean wasFetched = fetchAfterRestart(period, range.index())
                    .filter(fetch -> fetch.offset() <= range.first())
                    .isPresent();
            String text = "The application hadn't committed " + range + " when it crashed. After the restart, it "
                    + (wasFetched ? "fetched " + range.pronoun() + " again, and " : "") + "committed past "
                    + range.pronoun() + " without producing any output.";
            return range.because(
                    text, Mechanism.SKIPPED_REPETITION, Mechanism.IGNORED_FAILURE, Mechanism.LEFT_IN_BACKGROUND);
        });
    }

    private boolean isPending(int index, Entry.Crash crash) {
        return index < crash.inputs() && !inputs.isCommitted(index, crash.committed());
    }

    /** Only the table of calls records what a dependency has stored, so these losses get no advice. */
    private Reason explainMissingWrite(Period period, WriteState state, OffsetRange range) {
        String commit = "The application committed past " + range;
        Optional<String> known = history.exemptions.explanationOfSkips(period.number);
        if (known.isPresent() && state == WriteState.NOT_SENT) {
            return range.because(commit + " without any output, " + known.get(), Mechanism.DROPPED_BATCH);
        }

        String missing = history.header.sink() ? " without storing " : " without sending any output for ";
        return new Reason(
                range.index(),
                commit
                        + (state == WriteState.NOT_SENT
                                ? missing
                                : ", although Kafka never acknowledged the output for ")
                        + range.pronoun() + ".",
                Mechanism.withoutTrace());
    }

    /** An eviction repeats records too, and {@link RestartCheck} explains that. */
    private Optional<Reason> explainDuplicates(Period period, int[] duplicated) {
        if (!period.all(Entry.Eviction.class).isEmpty()) {
            return Optional.empty();
        }

        String advice = history.header.sink() || !Advice.hasPoller(history) ? " " + Advice.onDuplicates(history) : "";
        List<Entry.Crash> crashes = period.all(Entry.Crash.class);
        return firstRange(duplicated, index -> crashes.stream().anyMatch(crash -> isPending(index, crash)))
                .map(range -> range.because(
                        "The application hadn't committed " + range + " when it crashed, so Kafka delivered "
                                + range.pronoun() + " again after the restart." + advice,
                        Mechanism.REPEATED_WORK));
    }

    /** @param indexes must be sorted */
    private Optional<OffsetRange> firstRange(int[] indexes, IntPredicate isSelected) {
        int[] selected = IntStream.of(indexes)
                .filter(index -> inputs.offset(index) != InputTable.NO_OFFSET)
                .filter(isSelected)
                .toArray();
        if (selected.length == 0) {
            return Optional.empty();
        }

        TopicPartition partition = inputs.partition(selected[0]);
        long last = inputs.offset(selected[0]);
        for (int index : selected) {
            if (inputs.partition(index).equals(partition) && inputs.offset(index) == last + 1) {
                last++;
            }
        }
        return Optional.of(new OffsetRange(selected[0], partition, inputs.offset(selected[0]), last));
    }
}
