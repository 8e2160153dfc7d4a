package scripts.lib.cluster.probe;

import java.util.Locale;
import scripts.lib.core.events.EventFields;

/**
 * One question's answer.
 *
 * @param node the broker that was asked, or {@link #NO_NODE}
 */
public record ProbeAnswer(String question, int node, Result result, long ms, Offsets offsets) {
    /** The check isn't about one broker. Zero can't stand for that, because it is a valid broker ID. */
    public static final int NO_NODE = -1;

    public enum Outcome {
        OK,
        FAILS,
        HANGS,
        NOT_ASKED;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** @param error the exception's name, if it fails */
    public record Result(Outcome outcome, String error, ProbeDetail detail) {
        public Result(Outcome outcome, String error, String text) {
            this(outcome, error, new ProbeDetail.Verbatim(text));
        }
    }

    /**
     * The offset of the acknowledged record, and the high watermark of its partition as reading found it; -1: unknown.
     */
    public record Offsets(long acknowledged, long highWatermark) {
        public static final Offsets NONE = new Offsets(-1, -1);

        boolean areKnown() {
            return acknowledged >= 0 && highWatermark >= 0;
        }
    }

    static ProbeAnswer notAsked(String question, ProbeDetail why) {
        return new ProbeAnswer(question, NO_NODE, new Result(Outcome.NOT_ASKED, null, why), 0, Offsets.NONE);
    }

    ProbeAnswer withDetail(ProbeDetail detail) {
        return new ProbeAnswer(question, node, new Result(outcome(), error(), detail), ms, offsets);
    }

    ProbeAnswer withOffsets(long acknowledged, long highWatermark) {
        return new ProbeAnswer(question, node, result, ms, new Offsets(acknowledged, highWatermark));
    }

    public Outcome outcome() {
        return result.outcome;
    }

    public boolean isOk() {
        return outcome() == Outcome.OK;
    }

    public String error() {
        return result.error;
    }

    /** Returns whether it failed with an exception of this beginning or end of its name. */
    boolean failedWith(String part) {
        return error() != null && (error().startsWith(part) || error().endsWith(part));
    }

    public String detail() {
        return result.detail.describe(ProbeDetail.ENGLISH);
    }

    /** Returns whether a record was acknowledged that no consumer may see yet. */
    public boolean isInvisible() {
        return offsets.areKnown() && offsets.acknowledged >= offsets.highWatermark;
    }

    /** Returns the fields of the event {@code probe}. */
    Object[] fields() {
        return new EventFields()
                .with("question", question)
                .with("node", node == NO_NODE ? null : node)
                .with("outcome", outcome().toString())
                .with("error", error())
                .with("ms", ms)
                .with("detail", detail())
                .with("offset", known(offsets.acknowledged))
                .with("highWatermark", known(offsets.highWatermark))
                .with("visible", offsets.areKnown() ? !isInvisible() : null)
                .toArray();
    }

    private static Long known(long offset) {
        return offset < 0 ? null : (Long) offset;
    }
}
