package scripts.crashtest.history;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** The exceptions to the general checks. A family of faults declares them through {@link Entry#exempt}. */
public final class Exemptions {
    private final BitSet unchecked = new BitSet();
    private final BitSet fedTwice = new BitSet();
    private final BitSet optional = new BitSet();
    private final BitSet mayBeDeadLetters = new BitSet();
    private final BitSet withOwnStory = new BitSet();
    private final Map<Integer, String> skipExplanations = new HashMap<>();
    private boolean mayHandOver;

    /** The input record may have any output, in any order, or none. */
    public void leaveUnchecked(int input) {
        unchecked.set(input);
    }

    public void allowSecondCopy(int input) {
        fedTwice.set(input);
    }

    /** The input record needn't reach the output. If it does, it is checked like any other. */
    public void allowLoss(int input) {
        optional.set(input);
    }

    /** The input record may go to a dead-letter topic, although a reference run handles it. */
    public void allowDeadLetter(int input) {
        mayBeDeadLetters.set(input);
    }

    /** The family's own check tells what happened to this input record. */
    public void tellOwnStory(int input) {
        withOwnStory.set(input);
    }

    /** @param text continues a sentence which says that the application committed records without any output */
    public void explainSkips(int period, String text) {
        skipExplanations.put(period, text);
    }

    /** The application can keep a record in another server, from which it may finish the work after its commit. */
    public void allowHandover() {
        mayHandOver = true;
    }

    public boolean mayHandOver() {
        return mayHandOver;
    }

    public boolean isUnchecked(int input) {
        return unchecked.get(input);
    }

    public boolean hasUnchecked() {
        return !unchecked.isEmpty();
    }

    public IntStream uncheckedInputs() {
        return unchecked.stream();
    }

    public int allowedCopies(int input) {
        return fedTwice.get(input) ? 2 : 1;
    }

    public boolean mayBeLost(int input) {
        return optional.get(input);
    }

    public IntStream possibleDeadLetters() {
        return mayBeDeadLetters.stream();
    }

    public boolean hasOwnStory(int input) {
        return withOwnStory.get(input);
    }

    public Optional<String> explanationOfSkips(int period) {
        return Optional.ofNullable(skipExplanations.get(period));
    }
}
