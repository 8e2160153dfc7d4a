package compatibility;

import java.util.Locale;

/** The conditions under which two releases are compared. Each has its own test. */
enum Situation {
    /** The commands don't run. Only their options are read. */
    OPTIONS,

    /** The commands read stored files, or fail before they reach a cluster. */
    NO_CLUSTER,

    HEALTHY,

    /** A node other than the active controller is dead and fenced. */
    NODE_DOWN;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
