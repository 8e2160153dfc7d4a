package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;

import java.io.PrintWriter;
import java.io.Writer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import support.ChildArchive;

class BrokenPipeDetectorTest {
    /** Watches its reader, and ends. */
    public static void main(String... args) {
        System.out.println(
                BrokenPipeDetector.isGone(new PrintWriter(Writer.nullWriter())).getAsBoolean());
    }

    /** As Python's subprocess.run does: it waits for the script only when that has closed its stdout. */
    @Test
    void stdoutEndsBeforeAParentHasWaitedForTheScript() throws Exception {
        List<String> command = new ArrayList<>(List.of("sh", "-c", "\"$@\" & exec sleep 120 > /dev/null", "parent"));
        command.addAll(ChildArchive.java());
        command.add(BrokenPipeDetectorTest.class.getName());
        Process parent = new ProcessBuilder(command).start();
        try {
            byte[] all = assertTimeoutPreemptively(
                    Duration.ofSeconds(60), () -> parent.getInputStream().readAllBytes());
            assertEquals("false\n", new String(all, UTF_8));
        } finally {
            parent.destroy();
        }
    }
}
