package scripts.lib.teaching.mystery;

import java.util.Locale;

/** What shortens an outage, or prevents a loss. */
enum Remedy {
    SESSION,
    CLIENT,
    LAG,
    VOTERS,
    LINK,
    ACKS;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
