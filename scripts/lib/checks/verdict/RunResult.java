package scripts.lib.checks.verdict;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The result of a run. The lab builds it from its checks, and the report builds it from the stored events.
 *
 * @param checks the newest first
 * @param missing the checks that the run's clients call for, but that have no result
 * @param expectations for each condition of the scenario's "expect" steps, whether it was met every time
 * @param unchecked sentences about the traffic that no check covers; the checks decide whether it prevents a pass
 * @param isUnfinished whether the run ended before all of its steps
 * @param otherExitCode the code of something that isn't a check, such as the user's program
 */
public record RunResult(
        String scenario,
        List<CheckResult> checks,
        Set<Check> missing,
        Map<String, Boolean> expectations,
        List<String> unchecked,
        boolean isUnfinished,
        int otherExitCode) {
    public RunResult {
        checks = List.copyOf(checks);
        missing = Set.copyOf(missing);
        expectations = Collections.unmodifiableMap(new LinkedHashMap<>(expectations));
        unchecked = List.copyOf(unchecked);
    }

    public Result result() {
        return rule().result();
    }

    public int exitCode() {
        return rule().exitCode();
    }

    private VerdictRule rule() {
        VerdictRule rule = new VerdictRule();
        checks.forEach(check -> rule.add(check.result()));
        return rule.failIf(expectations.containsValue(false))
                .doubtIf(isUnfinished || !missing.isEmpty() || checks.isEmpty())
                .otherwiseExitWith(otherExitCode);
    }

    public boolean hasFailedCheck() {
        return checks.stream().anyMatch(check -> check.result() == Result.FAIL);
    }

    /** Returns true if an anomaly or an unmet expectation is proved, even if other checks have no result. */
    public boolean hasFailed() {
        return hasFailedCheck() || expectations.containsValue(false);
    }

    /** Returns the results of these checks. The worst comes first, and among equal ones the newest. */
    public List<CheckResult> of(Check... kinds) {
        return checks.stream()
                .filter(check -> Stream.of(kinds).anyMatch(kind -> kind == check.check()))
                .sorted(Comparator.comparing(CheckResult::result).reversed())
                .toList();
    }

    public List<CheckResult> with(Result result, Check... kinds) {
        return of(kinds).stream().filter(check -> check.result() == result).toList();
    }
}
