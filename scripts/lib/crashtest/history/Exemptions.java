package scripts.lib.crashtest.history;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * The exceptions to the general checks. A family of faults declares them through {@link Entry#exempt}, and the checks
 * only read them. Each set contains the indexes of input records.
 */
public final class Exemptions {
    /** These records may have any output, in any order, or none. */
    public final BitSet unchecked = new BitSet();

    public final BitSet fedTwice = new BitSet();

    /** These records needn't reach the output. One that does is checked like any other. */
    public final BitSet mayBeLost = new BitSet();

    /** These records may go to a dead-letter topic, although a reference run handles them. */
    public final BitSet mayBeDeadLetter = new BitSet();

    /** The family's own check tells what happened to these records. */
    public final BitSet hasOwnStory = new BitSet();

    /** Each text continues a sentence which says that the application committed records without any output. */
    public final Map<Integer, String> skipsByPeriod = new HashMap<>();

    /** The application can keep a record in another server, from which it may finish the work after its commit. */
    public boolean mayHandOver;

    public int allowedCopies(int input) {
        return fedTwice.get(input) ? 2 : 1;
    }
}
