package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import support.ChildArchive;

/** Tests that the detector's tail process doesn't keep stdout open after the script exits. */
class BrokenPipeDetectorTest {
    /** Runs in the child JVM. It starts the detector, prints its state, and exits. */
    public static void main(String... args) {
        System.out.println(
                BrokenPipeDetector.monitor(new PrintWriter(Writer.nullWriter())).getAsBoolean());
    }

    /** Python's subprocess.run reads stdout to the end before it reaps the child. This parent never reaps it. */
    @Test
    void closesStdoutBeforeParentReapsScript() throws Exception {
        List<String> command = new ArrayList<>(List.of("sh", "-c", "\"$@\" & exec sleep 120 > /dev/null", "parent"));
        command.addAll(ChildArchive.java());
        command.add(BrokenPipeDetectorTest.class.getName());

        Process parent = new ProcessBuilder(command).start();
        try {
            byte[] output = assertTimeoutPreemptively(
                    Duration.ofSeconds(60), () -> parent.getInputStream().readAllBytes());
            assertEquals("false\n", new String(output, UTF_8));
        } finally {
            parent.destroy();
        }
    }
}
