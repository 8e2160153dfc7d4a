package scripts.lib.steps.perftest;

import java.util.SplittableRandom;

/** Supplies a record's key or value. Anything costly is computed in advance, so that it doesn't slow the run. */
public interface Generator {
    Generator NONE = (index, random) -> null;

    byte[] generate(long index, SplittableRandom random);
}
