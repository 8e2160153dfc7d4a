package scripts.lib.cluster.embedded;

import java.util.Locale;

/** Kafka's default timeouts, or fast ones, with outages a third as long. */
public enum Timeouts {
    DEFAULT,
    FAST;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
