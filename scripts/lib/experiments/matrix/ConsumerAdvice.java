package scripts.lib.experiments.matrix;

import static scripts.lib.experiments.matrix.Measure.*;
import static scripts.lib.experiments.matrix.Setting.*;

import java.util.*;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.clients.group.ProcessingMode;

/** Says what follows from the runs with consumer groups. */
final class ConsumerAdvice extends MatrixAdvice {
    ConsumerAdvice(Map<MatrixCell, MatrixRuns> cells) {
        super(cells, LONGEST_STALL);
    }

    @Override
    Stream<String> parts() {
        return Stream.of(onModes(), onFaults(), onProtocols());
    }

    /** Says for each mode what it skipped and repeated, over all faults. */
    private String onModes() {
        return Stream.of(ProcessingMode.values())
                .map(mode -> describe(mode, runs(cell -> cell.mode() == mode).complete()))
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; "));
    }

    private static String describe(ProcessingMode mode, MatrixRuns runs) {
        if (runs.isEmpty()) return "";
        int failed = runs.where(run -> run.verdict().equals("fail")).size();
        if (runs.cell().isOfOwnGroup()) {
            return "your group skipped " + runs.sum(SKIPPED) + " records and was delivered " + runs.sum(TWICE)
                    + " more than once in " + runs.size() + " runs";
        }
        return mode + " skipped " + runs.sum(SKIPPED) + " records and processed " + runs.sum(TWICE) + " twice in "
                + runs.size() + " runs"
                + (mode.hasOutput() ? ", and wrote " + runs.sum(OUTPUT_TWICE) + " twice to its output" : "")
                + (failed == 0 ? "" : " (" + failed + " runs broke what the mode promises: look at these)");
    }

    /** Compares the faults under the settings that were run with most of them. */
    private String onFaults() {
        return mediansByFault().entrySet().stream()
                .max(Comparator.comparing(setting -> setting.getValue().size()))
                .map(setting -> "with " + setting.getKey().settings() + " and "
                        + setting.getKey().timeouts() + " timeouts the longest stall was " + list(setting.getValue())
                        + " (medians)")
                .orElse("");
    }

    private String onProtocols() {
        return compare(
                PROTOCOL,
                "consumer",
                "classic",
                "with the consumer protocol the longest stall was %.2f times as long as with the classic one"
                        + " (median of %d combinations, %.2f to %.2f)");
    }
}
