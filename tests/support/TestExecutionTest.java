package support;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class TestExecutionTest {
    @Test
    void shortensALongFailureButKeepsItsCauseAndLocation() {
        String message = "first line\n" + "output\n".repeat(1000) + "expected 0 but was 13";

        String details = TestExecution.stackTrace(new AssertionError(message));

        assertTrue(details.lines().count() < 200, details);
        assertTrue(details.contains("first line"), details);
        assertTrue(details.contains("expected 0 but was 13"), details);
        assertTrue(details.contains("TestExecutionTest.java:"), details);
    }
}
