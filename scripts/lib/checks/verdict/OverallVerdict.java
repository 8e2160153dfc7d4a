package scripts.lib.checks.verdict;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import scripts.lib.checks.verdict.Verdict.Result;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TerminalWidth;

/** Combines the verdicts of a command into its last line, which scripts read instead of the exit code. */
public final class OverallVerdict {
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

    /** Adds sentences about traffic that no check covers. They don't change the result. */
    public void addUnchecked(List<String> sentences) {
        unchecked.addAll(sentences);
    }

    /** A program that failed turns a PASS into a FAIL, but the checks take precedence otherwise. */
    public void setProgramFailure(String clause) {
        programFailure = clause;
    }

    /** Returns true if there is something to say besides the verdicts. */
    boolean hasRemarks() {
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
        String[] resultAndSentence = describeResult().split(": ", 2);
        List<String> clauses = new ArrayList<>(List.of(resultAndSentence[1].split("; ")));
        if (!unchecked.isEmpty()) {
            // The limit matters most in a PASS, so there it comes before any clause that may be left out.
            clauses.add(
                    resultAndSentence[0].equals(Result.PASS.name()) ? 1 : clauses.size(),
                    "some traffic wasn't checked");
        }

        List<String> lines = new ArrayList<>(unchecked);
        lines.addAll(LastLine.of(resultAndSentence[0], String.join("; ", clauses) + ".", clauses));
        return lines;
    }

    private String describeResult() {
        if (!with(Result.FAIL).isEmpty()) {
            return "FAIL: " + describeFirstOf(Result.FAIL, "failed");
        }
        if (!with(Result.INCOMPLETE).isEmpty()) {
            return "INCOMPLETE: " + describeFirstOf(Result.INCOMPLETE, "didn't reach a result");
        }
        if (!doubts.isEmpty()) {
            return "INCOMPLETE: " + String.join("; ", doubts);
        }

        List<String> clauses = new ArrayList<>();
        clauses.add(verdicts.size() == 1 ? verdicts.get(0).headline() : "all " + verdicts.size() + " checks passed");
        verdicts.forEach(verdict -> clauses.addAll(verdict.notices()));
        String passed = String.join("; ", clauses);
        return programFailure.isEmpty() ? "PASS: " + passed : "FAIL: " + programFailure + ", although " + passed;
    }

    private String describeFirstOf(Result result, String whatOthersDid) {
        Verdict<?> first = with(result).get(0);
        List<String> clauses = new ArrayList<>(first.mainClauses());

        int others = with(result).size() - 1;
        if (others > 0) {
            clauses.add(Quantity.plain(others, "other check") + " " + whatOthersDid);
        }
        return String.join("; ", clauses);
    }

    private List<Verdict<?>> with(Result result) {
        return verdicts.stream()
                .filter(verdict -> verdict.outcome().result() == result)
                .toList();
    }
}
