package scripts.lib.analysis.report;

import java.util.Locale;

/** How good something is, from bad to good, as the page's style has it. */
enum Severity {
    FAIL,
    INCOMPLETE,
    PASS,
    /** Nothing was checked. */
    NONE;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
