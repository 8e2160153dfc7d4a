package scripts.crashtest.checks;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import scripts.crashtest.story.Story;

/** Something that a check has found. Texts may contain parts of records, and aren't escaped. */
public interface Finding {
    /** A proved anomaly. The sentence can become the last line, and the rows of the periods fail. */
    record Failure(String sentence, Set<Integer> periods) implements Finding {}

    /** Missing evidence, which keeps the run from passing. */
    record Doubt(String reason, boolean isEarlyEnd) implements Finding {
        public Doubt(String reason) {
            this(reason, false);
        }

        /** Says only that some faults didn't run. */
        public static Doubt earlyEnd(String reason) {
            return new Doubt(reason, true);
        }
    }

    /**
     * The counts for the table.
     *
     * @param subject begins the last line of a PASS, as in "All 100 input records reached invoices"
     */
    record Counts(Differences differences, String subject) implements Finding {}

    /** Explains a failure in a period, as far as the evidence proves it. */
    record Cause(int period, String text, Optional<Story> story) implements Finding {
        public Cause(int period, String text) {
            this(period, text, Optional.empty());
        }
    }

    /** Says what to change. The text names its own faults. */
    record Advice(String text) implements Finding {}

    /** A sign of why the application didn't work. It is shown if the run is incomplete or has stalled. */
    record Clue(String text) implements Finding {}

    /** A possible reason for a loss. It is shown only if neither a story nor an error in the log gives another. */
    record Guess(String text) implements Finding {}

    /** A step that repeats a failure more precisely than the period's own step does. The first one counts. */
    record RepeatStep(int period, String step) implements Finding {}

    /** One step has injected this many faults besides its first. */
    record FurtherFaults(long count) implements Finding {}

    record Note(String text) implements Finding {}

    /** A few words beside a period's row. */
    record RowNote(int period, String text) implements Finding {}

    /** A sentence that the last line of a PASS must contain. */
    record Caveat(String text) implements Finding {}

    /** Something that a PASS doesn't cover, and how to test it. */
    record Untested(String text, Origin origin) implements Finding {
        /** The limits are listed in this order, because the later ones apply to most runs. */
        public enum Origin {
            APPLICATION,
            COMPARISON,
            OPTIONS
        }

        /** Creates a limit that follows from what this application did. */
        public Untested(String text) {
            this(text, Origin.APPLICATION);
        }

        static Untested ofComparison(String text) {
            return new Untested(text, Origin.COMPARISON);
        }

        public static Untested ofOptions(String text) {
            return new Untested(text, Origin.OPTIONS);
        }
    }

    /** The number of records in each output. */
    record Outputs(Map<String, Long> totals) implements Finding {}

    /** A further field of the verdict's JSON. */
    record Field(String name, Object value) implements Finding {}
}
