package scripts.lib.checks.replicas;

import java.util.*;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import scripts.lib.checks.verdict.Check;
import scripts.lib.checks.verdict.CheckResult;
import scripts.lib.checks.verdict.Count;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.ShortVerdict;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.EventFields;

/** What comparing the replicas has found. */
public final class ReplicaVerdict {
    /** What a build server reads the answer to. */
    public static final JUnitReport.TestCase QUESTION =
            new JUnitReport.TestCase("check-replicas", "all replicas are the same");

    private static final int MOST_LINES = 20;
    private static final String REPAIR_ADVICE =
            "To repair a replica, first move the leadership to another node. Then stop the replica's node, delete the"
                    + " partition's directory, and restart the node. The node will copy the partition from the leader.";
    private static final String HIDDEN_TOPICS =
            "The check skipped the topics that ACLs hide. Grant the principal DESCRIBE on all topics, or choose some"
                    + " with --topic.";

    private final List<ReplicaFinding> findings = new ArrayList<>();
    private int partitions;
    private int unknown;
    private int replicas;
    private int same;
    private long bytes;
    private boolean hasHiddenTopics;

    /** Adds a partition. @param read bytes */
    void add(ReplicaQuery.Partition partition, List<ReplicaFinding> found, long read) {
        partitions++;
        replicas += partition.replicas().size();
        if (partition.task().end() < 0) {
            unknown++;
        } else {
            same += partition.replicas().size() - found.size();
        }
        findings.addAll(found);
        bytes += read;
    }

    void addHiddenTopics() {
        hasHiddenTopics = true;
    }

    public List<ReplicaFinding> findings() {
        return findings;
    }

    public int replicas() {
        return replicas;
    }

    public int same() {
        return same;
    }

    private boolean isDamaged() {
        return findings.stream().anyMatch(finding -> finding.kind().isDamage());
    }

    private Result result() {
        return Result.of(isDamaged(), findings.isEmpty() && unknown == 0 && replicas > 0 && !hasHiddenTopics);
    }

    public String verdict() {
        return result().word();
    }

    public int exitCode() {
        return result().exitCode;
    }

    public CheckResult checkResult() {
        Map<Count, Long> counts = Map.of(
                Count.REPLICAS, (long) replicas,
                Count.SAME, (long) same,
                Count.PARTITIONS, (long) partitions,
                Count.BYTES, bytes);
        var subject = CheckResult.Subject.ofTopic("", List.of());
        return new CheckResult(
                Check.REPLICAS, result(), subject, counts, Map.of(), Set.of(), List.of(), Optional.empty());
    }

    public EventFields storedFields() {
        CheckResult result = checkResult();
        EventFields fields = new EventFields().with("verdict", result.result().word());
        Stream.of(Count.REPLICAS, Count.SAME, Count.PARTITIONS, Count.BYTES)
                .forEach(count -> fields.with(count.field, result.count(count)));
        return fields;
    }

    /** Adds whether all replicas are the same. */
    public void addTo(JUnitReport junit) {
        if (result() == Result.INCOMPLETE) junit.addError(QUESTION, sentence());
        else junit.addResult(QUESTION, isDamaged() ? sentence() : null);
    }

    /** Returns what is printed: each difference, and the verdict. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        findings.stream()
                .limit(MOST_LINES)
                .map(finding -> Cli.printable(finding.sentence()))
                .forEach(lines::add);
        if (findings.size() > MOST_LINES) lines.add("... and " + (findings.size() - MOST_LINES) + " more");
        if (isDamaged()) {
            lines.add(REPAIR_ADVICE);
        }
        lines.add(result() + ": " + sentence());
        return lines;
    }

    /** Returns the form that a terminal shows. */
    public ShortVerdict shortForm() {
        Comparator<ReplicaFinding> damageFirst =
                Comparator.comparing(finding -> !finding.kind().isDamage());
        List<String> details = new ArrayList<>(ShortVerdict.abridge(findings.stream()
                .sorted(damageFirst)
                .map(ReplicaFinding::sentence)
                .toList()));
        if (unknown > 0) {
            details.add("The check skipped " + Quantity.of(unknown, "partition") + " without a leader.");
        }
        if (hasHiddenTopics) {
            details.add(HIDDEN_TOPICS);
        }
        if (isDamaged()) {
            details.add(REPAIR_ADVICE);
        }

        String matching = same == replicas && replicas > 1 ? "all " : Quantity.of(same) + " of ";
        String headline = matching + Quantity.of(replicas, "replica") + " matched up to the high watermark ("
                + Quantity.of(partitions, "partition") + ")";
        return new ShortVerdict(result(), headline, details);
    }

    private String sentence() {
        String counts = String.format(
                Locale.ROOT,
                "%d of %s matched up to the high watermark (%s, %.1f MB read)",
                same,
                Quantity.plain(replicas, "replica"),
                Quantity.plain(partitions, "partition"),
                bytes / 1e6);
        String unasked =
                unknown == 0 ? "" : "; the check skipped " + Quantity.plain(unknown, "partition") + " without a leader";
        return counts + unasked + "." + (hasHiddenTopics ? " " + HIDDEN_TOPICS : "");
    }
}
