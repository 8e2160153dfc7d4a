package scripts.lib.analysis.outage;

import java.util.*;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import scripts.lib.faults.timeline.FaultTimeline;

/**
 * When the messages to a partition, or to all of them, were sent, and when each came to an end, in microseconds.
 *
 * <p>A message that ended without an acknowledgement, such as one that expired, was waited for all the same, until
 * another one is acknowledged.
 */
final class SendTimes {
    static final long NEVER = FaultTimeline.NEVER;

    private final Times acked = new Times();
    private final Times unanswered = new Times();
    private long offsetAt;
    private long offset = -1;

    /** A time in which messages waited. @param previous the acknowledgement before, or where the observation began */
    record Wait(long from, long to, boolean ended, long previous) {
        long length() {
            return to - from;
        }
    }

    /** Waits in the order of time, made whenever somebody goes through them: there may be millions. */
    interface Waits {
        Stream<Wait> stream();

        /** Returns those that lasted after a moment. Those of messages are found without going through all. */
        default Stream<Wait> after(long at) {
            return stream().filter(wait -> wait.to() > at).sorted(Comparator.comparingLong(Wait::from));
        }

        /** Returns waits that are searched by time. They may overlap, if they come from several writers. */
        static Waits of(Stream<Wait> unsorted) {
            List<Wait> all =
                    unsorted.sorted(Comparator.comparingLong(Wait::from)).toList();
            long longest = all.stream().mapToLong(Wait::length).max().orElse(0);
            return new Waits() {
                @Override
                public Stream<Wait> stream() {
                    return all.stream();
                }

                @Override
                public Stream<Wait> after(long at) {
                    return TimeIndex.after(all, at - longest, Wait::from).stream()
                            .filter(wait -> wait.to() > at);
                }
            };
        }

        /** Returns these, and one that began later, if there is one. */
        default Waits and(Optional<Wait> last) {
            Waits before = this;
            return new Waits() {
                @Override
                public Stream<Wait> stream() {
                    return Stream.concat(before.stream(), last.stream());
                }

                @Override
                public Stream<Wait> after(long at) {
                    return Stream.concat(before.after(at), last.stream().filter(wait -> wait.to() > at));
                }
            };
        }
    }

    void acknowledged(long sent, long at) {
        acked.add(sent, at);
    }

    /** Notes the offset of an acknowledged message. */
    void written(long offset, long at) {
        if (at < offsetAt) return;
        this.offset = at == offsetAt ? Math.max(offset, this.offset) : offset; // of a batch, the last one
        offsetAt = at;
    }

    /** Returns the offset of the message that was acknowledged last; -1 if that is unknown. */
    long lastOffset() {
        return offset;
    }

    void unanswered(long sent, long at) {
        unanswered.add(sent, at);
    }

    /** Returns how often something was acknowledged; what was at once, such as a copy of an event, counts once. */
    int acknowledgements() {
        acked.sort();
        return (int) IntStream.range(0, acked.count)
                .filter(i -> i == 0 || acked.to[i] != acked.to[i - 1])
                .count();
    }

    /** Returns whether anything was acknowledged after one time and until another. */
    boolean isAcknowledged(long after, long until) {
        acked.sort();
        return acked.countEnded(until) > acked.countEnded(after);
    }

    long lastAcknowledgement() {
        return Arrays.stream(acked.to, 0, acked.count).max().orElse(0);
    }

    /** Returns when the newest of the acknowledged messages was sent. */
    long lastAcknowledgedSend() {
        return Arrays.stream(acked.from, 0, acked.count).max().orElse(0);
    }

    /** Returns when the first acknowledged message after a moment was sent; NEVER without any. */
    long firstAcknowledgedSend(long after) {
        return Arrays.stream(acked.from, 0, acked.count)
                .filter(sent -> sent > after)
                .min()
                .orElse(NEVER);
    }

    /** Returns when the first of the unanswered messages was sent. */
    long firstUnansweredSend() {
        return Arrays.stream(unanswered.from, 0, unanswered.count).min().orElse(NEVER);
    }

    /** Returns the mean time between two acknowledgements. */
    double interval() {
        int times = acknowledgements();
        return times < 2 ? 0 : (lastAcknowledgement() - acked.to[0]) / (times - 1.0);
    }

    /**
     * Returns the waits that ended, as the producer measures them: from the acknowledgement before, or from when the
     * first of the messages that were outstanding was sent. Nothing counts before {@code begin}.
     */
    Waits waits(long begin) {
        return new Waits() {
            @Override
            public Stream<Wait> stream() {
                return after(Long.MIN_VALUE);
            }

            @Override
            public Stream<Wait> after(long at) {
                acked.sort();
                unanswered.sort();
                return IntStream.range(acked.countEnded(at), acked.count)
                        .mapToObj(i -> ended(i, i == 0 ? begin : acked.to[i - 1]))
                        .filter(wait -> wait.length() > 0);
            }
        };
    }

    private Wait ended(int i, long previous) {
        int open = i == 0 ? 0 : unanswered.countEnded(previous);
        long from = Math.max(previous, Math.min(acked.from[i], unanswered.outstandingSince(open)));
        return new Wait(from, acked.to[i], true, previous);
    }

    /**
     * Returns since when a message is waited for that ended without an acknowledgement, if nothing was acknowledged
     * since then; NEVER if there is none.
     */
    long waitingSince() {
        long last = lastAcknowledgement();
        unanswered.sort();
        return Math.max(last, unanswered.outstandingSince(unanswered.countEnded(last)));
    }

    /**
     * Two times of each message, without an object a message: there may be millions.
     *
     * <p>They are sorted each by itself. When as many messages have ended as were sent first, none is outstanding until
     * the next one is sent; when fewer have, one still is. So it does not matter which of them ended.
     */
    private static final class Times {
        private long[] from = new long[16];
        private long[] to = new long[16];
        private int count;
        private int sorted;

        void add(long from, long to) {
            if (count == this.to.length) {
                this.to = Arrays.copyOf(this.to, count + count / 2);
                this.from = Arrays.copyOf(this.from, count + count / 2);
            }
            this.to[count] = to;
            this.from[count++] = Math.min(from, to);
        }

        void sort() {
            if (sorted == count) return;
            Arrays.sort(from, 0, count);
            Arrays.sort(to, 0, count);
            sorted = count;
        }

        int countEnded(long at) {
            int ended = 0;
            for (int end = count; ended < end; ) {
                int middle = (ended + end) >>> 1;
                if (to[middle] <= at) {
                    ended = middle + 1;
                } else {
                    end = middle;
                }
            }
            return ended;
        }

        /** Returns since when a message is outstanding after so many have ended; NEVER if there is none. */
        long outstandingSince(int ended) {
            return ended < count ? from[ended] : NEVER;
        }
    }
}
