package scripts.crashtest.story;

import java.util.Set;

/**
 * The cause and the advice that follow from a trace.
 *
 * @param text is empty if the story has to stand alone
 * @param mechanisms those that fit the trace, or none if no known one does
 */
public record Conclusion(String text, Set<Mechanism> mechanisms) {
    public static final Conclusion NONE = new Conclusion("", Set.of());

    public Conclusion(String text, Mechanism... mechanisms) {
        this(text.strip(), Set.of(mechanisms));
    }
}
