package support;

import java.io.ByteArrayInputStream;
import java.util.List;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/** Gives the tests the same environment under every runner. JUnit loads this class as a service. */
public final class TestEnvironment implements LauncherSessionListener {
    /**
     * A developer may export these variables for other work, but they change a command's cluster or its output. A JVM
     * can't unset its own variables, so {@link TestLane} and pom.xml remove them.
     */
    static final List<String> REMOVED_VARIABLES = List.of(
            "JPY_PARENT_PID", "KAFKA_BOOTSTRAP", "KAFKA_COMMAND_CONFIG", "KRAFT_LAB_HOME", "LAB_HOST", "NO_COLOR");

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        // Surefire sends its commands through stdin, so a test that read it would wait forever.
        System.setIn(new ByteArrayInputStream(new byte[0]));
    }
}
