package scripts.lib.experiments.matrix;

import static scripts.lib.experiments.matrix.MatrixText.count;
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
                .collect(Collectors.joining(" "));
    }

    private static String describe(ProcessingMode mode, MatrixRuns runs) {
        if (runs.isEmpty()) return "";
        int failed = runs.where(run -> run.hasFailed()).size();
        String inRuns = "In " + count(runs.size(), "run");
        String skipped = count(runs.sum(SKIPPED), "record");
        String repeated = count(runs.sum(TWICE), "record");
        if (runs.cell().isOfOwnGroup()) {
            return inRuns + ", your consumer group skipped " + skipped + " and received " + repeated
                    + " more than once.";
        }

        String output = " It wrote " + count(runs.sum(OUTPUT_TWICE), "duplicate") + " to its output topic.";
        String violation = " The group violated this mode's guarantee in " + count(failed, "run")
                + ". Investigate each violation.";
        return inRuns + ", the " + mode + " group skipped " + skipped + " and processed " + repeated + " twice."
                + (mode.hasOutput() ? output : "")
                + (failed == 0 ? "" : violation);
    }

    /** Compares the faults under the settings that were run with most of them. */
    private String onFaults() {
        return mediansByFault().entrySet().stream()
                .max(Comparator.comparing(setting -> setting.getValue().size()))
                .map(setting -> "With " + setting.getKey().settings() + ", the longest stall was "
                        + list(setting.getValue()) + ". These times are medians, measured with "
                        + describeTimeouts(setting.getKey()) + ".")
                .orElse("");
    }

    private static String describeTimeouts(MatrixCell cell) {
        return cell.timeouts().equals("found") ? "the running cluster's timeouts" : cell.timeouts() + " timeouts";
    }

    private String onProtocols() {
        return compare(
                PROTOCOL,
                "consumer",
                "classic",
                "With the consumer protocol, the longest stall was %.2f times as long as with the classic protocol"
                        + " (median of %s, range %.2f to %.2f).");
    }
}
