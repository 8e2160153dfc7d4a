package scripts.lib.steps.watchisr;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toCollection;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import scripts.lib.core.kafka.AffectedPartition;
import scripts.lib.core.kafka.PartitionReplicas;
import scripts.lib.core.kafka.PartitionState;
import scripts.lib.core.util.Phrases;

/** Says what is broken, what that means for clients, and whether it is getting better. */
public final class Findings {
    private static final int MAX_NAMED_PARTITIONS = 3;
    private static final int MAX_NAME_COLUMNS = 60;
    private static final int MAX_RECOVERIES = 3;

    private final Snapshot now;
    private final List<AffectedPartition> affected;
    final List<AffectedPartition> listed;

    public Findings(Snapshot now) {
        this.now = now;
        affected = now.affected();
        listed = now.allAffected();
    }

    /** The list is empty if the cluster is healthy and at rest. */
    public List<Finding> headline() {
        List<Finding> findings = new ArrayList<>();
        if (now.quorum().isLeaderless()) {
            findings.add((now.alive() ? Finding.Sentence.NO_CONTROLLER : Finding.Sentence.QUORUM_LOST).with(1));
        }
        now.nodeProblems()
                .forEach((problem, ids) ->
                        findings.add(sentenceFor(problem).with(ids.size(), Phrases.firstOf(ids, ids.size()))));

        name(PartitionState.NO_LEADER, Finding.Sentence.OFFLINE, Finding.Sentence.MANY_OFFLINE)
                .ifPresent(findings::add);
        name(PartitionState.UNDER_MIN_ISR, Finding.Sentence.REFUSING, Finding.Sentence.MANY_REFUSING)
                .ifPresent(findings::add);
        List<AffectedPartition> internal = now.unusableInternal();
        if (!internal.isEmpty()) {
            String topics =
                    internal.stream().map(AffectedPartition::topic).distinct().collect(joining(", "));
            findings.add(Finding.Sentence.INTERNAL.with(internal.size(), topics));
        }
        if (!now.isUnderstood()) {
            findings.add(Finding.Sentence.FOREIGN_METADATA.with(1));
        }

        int stuck = (int) partitionsAtRisk().filter(this::isStuck).count();
        if (stuck > 0) {
            findings.add(Finding.Sentence.STUCK.with(stuck));
        }
        int atRisk = (int) partitionsAtRisk().count() - stuck;
        if (atRisk > 0) {
            findings.add((atRisk < affected.size() ? Finding.Sentence.OTHERS_LACKING : Finding.Sentence.LACKING)
                    .with(atRisk));
        }
        if (!now.reassigned().isEmpty()) {
            findings.add(Finding.Sentence.REASSIGNED.with(now.reassigned().size()));
        }
        return findings;
    }

    public Optional<String> headlineText() {
        return headline().stream().map(finding -> finding.text()).reduce((text, next) -> text + " " + next);
    }

    /** Returns the progress of the recoveries, followed by anything that is unknown. */
    public List<Finding> notes() {
        return Stream.concat(progress().stream(), unknowns().stream()).toList();
    }

    /** The node that lacks the most data comes first. */
    public List<Finding> progress() {
        List<Finding> findings = now.recoveries().stream()
                .sorted(Comparator.comparing(Recovery::bytes, Comparator.nullsFirst(Comparator.reverseOrder())))
                .limit(MAX_RECOVERIES)
                .map(Findings::describe)
                .collect(toCollection(ArrayList::new));
        if (now.recoveries().size() > MAX_RECOVERIES) {
            findings.add(Finding.Sentence.MORE_BEHIND.with(now.recoveries().size() - MAX_RECOVERIES));
        }
        return findings;
    }

    /** A missing fact is mentioned only if it could change the state of a partition. */
    List<Finding> unknowns() {
        List<Finding> findings = new ArrayList<>();
        Set<WatchedTopics.Gap> gaps = now.watched().gaps();
        long withoutMinIsr = partitionsAtRisk()
                .filter(partition -> partition.replicas().minIsr() == PartitionReplicas.UNKNOWN_MIN_ISR)
                .count();
        if (withoutMinIsr > 0) {
            findings.add(Finding.Sentence.MIN_ISR_UNKNOWN.with((int) withoutMinIsr));
            if (gaps.contains(WatchedTopics.Gap.MIN_ISR_DENIED)) {
                findings.add(Finding.Sentence.MIN_ISR_DENIED.with(1));
            }
        }

        // A replica on a broker that is down counts as missing even if it is new.
        Set<Integer> down = now.downBrokers();
        boolean isDenied = gaps.contains(WatchedTopics.Gap.REASSIGNMENTS_DENIED);
        boolean mayBeNew = affected.stream().anyMatch(partition -> !down.containsAll(partition.missing()));
        if (mayBeNew && (isDenied || gaps.contains(WatchedTopics.Gap.REASSIGNMENTS_UNKNOWN))) {
            findings.add(Finding.Sentence.REASSIGNMENTS_UNKNOWN.with(1));
            if (isDenied) {
                findings.add(Finding.Sentence.REASSIGNMENTS_DENIED.with(1));
            }
        }
        return findings;
    }

    private Stream<AffectedPartition> partitionsAtRisk() {
        return affected.stream().filter(partition -> !partition.state().blocksWrites());
    }

    private static Finding.Sentence sentenceFor(Snapshot.NodeProblem problem) {
        return switch (problem) {
            case DOWN -> Finding.Sentence.DOWN;
            case FENCED -> Finding.Sentence.FENCED;
            case SILENT -> Finding.Sentence.SILENT;
            case REJECTS -> Finding.Sentence.REJECTS;
            case NOT_VOTING -> Finding.Sentence.NOT_VOTING;
        };
    }

    /** Only a controller can remove a dead replica from an ISR. Until then, acks=all waits for that replica. */
    private boolean isStuck(AffectedPartition partition) {
        return !now.alive()
                && partition.liveIsr().size() < partition.replicas().isr().size();
    }

    private Optional<Finding> name(PartitionState state, Finding.Sentence few, Finding.Sentence many) {
        List<String> names = affected.stream()
                .filter(partition -> partition.state() == state)
                .map(AffectedPartition::name)
                .toList();
        if (names.isEmpty()) {
            return Optional.empty();
        }

        String all = Phrases.firstOf(names, MAX_NAMED_PARTITIONS);
        boolean fits = names.size() == 1 || names.size() <= MAX_NAMED_PARTITIONS && all.length() <= MAX_NAME_COLUMNS;
        return Optional.of(fits ? few.with(names.size(), all) : many.with(names.size(), names.get(0)));
    }

    static Finding describe(Recovery recovery) {
        Finding.Sentence sentence = switch (recovery.progress()) {
            case MEASURING, UNKNOWN -> Finding.Sentence.BEHIND;
            case FIRST_ESTIMATE -> Finding.Sentence.ESTIMATE;
            case SHRINKING -> Finding.Sentence.SHRINKING;
            case UNCHANGED -> Finding.Sentence.UNCHANGED;
            case GROWING -> Finding.Sentence.GROWING;
            case OFFLINE_DIRECTORY -> Finding.Sentence.OFFLINE_DIRECTORY;
            case DENIED -> Finding.Sentence.SIZES_DENIED;
        };
        if (Objects.equals(recovery.bytes(), 0L)) {
            sentence = Finding.Sentence.REJOINING;
        }
        return sentence.with(
                recovery.partitions(),
                String.valueOf(recovery.node()),
                formatBytes(recovery.bytes()),
                formatBytes(recovery.bytesPerSecond()));
    }

    private static String formatBytes(Long bytes) {
        if (bytes == null) {
            return "";
        }

        List<String> units = List.of("B", "KiB", "MiB", "GiB", "TiB");
        double amount = bytes;
        int unit = 0;
        while (amount >= 1024 && unit < units.size() - 1) {
            amount /= 1024;
            unit++;
        }
        return String.format(Locale.ROOT, unit > 0 && amount < 10 ? "%.1f %s" : "%.0f %s", amount, units.get(unit));
    }
}
