package scripts.crashtest.story;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;

/**
 * What happened to one record. No text is escaped.
 *
 * @param occasion names the fault in a list of others with the same story
 */
public record Story(int input, String headline, String occasion, List<Line> lines, Signature signature) {
    private static final int MAX_KEPT_LAST_LINES = 6;

    /** A line without a result is a remark between the calls. */
    public record Line(String number, String text, String result) {
        public static Line remark(String text) {
            return new Line("", text, "");
        }
    }

    /**
     * Replaces the middle of the lines with a remark, so that at most this many remain.
     *
     * @param remark receives the number of omitted lines
     */
    public static List<Line> shorten(List<Line> lines, int limit, IntFunction<String> remark) {
        if (lines.size() <= limit) {
            return lines;
        }

        int keptLast = Math.min(MAX_KEPT_LAST_LINES, limit / 2);
        int keptFirst = limit - keptLast - 1;
        List<Line> kept = new ArrayList<>(lines.subList(0, keptFirst));
        kept.add(Line.remark(remark.apply(lines.size() - keptFirst - keptLast)));
        kept.addAll(lines.subList(lines.size() - keptLast, lines.size()));
        return kept;
    }

    /**
     * @param mechanisms those that fit the evidence, or none if no known one does
     * @param detail is present if the record's own calls are known, and then tells two bugs with one mechanism apart
     */
    public record Signature(Set<Mechanism> mechanisms, Optional<Object> detail) {
        public boolean isProved() {
            return mechanisms.size() == 1;
        }

        /** Returns true if a story that is at most as precise as this one doesn't show another bug. */
        public boolean covers(Signature other) {
            boolean mayBeSame = detail.isEmpty() || other.detail.isEmpty() || detail.equals(other.detail);
            return equals(other) || (mayBeSame && !Collections.disjoint(mechanisms, other.mechanisms));
        }
    }
}
