package scripts.lib.clients.group;

import java.util.Locale;

/** In which order a member processes and commits; docs/reference/checks.md says what each mode promises. */
public enum ProcessingMode {
    AT_LEAST_ONCE,
    AT_MOST_ONCE,
    AUTO_COMMIT,
    EXACTLY_ONCE,
    COPY;

    /** Returns whether it writes each record to an output topic. */
    public boolean hasOutput() {
        return this == EXACTLY_ONCE || this == COPY;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
