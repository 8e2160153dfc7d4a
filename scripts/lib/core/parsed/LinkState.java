package scripts.lib.core.parsed;

import java.util.Locale;
import scripts.lib.core.events.Event;

/** The state in a {@code link} event. The HTML report uses the ordinals, so they must match those in model.js. */
public enum LinkState {
    CUT,
    SLOW,
    UP;

    /** @throws IllegalArgumentException if the state is missing or unknown */
    public static LinkState of(Event event) {
        return valueOf(event.text("state").toUpperCase(Locale.ROOT));
    }
}
