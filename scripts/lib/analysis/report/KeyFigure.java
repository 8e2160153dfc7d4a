package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A formatted number that is used to compare runs, such as the count of lost records or the longest stall.
 *
 * @param heading names the figure in the same way for every run
 */
record KeyFigure(String value, String heading) {
    /** This count selects the general plural form in English and in Russian. */
    private static final long MANY = 5;

    /** Returns the run's record count followed by its longest stall. Figures that don't apply are omitted. */
    static List<KeyFigure> of(RunModel run, ReportTranslator translator) {
        List<KeyFigure> figures = new ArrayList<>();
        long acknowledged = run.acks.count();

        CheckResults results = new CheckResults(run.result(Optional.empty()), translator);
        if (results.isDeliveryChecked()) {
            long lost = results.lostRecords();
            figures.add(new KeyFigure(translator.number(lost), translator.translate("figure.lost", MANY)));
        } else if (acknowledged > 0) {
            String value = translator.number(acknowledged);
            figures.add(new KeyFigure(value, translator.translate("figure.acknowledged", MANY)));
        }

        if (run.timeline.nodeFaults().isEmpty() && !run.consumers.faults().isEmpty()) {
            double stallSeconds = run.consumers.longestStall();
            String value =
                    stallSeconds == 0 ? translator.translate("web.compare.unknown") : translator.duration(stallSeconds);
            figures.add(new KeyFigure(value, translator.translate("figure.consumer-stall")));
        } else if (acknowledged > 0) {
            String value = formatLongestWriteStall(run, translator);
            figures.add(new KeyFigure(value, translator.translate("figure.write-stall")));
        }
        return figures;
    }

    /** Producers don't report stalls below a threshold, so only an upper bound is known if they reported none. */
    private static String formatLongestWriteStall(RunModel run, ReportTranslator translator) {
        long longestCompletedUs =
                run.gaps.inOrder().mapToLong(LongestGaps.Gap::length).max().orElse(0);
        long longestUs = Math.max(longestCompletedUs, run.producers.silence(run.to));

        boolean isReported = longestCompletedUs > 0 || longestUs >= run.leastGap() * 1e6;
        return isReported
                ? translator.duration(longestUs / 1e6)
                : translator.translate("web.figure.under", run.leastGap());
    }
}
