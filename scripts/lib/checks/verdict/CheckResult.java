package scripts.lib.checks.verdict;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The result of one check. It is the same whether the check has just run or was read from a run's events.
 *
 * @param findings how often each kind of anomaly was found
 * @param failed the kinds that are known to have failed the check, because a finding may also be permitted
 * @param incomplete the reasons why not everything was checked, which a failed check can have too
 * @param causes why records were lost or repeated, or nothing if the check didn't look for a cause
 */
public record CheckResult(
        Check check,
        Result result,
        Subject subject,
        Map<Count, Long> counts,
        Map<Findings.Kind, Long> findings,
        Set<Findings.Kind> failed,
        List<String> incomplete,
        Optional<List<Cause>> causes) {
    /**
     * What was checked. A text that doesn't apply to the check is empty.
     *
     * @param mode how the group has processed its records
     * @param parts the producers, runs, members or topics that the check covers, of which a later check may have more
     */
    public record Subject(String topic, String group, String mode, List<String> parts) {
        public Subject {
            parts = List.copyOf(parts);
        }

        public static Subject ofTopic(String topic, List<String> parts) {
            return new Subject(topic, "", "", parts);
        }
    }

    /** The cause of some findings. Each check defines its own causes. */
    public interface Cause {}

    public CheckResult {
        counts = Map.copyOf(counts);
        findings = Map.copyOf(findings);
        failed = Set.copyOf(failed);
        incomplete = List.copyOf(incomplete);
        causes = causes.map(List::copyOf);
    }

    public CheckResult withCauses(List<? extends Cause> found) {
        return new CheckResult(
                check, result, subject, counts, findings, failed, incomplete, Optional.of(List.copyOf(found)));
    }

    public CheckResult withFailed(Set<? extends Findings.Kind> kinds) {
        return new CheckResult(check, result, subject, counts, findings, Set.copyOf(kinds), incomplete, causes);
    }

    public long count(Count count) {
        return counts.getOrDefault(count, 0L);
    }

    public long count(Findings.Kind kind) {
        return findings.getOrDefault(kind, 0L);
    }

    public static long sum(Collection<CheckResult> results, Count... counts) {
        return results.stream()
                .flatMapToLong(result -> Stream.of(counts).mapToLong(result::count))
                .sum();
    }

    public static long sum(Collection<CheckResult> results, Findings.Kind... kinds) {
        return results.stream()
                .flatMapToLong(result -> Stream.of(kinds).mapToLong(result::count))
                .sum();
    }

    /** Returns true if something is unknown, even if something else has failed the check. */
    public boolean hasDoubt() {
        return result == Result.INCOMPLETE || !incomplete.isEmpty();
    }
}
