package scripts.lib.experiments.matrix;

import java.util.*;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.core.util.Spread;
import scripts.lib.experiments.matrix.MatrixCell.Fault;

/** Says what follows from the runs, with figures, without causes that were not measured or runs that were not done. */
abstract class MatrixAdvice {
    private static final int MOST_SENTENCES = 3;

    final Map<MatrixCell, MatrixRuns> cells;
    private final Measure wait;

    /** @param wait the time by which combinations are compared */
    MatrixAdvice(Map<MatrixCell, MatrixRuns> cells, Measure wait) {
        this.cells = cells;
        this.wait = wait;
    }

    /** Returns what there is to say, the most important first; empty where there is nothing. */
    abstract Stream<String> parts();

    List<String> sentences() {
        return parts().filter(text -> !text.isEmpty())
                .limit(MOST_SENTENCES)
                .map(MatrixAdvice::sentence)
                .toList();
    }

    static String sentence(String text) {
        return Character.toUpperCase(text.charAt(0)) + text.substring(1) + ".";
    }

    MatrixRuns runs(Predicate<MatrixCell> condition) {
        return new MatrixRuns(cells.values().stream()
                .filter(runs -> condition.test(runs.cell()))
                .flatMap(runs -> runs.all().stream())
                .toList());
    }

    /** Returns the median wait under each fault, for each setting that was run with several of them. */
    Map<MatrixCell, Map<Fault, Double>> mediansByFault() {
        Map<MatrixCell, Map<Fault, Double>> bySetting = new LinkedHashMap<>();
        cells.forEach((cell, runs) -> runs.median(wait)
                .ifPresent(median -> bySetting
                        .computeIfAbsent(
                                cell.with(Setting.FAULT, Fault.KILL_LEADER), setting -> new EnumMap<>(Fault.class))
                        .put(cell.fault(), median)));
        bySetting.values().removeIf(medians -> medians.size() == 1);
        return bySetting;
    }

    static String list(Map<Fault, Double> medians) {
        return medians.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .map(median -> String.format(Locale.ROOT, "%s %.2f s", median.getKey(), median.getValue()))
                .collect(Collectors.joining(", "));
    }

    /**
     * Compares combinations that differ only in a setting.
     *
     * @param text a format for how many times as long they waited with the one value as with the other: the median, of
     *     how many combinations, the least and the most
     */
    String compare(Setting setting, String value, String other, String text) {
        List<Double> ratios = new ArrayList<>();
        cells.forEach((cell, runs) -> {
            MatrixRuns others = cells.getOrDefault(cell.with(setting, other), new MatrixRuns(List.of()));
            Set<Long> sessions = Set.copyOf(runs.values(Measure.SESSION));
            if (value.equals(cell.values().get(setting))
                    && sessions.equals(Set.copyOf(others.values(Measure.SESSION)))) {
                runs.median(wait).ifPresent(time -> others.median(wait).ifPresent(than -> ratios.add(time / than)));
            }
        });
        return Spread.of(ratios.stream().mapToDouble(Double::doubleValue))
                .map(ratio -> String.format(Locale.ROOT, text, ratio.median(), ratio.count(), ratio.min(), ratio.max()))
                .orElse("");
    }
}
