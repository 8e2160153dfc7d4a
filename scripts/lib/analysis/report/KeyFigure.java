package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import scripts.lib.analysis.outage.OutageObjective.Figure;
import scripts.lib.analysis.outage.Range;

/**
 * A formatted number that is used to compare runs, such as the count of lost records or the longest stall.
 *
 * @param heading names the figure in the same way for every run
 * @param seconds is negative unless the figure is a stall
 */
record KeyFigure(String value, String heading, double seconds) {
    /** This count selects the general plural form in English and in Russian. */
    private static final long MANY = 5;

    /** Returns the run's record count followed by its longest stall. Figures that don't apply are omitted. */
    static List<KeyFigure> of(RunModel run, ReportTranslator translator) {
        List<KeyFigure> figures = new ArrayList<>();
        long acknowledged = run.acks.count();

        CheckResults results = new CheckResults(run.result(Optional.empty()), translator);
        if (results.isDeliveryChecked()) {
            long lost = results.lostRecords();
            figures.add(new KeyFigure(translator.number(lost), translator.translate("figure.lost", MANY), -1));
        } else if (acknowledged > 0) {
            String value = translator.number(acknowledged);
            figures.add(new KeyFigure(value, translator.translate("figure.acknowledged", MANY), -1));
        }

        boolean hitsOnlyMembers =
                run.timeline.nodeFaults().isEmpty() && !run.consumers.faults().isEmpty();
        if (hitsOnlyMembers || run.analysis().findings.haveConsumers()) {
            Range stall = run.analysis().longestConsumerStall();
            figures.add(new KeyFigure(
                    format(stall, translator), translator.translate("figure.consumer-stall"), stall.least() / 1e6));
        }
        if (!hitsOnlyMembers && !run.analysis().writes.writers.isEmpty()) {
            String value = formatLongestWriteStall(run, translator);
            figures.add(new KeyFigure(
                    value,
                    translator.translate("figure.write-stall"),
                    run.analysis().writes.longestStall().least() / 1e6));
        }
        return figures;
    }

    private static String formatLongestWriteStall(RunModel run, ReportTranslator translator) {
        Range stall = run.outages().stream()
                .map(outage -> outage.figure(Figure.STALL))
                .reduce(run.analysis().writes.longestStall(), Range::max);
        if (stall.least() == 0) {
            return stall.isClose()
                    ? translator.translate("web.writes.no-stall")
                    : translator.translate("web.compare.unknown");
        }

        return format(stall, translator);
    }

    private static String format(Range stall, ReportTranslator translator) {
        if (stall.least() == 0) {
            return translator.translate("web.compare.unknown");
        }

        String duration = translator.duration(stall.least() / 1e6);
        return stall.isClose() ? duration : translator.translate("web.bars.at-least", duration);
    }
}
