package scripts.crashtest.faults.eachcall;

/** Says when a trial feeds a second record with the same key. In a keyed table, that shows a reordering. */
enum KeyUpdate {
    /** A cell's first trial looks for a loss, which a second record could hide. */
    NONE,
    AFTER_HIT,
    IN_SAME_BATCH
}
