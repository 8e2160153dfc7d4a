package scripts.lib.analysis.report;

import java.util.Locale;

/** The outcome of a headline or status line. The order is from worst to best, and each name is also a CSS class. */
public enum Severity {
    FAIL,
    INCOMPLETE,
    PASS,
    /** The text is informational, and no check applies to it. */
    NONE;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
