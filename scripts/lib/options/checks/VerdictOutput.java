package scripts.lib.options.checks;

import java.io.PrintWriter;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Option;
import scripts.lib.checks.verdict.OverallVerdict;
import scripts.lib.checks.verdict.ShortVerdict;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TerminalWidth;

/** Prints verdicts. A terminal gets the short form unless --long is set, and a pipe or a file gets the full tables. */
public final class VerdictOutput {
    @Option(
            names = "--long",
            description = "Show the detailed results instead of a summary. Detailed results are the default if the"
                    + " output isn't a terminal.")
    boolean detailed;

    private final OverallVerdict overall = new OverallVerdict();
    private boolean hasPrintedShortForm;

    /** Adds sentences about traffic that no check covers. Call this before the last verdict is printed. */
    public void addUnchecked(List<String> sentences) {
        overall.addUnchecked(sentences);
    }

    /** Prints all verdicts of a command. The short form ends with the worst one, which decides the exit code. */
    public void printAll(Cli.Common common, List<? extends Verdict<?>> verdicts) {
        Comparator<Verdict<?>> worstLast =
                Comparator.comparing(verdict -> verdict.outcome().result());
        List<? extends Verdict<?>> ordered =
                isShort(common) ? verdicts.stream().sorted(worstLast).toList() : verdicts;

        ordered.forEach(verdict -> print(common, verdict));
        if (!isShort(common) || overall.hasRemarks()) {
            finish(common);
        }
    }

    /** Prints one of several verdicts as soon as it is known. Call {@link #finish} after the last one. */
    public void print(Cli.Common common, Verdict<?> verdict) {
        overall.add(verdict);
        if (isShort(common)) {
            printShort(common.out, ShortVerdict.of(verdict));
        } else if (!common.json) {
            verdict.longForm(TerminalWidth.of(common.out)).forEach(common.out::println);
        }
    }

    /** Prints the only verdict of a command whose long form has sentences instead of tables. */
    public void printOnly(Cli.Common common, ShortVerdict shortForm, List<String> longForm) {
        if (isShort(common)) {
            printShort(common.out, shortForm);
        } else if (!common.json) {
            int width = TerminalWidth.of(common.out);
            longForm.forEach(line -> common.out.println(TerminalWidth.wrap(line, width)));
        }

        finish(common);
    }

    /** Prints the overall verdict, unless a single verdict has already said everything. */
    public void finish(Cli.Common common) {
        if (!common.json) {
            overall.print(common.out);
        }
    }

    private boolean isShort(Cli.Common common) {
        return !detailed && !common.json && TerminalWidth.of(common.out) != TerminalWidth.NO_LIMIT;
    }

    private void printShort(PrintWriter out, ShortVerdict verdict) {
        out.println(hasPrintedShortForm ? "" : "This is a summary. Use --long to see every count.");
        out.println(verdict.text(TerminalWidth.of(out)));
        hasPrintedShortForm = true;
    }
}
