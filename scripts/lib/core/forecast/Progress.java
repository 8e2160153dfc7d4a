package scripts.lib.core.forecast;

/** How a node followed the metadata log while a command watched it. */
public enum Progress {
    /** The node was alive, and has the whole log. */
    CAUGHT_UP,
    /** The node was alive, but lacks a part of the log. */
    BEHIND,
    /** The node didn't fetch from the active controller. */
    SILENT,
    /** The quorum couldn't be watched. */
    UNKNOWN;

    public boolean provesAlive() {
        return this == CAUGHT_UP || this == BEHIND;
    }
}
