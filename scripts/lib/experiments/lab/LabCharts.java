package scripts.lib.experiments.lab;

import java.time.*;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.*;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.*;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import scripts.lib.analysis.outage.Gap;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.report.AckRate;
import scripts.lib.analysis.report.ReportRun;
import scripts.lib.core.cli.Markdown;
import scripts.lib.core.cli.Messages;
import scripts.lib.teaching.notebook.Chart;
import scripts.lib.teaching.notebook.PhaseChart;
import scripts.lib.teaching.notebook.RateChart;

/** Makes the charts of a run: acknowledgements over time, and the phases of the longest gap of each fault. */
final class LabCharts {
    /** Points of a chart that can still be told apart. */
    private static final int POINTS = 60;

    /** Outages that are drawn. */
    private static final int OUTAGES = 12;
    /**
     * After an outage all that has waited is acknowledged at once. From so many times the usual on, such a point would
     * flatten all others, and is cut off.
     */
    private static final int BURST = 4;

    private final Messages words;

    LabCharts(Messages words) {
        this.words = words;
    }

    /** A chart, and what it means in Markdown. */
    record Explained(Chart chart, String meaning) {}

    /** Returns nothing when nothing was acknowledged and nothing broken. */
    List<Explained> of(ReportRun run) {
        List<Outage> outages = run.outages().outages();
        return Stream.of(rate(run.rate(), outages), phases(outages))
                .flatMap(Optional::stream)
                .toList();
    }

    // ---- The charts ----

    private Optional<Explained> rate(AckRate acks, List<Outage> outages) {
        int whole = acks.records().length - 1; // the last one would seem to be a fall
        int together = Math.max(1, (whole + POINTS - 1) / POINTS);
        if (whole / together < 2) return Optional.empty();
        long first = acks.from().toEpochMilli();
        long width = together * acks.binSeconds();
        double[] rate = IntStream.range(0, whole / together)
                .mapToDouble(point -> sum(acks.records(), point * together, together) / width)
                .toArray();
        double most = Arrays.stream(rate).max().orElse(1);
        long top = top(rate, most);
        double last = (double) width * (rate.length - 1); // after it, the curve has ended
        List<RateChart.Mark> marks = outages.stream()
                .limit(OUTAGES)
                .map(outage -> new RateChart.Mark(outage.number(), Math.min(second(outage, first), last)))
                .toList();
        List<String> said = new ArrayList<>(List.of(words.text("charts.rate-means", width)));
        if (most > top) said.add(words.text("charts.rate-cut", top, most));
        if (!outages.isEmpty()) said.add(words.text("charts.rate-faults", faults(outages, first)));
        RateChart.Names names = new RateChart.Names(
                words.text("charts.rate"), words.text("charts.seconds"), words.text("charts.per-second"));
        return Optional.of(new Explained(
                new RateChart(names, width, rate, top, marks), Markdown.sentence(String.join(" ", said))));
    }

    private static double second(Outage outage, long first) {
        return (outage.fault().applied().toEpochMilli() - first) / 1e3;
    }

    private static double sum(long[] records, int from, int count) {
        return Arrays.stream(records, from, from + count).sum();
    }

    private static long top(double[] rate, double most) {
        double[] flowing = Arrays.stream(rate).filter(r -> r > 0).sorted().toArray();
        int count = flowing.length; // at least one, for there are acknowledgements
        double usual = (flowing[(count - 1) / 2] + flowing[count / 2]) / 2;
        return (long) Math.ceil(most > BURST * usual ? 2 * usual : most * 1.1);
    }

    private String faults(List<Outage> outages, long first) {
        return outages.stream()
                .limit(OUTAGES)
                .map(outage -> words.text("charts.rate-fault", fault(outage), second(outage, first)))
                .collect(Collectors.joining("; "));
    }

    private String fault(Outage outage) {
        return words.text("charts.fault", outage.number(), outage.fault().in(words));
    }

    private Optional<Explained> phases(List<Outage> outages) {
        List<Outage> drawn = LabConclusion.longestOutages(outages, OUTAGES);
        if (drawn.isEmpty()) return Optional.empty();
        Chart chart = new PhaseChart(
                words.text("charts.gantt"), drawn.stream().map(this::phases).toList());
        return Optional.of(new Explained(chart, words.text("charts.gantt-means") + leftOut(outages, drawn)));
    }

    private PhaseChart.Row phases(Outage outage) {
        Gap gap = outage.worst();
        String title =
                words.text("charts.section", outage.number(), outage.fault().in(words), gap.name());
        List<PhaseChart.Bar> bars = new ArrayList<>();
        double begin = 0;
        for (Gap.Phase phase : Gap.Phase.values()) {
            Double ms = gap.phases().ms().get(phase);
            if (ms == null) continue;
            Instant from = moment(gap, begin);
            begin += ms;
            String name = words.text("charts.phase", words.text("phase." + phase), ms / 1e3);
            bars.add(new PhaseChart.Bar(kind(phase), name, from, moment(gap, begin)));
        }
        return new PhaseChart.Row(title, bars);
    }

    private static PhaseChart.Kind kind(Gap.Phase phase) {
        return switch (phase) {
            case QUORUM, OPEN -> PhaseChart.Kind.UNAVAILABLE;
            case ELECT -> PhaseChart.Kind.ELECTION;
            case ACK -> PhaseChart.Kind.ACKNOWLEDGEMENT;
            case BEFORE, LEAD, COMMIT, OWNER, RECORD -> PhaseChart.Kind.WAIT;
        };
    }

    /** Returns whole milliseconds, so that each phase begins where the one before it ended. */
    private static Instant moment(Gap gap, double ms) {
        return gap.from().plus(Math.round(ms * 1000), ChronoUnit.MICROS).truncatedTo(ChronoUnit.MILLIS);
    }

    private String leftOut(List<Outage> outages, List<Outage> drawn) {
        long all = outages.stream().filter(o -> o.worst() != null).count();
        return drawn.size() < all ? " " + words.text("charts.left-out", all, drawn.size()) : "";
    }
}
