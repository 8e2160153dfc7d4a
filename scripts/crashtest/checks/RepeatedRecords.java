package scripts.crashtest.checks;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.IntStream;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.History;
import scripts.crashtest.history.OutputRoles;

/** Reads from the history how each repeated record was delivered, written and committed. */
final class RepeatedRecords {
    /** How the processes that had a record gave it up without a commit. */
    enum Handover {
        STOP,
        REBALANCE,
        /** Several processes had the record, and the history doesn't show which of them handled it. */
        EITHER
    }

    /** One process of an instance. Its stop may be recorded only after another instance has got its records. */
    private static final class AppProcess {
        OptionalInt stoppedInPeriod = OptionalInt.empty();
    }

    /** What happened to one record. */
    static final class Facts {
        int deliveries;

        /** A write without an acknowledgement forces a retry. */
        boolean hasFailedWrite;

        /** It went through a topic that the application reads, whose deliveries the history lacks. */
        boolean hasFurtherStage;

        /** For each period in which it was delivered again without any commit, the processes that had it before. */
        private final Map<Integer, List<AppProcess>> uncommittedHolders = new HashMap<>();

        private Optional<AppProcess> holder = Optional.empty();

        /** The copies in each output that appeared before any fault could affect the record. */
        private final Map<String, Integer> undisturbedCopies = new HashMap<>();

        /** Returns nothing unless the record was delivered again in this period, and no commit had been tried. */
        Optional<Handover> handoverIn(int period) {
            return uncommittedHolders.getOrDefault(period, List.of()).stream()
                    .map(process ->
                            process.stoppedInPeriod.equals(OptionalInt.of(period)) ? Handover.STOP : Handover.REBALANCE)
                    .reduce((first, second) -> first == second ? first : Handover.EITHER);
        }

        boolean isRepeatedUndisturbed() {
            return undisturbedCopies.values().stream().anyMatch(copies -> copies > 1);
        }
    }

    private final OutputRoles roles;
    private final Map<Integer, Facts> byInput = new HashMap<>();
    private final Map<String, NavigableMap<Long, Facts>> byOffset = new HashMap<>();
    private final Map<Integer, AppProcess> processByInstance = new HashMap<>();
    private final Map<String, Long> sentCommits = new HashMap<>();

    /** The stops at the end of the run have the number of the last period, but aren't part of its fault. */
    private boolean isBetweenPeriods;

    /** No fault has happened since this record was fed. */
    private int firstUndisturbed;

    /** Different outputs for one record from a file may be a fan-out, although the first records had none. */
    private boolean needsEqualCopies;

    RepeatedRecords(History history, IntStream inputs) {
        roles = history.roles;

        // The writes to the repartition topics of Kafka Streams aren't recorded.
        boolean repartitions = history.all(Entry.Reads.class).stream()
                .anyMatch(reads -> reads.topic().endsWith("-repartition"));
        inputs.distinct().forEach(input -> {
            Facts facts = new Facts();
            facts.hasFurtherStage = repartitions;
            byInput.put(input, facts);
            byOffset.computeIfAbsent(history.inputs.partition(input).toString(), unused -> new TreeMap<>())
                    .put(history.inputs.offset(input), facts);
        });
        history.replay((entry, period) -> {
            followProcesses(entry, period);
            addTraffic(entry, period);
            addOutput(entry);
            followFaults(entry);
        });
    }

    Facts of(int input) {
        return byInput.get(input);
    }

    boolean hasCommits() {
        return byOffset.keySet().stream().anyMatch(sentCommits::containsKey);
    }

    private AppProcess processOf(int instance) {
        return processByInstance.computeIfAbsent(instance, unused -> new AppProcess());
    }

    private void followProcesses(Entry entry, int period) {
        if (entry instanceof Entry.PeriodStart || entry instanceof Entry.PeriodEnd) {
            isBetweenPeriods = entry instanceof Entry.PeriodEnd;
        } else if (entry instanceof Entry.Instance change) {
            if (change.state().equals(Entry.Instance.STARTED)) {
                processByInstance.remove(change.instance());
            } else if (change.state().equals(Entry.Instance.STOPPED) && !isBetweenPeriods) {
                processOf(change.instance()).stoppedInPeriod = OptionalInt.of(period);
            }
        }
    }

    private void addTraffic(Entry entry, int period) {
        if (entry instanceof Evidence.Delivery delivery) {
            String partition = delivery.topic() + "-" + delivery.partition();
            byOffset.getOrDefault(partition, new TreeMap<>())
                    .subMap(delivery.first(), true, delivery.last(), true)
                    .forEach((offset, facts) -> {
                        addDelivery(facts, partition, offset, period);
                        facts.holder = Optional.of(processOf(delivery.instance()));
                    });
        } else if (entry instanceof Entry.Commit commit) {
            commit.offsets().forEach((partition, offset) -> sentCommits.merge(partition, offset, Math::max));

        } else if (entry instanceof Entry.Write write) {
            for (Facts facts : factsOf(write.inputs())) {
                facts.hasFailedWrite |= !write.state().isStored();
                facts.hasFurtherStage |= roles.isRead(write.topic());
            }
        }
    }

    private void addDelivery(Facts facts, String partition, long offset, int period) {
        facts.deliveries++;
        if (facts.deliveries > 1 && offset >= sentCommits.getOrDefault(partition, 0L)) {
            facts.uncommittedHolders
                    .computeIfAbsent(period, unused -> new ArrayList<>())
                    .add(facts.holder.orElseThrow());
        }
    }

    private List<Facts> factsOf(Collection<Integer> inputs) {
        return inputs.stream().filter(byInput::containsKey).map(byInput::get).toList();
    }

    private void addOutput(Entry entry) {
        if (entry instanceof Entry.Output record && !record.reread()) {
            addCopies(record.input(), record.topic(), record.key() + " " + record.value(), 1);
        } else if (entry instanceof Entry.SinkChange line) {
            addCopies(line.input(), Entry.Header.SINK, line.text(), line.change());
        }
    }

    private void addCopies(int input, String output, String content, int change) {
        if (input >= firstUndisturbed && byInput.containsKey(input)) {
            byInput.get(input)
                    .undisturbedCopies
                    .merge(needsEqualCopies ? output + " " + content : output, change, Integer::sum);
        }
    }

    private void followFaults(Entry entry) {
        boolean disturbs = entry instanceof Entry.Fault
                || entry instanceof Evidence.Focus
                || entry instanceof Entry.Eviction
                || (entry instanceof Entry.Instance change && !change.state().equals(Entry.Instance.STARTED));
        if (disturbs) {
            firstUndisturbed = Integer.MAX_VALUE;
        } else if (entry instanceof Evidence.AfterRecovery probe) {
            firstUndisturbed = probe.first();
            needsEqualCopies = !probe.generated();
        }
    }
}
