package scripts.lib.cluster.embedded;

import java.util.Locale;

/** Kafka's default timeouts, or fast ones that shorten the outages. */
public enum Timeouts {
    DEFAULT,
    FAST;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
