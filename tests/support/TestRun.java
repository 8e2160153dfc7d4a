package support;

import static org.junit.jupiter.api.Assertions.assertFalse;

/** Keeps tests that need a cluster, Docker or a browser out of the unit tests. */
public class TestRun {
    /** Whether this JVM runs only unit tests. */
    static volatile boolean areUnitTests;

    private TestRun() {}

    /** Fails a test that needs one of those things but lacks the tag that says so. */
    public static void needs(String what) {
        assertFalse(areUnitTests, "This test needs a tag from TestTier.Tags, because it uses: " + what);
    }
}
