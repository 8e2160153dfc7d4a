package scripts.lib.analysis.outage;

import static scripts.lib.faults.timeline.FaultTimeline.NEVER;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The waits of one partition, and the times at which it acknowledged or delivered records. */
public final class Track {
    final Spans progress = new Spans();
    private List<Wait> waits = new ArrayList<>();
    private boolean isSorted = true;

    void add(Wait wait) {
        waits.add(wait);
        isSorted = false;
        if (wait.ended()) {
            progress.add(wait.to(), wait.to());
        }
    }

    /** Returns the waits in chronological order. One that lies within another writer's wait is left out. */
    public List<Wait> waits() {
        if (!isSorted) {
            waits.sort(Comparator.comparingLong(Wait::from)
                    .thenComparing(Wait::to, Comparator.reverseOrder())
                    .thenComparing(wait -> !wait.ended()));
            List<Wait> outermost = new ArrayList<>();
            for (Wait wait : waits) {
                if (outermost.isEmpty() || wait.to() > outermost.getLast().to()) {
                    outermost.add(wait);
                }
            }

            waits = outermost;
            isSorted = true;
        }

        return waits;
    }

    /** Returns the waits that end after this time. */
    public List<Wait> after(long at) {
        return TimeIndex.after(waits(), at, Wait::to);
    }

    /** Returns the latest time at which a wait can have ended, or {@code NEVER}. */
    long latestEnd(Wait wait) {
        return wait.ended() ? wait.to() : progress.next(wait.to());
    }

    Range lengthOf(Wait wait) {
        return new Range(wait.length(), Range.between(wait.from(), latestEnd(wait)), Range.Lack.END_OF_STALL);
    }

    /** Returns the time of the latest progress, or Long.MIN_VALUE. */
    public long lastProgress() {
        return progress.previous(NEVER);
    }
}
