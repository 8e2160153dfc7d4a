package scripts.crashtest.run;

/** How a simulated table departs from "one row with the newest record of each key". */
enum TableShape {
    PLAIN,
    /** The input's last template deletes its key's row. */
    DELETES,
    /** The input's last template changes nothing. */
    IGNORES,
    /** Only the first template creates a row. The others update one if it is there. */
    CREATES_ONLY_ONCE,
    /** Each key keeps its two newest records. */
    TWO_ROWS,
    /** The last key never gets a row. */
    KEY_WITHOUT_ROW,
    /** The table is emptied at each restart. This is a bug. */
    EMPTIED,
    /** The table is emptied at each restart, and filled again after a time that is longer than --output-delay. */
    REBUILT;

    boolean isKeyed() {
        return this == PLAIN || this == EMPTIED || this == REBUILT;
    }
}
