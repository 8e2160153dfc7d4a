package scripts.lib.checks.verdict;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TerminalWidth;

/** Combines the verdicts of a command into its last line, which scripts read instead of the exit code. */
public final class OverallVerdict {
    /** @param clauses the most important first */
    private record Summary(Result result, List<String> clauses) {}

    private final List<Verdict<?>> verdicts = new ArrayList<>();
    private final List<String> doubts = new ArrayList<>();
    private final List<String> unchecked = new ArrayList<>();
    private String programFailure = "";

    public void add(Verdict<?> verdict) {
        verdicts.add(verdict);
    }

    /** Adds a clause that explains why the run can't pass, although no check is affected. */
    public void addDoubt(String clause) {
        doubts.add(clause);
    }

    /** Adds sentences about traffic that no check covers. A verdict decides whether it prevents a pass. */
    public void addUnchecked(List<String> sentences) {
        unchecked.addAll(sentences);
    }

    /** A program that failed turns a PASS into a FAIL, but the checks take precedence otherwise. */
    public void setProgramFailure(String clause) {
        programFailure = clause;
    }

    /** Returns true if there is something to say besides the verdicts. */
    public boolean hasRemarks() {
        return !doubts.isEmpty() || !unchecked.isEmpty() || !programFailure.isEmpty();
    }

    /** Prints the line, unless it would only repeat the last line of a single verdict. */
    public void print(PrintWriter out) {
        if (hasRemarks() || verdicts.size() > 1) {
            lines().forEach(line -> out.println(TerminalWidth.wrap(Cli.printable(line), TerminalWidth.of(out))));
        }
    }

    /** Returns the details, if there are any, followed by the last line. */
    List<String> lines() {
        Summary summary = summarize();
        List<String> clauses = new ArrayList<>(summary.clauses);
        Optional<String> caveat = unchecked.isEmpty() ? Optional.empty() : Optional.of("some traffic wasn't checked");
        if (summary.result != Result.PASS) {
            // In a FAIL or an INCOMPLETE, the findings matter more, so the caveat may be left out.
            caveat.ifPresent(clauses::add);
            caveat = Optional.empty();
        }

        List<String> lines = new ArrayList<>(unchecked);
        lines.addAll(LastLine.of(summary.result.name(), String.join("; ", clauses), clauses, caveat));
        return lines;
    }

    /** @param programExitCode is returned if every check has passed */
    public int exitCode(int programExitCode) {
        return checks().otherwiseExitWith(programExitCode).exitCode();
    }

    public boolean hasOnlyPassedChecks() {
        return VerdictRule.of(verdicts).result() == Result.PASS;
    }

    private VerdictRule checks() {
        return new VerdictRule().addAll(verdicts).doubtIf(!doubts.isEmpty());
    }

    private Summary summarize() {
        Result result = checks().result();
        if (result == Result.FAIL) {
            return summarizeFirstOf(result, "failed");
        }
        if (result == Result.INCOMPLETE) {
            return with(result).isEmpty()
                    ? new Summary(result, doubts)
                    : summarizeFirstOf(result, "didn't reach a result");
        }

        String passed = verdicts.size() == 1 ? verdicts.get(0).headline() : "all " + verdicts.size() + " checks passed";
        List<String> clauses = new ArrayList<>();
        clauses.add(programFailure.isEmpty() ? passed : programFailure + ", although " + passed);
        verdicts.forEach(verdict -> clauses.addAll(verdict.notices()));
        return new Summary(programFailure.isEmpty() ? Result.PASS : Result.FAIL, clauses);
    }

    private Summary summarizeFirstOf(Result result, String whatOthersDid) {
        List<String> clauses = new ArrayList<>(with(result).get(0).mainClauses());

        int others = with(result).size() - 1;
        if (others > 0) {
            clauses.add(Quantity.plain(others, "other check") + " " + whatOthersDid);
        }
        return new Summary(result, clauses);
    }

    private List<Verdict<?>> with(Result result) {
        return verdicts.stream()
                .filter(verdict -> verdict.outcome().result() == result)
                .toList();
    }
}
