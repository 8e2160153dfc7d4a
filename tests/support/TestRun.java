package support;

import static org.junit.jupiter.api.Assertions.assertFalse;

/** Keeps tests that need a cluster, Docker or a browser out of the unit tests. */
public class TestRun {
    /** Whether this JVM runs only unit tests. Maven sets the property, and a lane sets the field. */
    static volatile boolean areUnitTests = Boolean.getBoolean("kraft-lab.unit-tests");

    private TestRun() {}

    /** Fails a test that needs one of those things but lacks the tag that says so. */
    public static void needs(String what) {
        assertFalse(areUnitTests, "This test needs a tag from TestTier.Tags, because it uses: " + what);
    }
}
