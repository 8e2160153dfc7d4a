package support;

import static org.junit.jupiter.api.Assertions.fail;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Thrown by a test's question if its answer was neither right nor wrong. This is the only way to repeat a part of a
 * test. The runner counts the repetitions, and lists them in its summary.
 */
public final class Inconclusive extends Exception {
    static final String MARK = "Asked again after an inconclusive answer: ";
    static final int MAX_REPETITIONS = 3;

    private static final long serialVersionUID = 1;

    public Inconclusive(String reason) {
        super(reason);
    }

    /** Throws if the condition holds. */
    public static void throwIf(boolean condition, String reason) throws Inconclusive {
        if (condition) {
            throw new Inconclusive(reason);
        }
    }

    /** Returns the question's first conclusive answer. Any other exception ends the test at once. */
    public static <T> T ask(String subject, Callable<T> question) throws Exception {
        return askAndLog(subject, question, IO::println);
    }

    /** A question that has a time limit. */
    public interface TimedQuestion<T> {
        T askWithin(Duration limit) throws Exception;
    }

    /** Doubles the limit for each repetition, because a busy machine may need longer just to connect. */
    public static <T> T ask(String subject, Duration firstLimit, TimedQuestion<T> question) throws Exception {
        var limits = Stream.iterate(firstLimit, limit -> limit.multipliedBy(2)).iterator();
        return ask(subject, () -> question.askWithin(limits.next()));
    }

    static <T> T askAndLog(String subject, Callable<T> question, Consumer<String> log) throws Exception {
        for (int repetitions = 0; ; repetitions++) {
            try {
                return question.call();
            } catch (Inconclusive e) {
                if (repetitions == MAX_REPETITIONS) {
                    return fail("No conclusive answer about " + subject + ": " + e.getMessage(), e);
                }
                log.accept(MARK + subject + " ("
                        + e.getMessage().lines().findFirst().orElse("") + ")");
            }
        }
    }
}
