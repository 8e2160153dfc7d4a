package scripts.lib.steps.perftest;

import java.util.SplittableRandom;

/** Supplies a record's key or value. */
public interface Generator {
    Generator NONE = (index, random, previous) -> null;

    /** May overwrite and return the thread's previous result, because send() copies a record before it returns. */
    byte[] generate(long index, SplittableRandom random, byte[] previous);
}
