package scripts.lib.cluster.health;

/** How a node followed the metadata log while the health check watched it. */
enum Progress {
    /** The node was alive after the check began, and has the whole log. */
    CAUGHT_UP,
    /** The node was alive after the check began, but lacks a part of the log. */
    BEHIND,
    /** The node didn't fetch from the active controller. */
    SILENT,
    /** The quorum couldn't be watched. */
    UNKNOWN;

    boolean provesAlive() {
        return this == CAUGHT_UP || this == BEHIND;
    }
}
