package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.List;

/** A number by which runs are compared: what was lost, and how long clients waited. */
record KeyFigure(String value, String label) {
    private static final long NOTICEABLE_US = 1_000_000;

    static List<KeyFigure> of(RunModel run, ReportTranslator words) {
        List<KeyFigure> figures = new ArrayList<>();
        CheckResults results = new CheckResults(run, words);
        if (results.isDeliveryChecked()) {
            long lost = results.lost();
            figures.add(new KeyFigure(words.number(lost), words.say("{0|record|records} lost", lost)));
        } else if (run.acks.count() > 0) {
            long count = run.acks.count();
            figures.add(new KeyFigure(words.number(count), words.say("{0|record|records} acknowledged", count)));
        }
        if (run.faults.isEmpty() && !run.consumers.faults().isEmpty()) {
            double stall = run.consumers.longestStall();
            String longest = stall == 0 ? words.say("not known") : words.duration(stall);
            figures.add(new KeyFigure(longest, words.say("longest time that records waited for a consumer")));
        } else if (run.acks.count() > 0) {
            figures.add(new KeyFigure(longestGap(run, words), words.say("longest time without any acknowledgement")));
        }
        return figures;
    }

    StatusLine asCheck() {
        return new StatusLine(Severity.NONE, value + " " + label);
    }

    private static String longestGap(RunModel run, ReportTranslator words) {
        long ended = run.gaps.inOrder().mapToLong(LongestGaps.Gap::length).max().orElse(0);
        long longest = Math.max(ended, run.producers.silence(run.to));
        boolean isReported = ended >= NOTICEABLE_US || longest >= run.leastGap() * 1e6;
        return isReported ? words.duration(longest / 1e6) : words.say("under {0} s", run.leastGap());
    }
}
