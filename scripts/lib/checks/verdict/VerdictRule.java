package scripts.lib.checks.verdict;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import scripts.lib.core.cli.Cli;

/**
 * The one rule by which every command combines its findings. A proved anomaly outweighs missing evidence, and missing
 * evidence outweighs a program or an objective that failed while every check passed.
 */
public final class VerdictRule {
    private Result worstCheck = Result.PASS;
    private int otherExitCode = Cli.OK;

    public static VerdictRule of(Collection<? extends Verdict<?>> verdicts) {
        return new VerdictRule().addAll(verdicts);
    }

    public VerdictRule add(Result result) {
        worstCheck = Collections.max(List.of(worstCheck, result));
        return this;
    }

    public VerdictRule addAll(Collection<? extends Verdict<?>> verdicts) {
        verdicts.forEach(verdict -> add(verdict.result()));
        return this;
    }

    public VerdictRule failIf(boolean hasAnomaly) {
        return hasAnomaly ? add(Result.FAIL) : this;
    }

    public VerdictRule doubtIf(boolean lacksEvidence) {
        return lacksEvidence ? add(Result.INCOMPLETE) : this;
    }

    /** Adds the exit code of something that isn't a check, such as the user's program. The first failure counts. */
    public VerdictRule otherwiseExitWith(int exitCode) {
        otherExitCode = otherExitCode == Cli.OK ? exitCode : otherExitCode;
        return this;
    }

    public Result result() {
        return worstCheck == Result.PASS && otherExitCode != Cli.OK ? Result.FAIL : worstCheck;
    }

    public int exitCode() {
        return worstCheck == Result.PASS ? otherExitCode : worstCheck.exitCode;
    }
}
