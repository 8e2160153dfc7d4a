package scripts.lib.core.util;

import java.util.Locale;

/** The delivery guarantee that the user's program claims. Every check counts duplicates, but only one fails on them. */
public enum Guarantee {
    AT_LEAST_ONCE,
    EXACTLY_ONCE;

    public boolean forbidsDuplicates() {
        return this == EXACTLY_ONCE;
    }

    /** Returns the name that options and ledgers use, such as "exactly-once". */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
