package scripts.lib.checks.verdict;

import java.util.Optional;
import java.util.stream.Stream;
import scripts.lib.core.cli.Cli;

/** The verdict on a check or a run, from the best to the worst. */
public enum Result {
    PASS("pass", 0),
    INCOMPLETE("incomplete", Cli.INCOMPLETE),
    FAIL("fail", Cli.ANOMALY);

    public final int exitCode;

    private final String word;

    Result(String word, int exitCode) {
        this.word = word;
        this.exitCode = exitCode;
    }

    /** Returns the result of a check: what is proved wrong counts even if not everything was read. */
    public static Result of(boolean fails, boolean complete) {
        if (fails) return FAIL;
        return complete ? PASS : INCOMPLETE;
    }

    /** Returns the result that a stored file names. */
    public static Result ofWord(String word) {
        return find(word).orElseThrow(() -> new IllegalArgumentException("unknown verdict " + word));
    }

    public static Optional<Result> find(String word) {
        return Stream.of(values()).filter(result -> result.word().equals(word)).findFirst();
    }

    /** Returns the word for it in JSON. */
    public String word() {
        return word;
    }
}
