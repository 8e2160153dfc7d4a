package support;

import static org.junit.jupiter.api.Assertions.fail;

import java.util.concurrent.Callable;
import java.util.function.Consumer;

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

    /**
     * Returns the question's first conclusive answer. A failed assertion or another exception ends the test at once.
     */
    public static <T> T ask(String subject, Callable<T> question) throws Exception {
        return ask(subject, question, IO::println);
    }

    static <T> T ask(String subject, Callable<T> question, Consumer<String> log) throws Exception {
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
