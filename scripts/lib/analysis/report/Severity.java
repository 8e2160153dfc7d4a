package scripts.lib.analysis.report;

import java.util.Locale;
import scripts.lib.checks.verdict.Result;

/** The style of a headline or status line. Lines are listed in this order, and each name is also a CSS class. */
public enum Severity {
    FAIL,
    INCOMPLETE,
    PASS,
    /** The text is informational, and no check applies to it. */
    NONE;

    public static Severity of(Result result) {
        return valueOf(result.name());
    }

    /** Don't call this for {@link #NONE}. */
    Result result() {
        return Result.valueOf(name());
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
