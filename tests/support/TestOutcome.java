package support;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;

/**
 * The outcome of a test, or of a class or parameterized method as a whole. A lane prints each outcome as one line,
 * which the JVM that started the lane parses.
 *
 * @param id JUnit's unique ID
 * @param tests the number of tests that this outcome stands for; 0 for a container whose tests have their own outcomes
 * @param details the stack trace of a failure, or the reason for a skip
 */
public record TestOutcome(
        String id, String name, Level level, Status status, int tests, double seconds, String details) {
    private static final String PREFIX = "= outcome ";

    public enum Level {
        CLASS,
        METHOD,
        OTHER
    }

    public enum Status {
        PASSED,
        FAILED,
        SKIPPED
    }

    /** The tests of one class can run in several lanes, and the class has a separate outcome in each. */
    TestOutcome inLane(String lane) {
        return new TestOutcome(lane + "/" + id, name, level, status, tests, seconds, details);
    }

    String idWithoutLane() {
        return id.substring(id.indexOf('/') + 1);
    }

    public TestOutcome withSkipAsFailure() {
        if (status != Status.SKIPPED) {
            return this;
        }
        String reason = "--no-skips doesn't allow this test to be skipped: " + details;
        return new TestOutcome(id, name, level, Status.FAILED, tests, seconds, reason);
    }

    public String toLine() {
        try {
            return PREFIX + JSON.std.asString(List.of(id, name, level.name(), status.name(), tests, seconds, details));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns nothing if the line is other output of a test. A test may have printed text before the outcome. */
    public static Optional<TestOutcome> fromLine(String line) throws IOException {
        int start = line.indexOf(PREFIX);
        if (start < 0) {
            return Optional.empty();
        }

        List<Object> fields = JSON.std.listFrom(line.substring(start + PREFIX.length()));
        return Optional.of(new TestOutcome(
                (String) fields.get(0),
                (String) fields.get(1),
                Level.valueOf((String) fields.get(2)),
                Status.valueOf((String) fields.get(3)),
                (Integer) fields.get(4),
                ((Number) fields.get(5)).doubleValue(),
                (String) fields.get(6)));
    }
}
