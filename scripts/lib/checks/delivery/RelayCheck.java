package scripts.lib.checks.delivery;

import java.io.File;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import scripts.lib.checks.log.LogCheck;
import scripts.lib.checks.verdict.Quantity;

/**
 * Keeps a topic from passing if the program committed its input although the resulting write failed. The result is
 * never a failure, because the program may have saved the record outside Kafka, or the write may have another cause.
 */
final class RelayCheck {
    interface LogSource {
        void readInto(LogCheck check) throws Exception;
    }

    private final List<File> files;
    private final List<ProducerLedger> producers;
    private final LogSource logs;

    /** @param producers the producers of all topics in the files */
    RelayCheck(List<File> files, List<ProducerLedger> producers, LogSource logs) {
        this.files = files;
        this.producers = producers;
        this.logs = logs;
    }

    /** Adds a doubt to the output topic's check if necessary. Call this after that check has read the log. */
    void check(DeliveryChecker output) throws Exception {
        long unsaved = 0;
        for (Map.Entry<String, List<WitnessedWrite>> run :
                failedWritesByRun(output).entrySet()) {
            unsaved += countCommittedPast(run.getKey(), run.getValue(), output);
        }

        if (unsaved > 0 && !output.interrupted) {
            output.incomplete.add("the program committed its input although " + Quantity.plain(unsaved, "write")
                    + " to " + output.topic + " failed (retry or use a dead-letter topic with the same key before the"
                    + " commit, or compare input and output with crash-test)");
        }
    }

    private static Map<String, List<WitnessedWrite>> failedWritesByRun(DeliveryChecker output) {
        Map<String, List<WitnessedWrite>> writes = new LinkedHashMap<>();
        WrittenContents contents = null;
        for (ProducerCheck producer : output.producers) {
            BitSet missing = (BitSet) producer.ledger.attempted.clone();
            missing.andNot(producer.acknowledgedOrFound());
            if (missing.isEmpty() || producer.ledger.witnessed == null) {
                continue;
            }

            contents = contents == null ? new WrittenContents(output.producers) : contents;
            contents.neverRewritten(producer, missing).stream()
                    .mapToObj(producer.ledger.witnessed::write)
                    .forEach(write -> writes.computeIfAbsent(runOf(producer.ledger), run -> new ArrayList<>())
                            .add(write));
        }
        return writes;
    }

    private static String runOf(ProducerLedger producer) {
        return producer.prefix.substring(0, producer.prefix.indexOf('/'));
    }

    private long countCommittedPast(String run, List<WitnessedWrite> failed, DeliveryChecker output) throws Exception {
        ConsumerLedger consumers = ConsumerLedger.readRun(files, run);
        List<ProducerLedger> writers = producers.stream()
                .filter(producer ->
                        producer.witnessed != null && runOf(producer).equals(run))
                .toList();

        // A write that precedes all input can't have come from it.
        List<WitnessedWrite> suspects = DeadLetters.remove(failed, output.topic, writers).stream()
                .filter(write -> write.sentAtMicros() >= consumers.firstDeliveryMicros)
                .toList();
        if (suspects.isEmpty()) {
            return 0;
        }

        List<InputSearch> inputs = searchInputs(consumers, suspects, output);
        long commitsAtExit = writers.stream()
                .mapToLong(producer -> producer.witnessed.commitsAtExit)
                .max()
                .orElse(0);
        return suspects.stream()
                .filter(write -> !inputs.isEmpty() && isCommittedPast(write, inputs, consumers, commitsAtExit))
                .count();
    }

    /** Reads the input of each group that may have committed an offset. */
    private List<InputSearch> searchInputs(
            ConsumerLedger consumers, List<WitnessedWrite> writes, DeliveryChecker output) throws Exception {
        Set<Long> wanted =
                writes.stream().flatMap(write -> write.parts().stream()).collect(Collectors.toSet());

        List<InputSearch> inputs = new ArrayList<>();
        for (ConsumerLedger.GroupCommits commits : consumers.commits()) {
            if (output.interrupted || (commits.confirmed.isEmpty() && commits.uncertain.isEmpty())) {
                continue;
            }

            InputSearch input = new InputSearch(commits, consumers, wanted);
            logs.readInto(input);
            inputs.add(input);
            output.incomplete.addAll(input.incomplete);
            output.interrupted |= input.interrupted;
        }
        return inputs;
    }

    /** An input with the write's key or value decides the question. Without one, the order of events has to do. */
    private static boolean isCommittedPast(
            WitnessedWrite write, List<InputSearch> inputs, ConsumerLedger consumers, long commitsAtExit) {
        for (long part : write.parts()) {
            boolean isCommitted = inputs.stream().anyMatch(input -> input.hasCommittedMatch(part));
            boolean isUncommitted = inputs.stream().anyMatch(input -> input.hasUncommittedMatch(part));
            if (isCommitted != isUncommitted) {
                return !inputs.stream().allMatch(input -> input.hasRereadMatches(part, write));
            }
        }

        boolean hasCommittedAll = inputs.stream().noneMatch(InputSearch::hasUncommittedRecord);
        return !hasReturnedToCommittedOffset(write, consumers) && (commitsAtExit > write.commits() || hasCommittedAll);
    }

    /** Returns true if the program read its uncommitted input again before its next commit, as after an abort. */
    private static boolean hasReturnedToCommittedOffset(WitnessedWrite write, ConsumerLedger consumers) {
        return consumers.commits().stream()
                .flatMap(commits -> commits.rereads.stream())
                .anyMatch(reread -> reread.atMicros() > write.sentAtMicros() && reread.commits() <= write.commits());
    }
}
