package scripts.lib.core.os;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests capturing the output of local commands, such as those that read the kernel log or find a port's owner. */
class LocalProcessTest {
    /** The kernel log of a long-running machine exceeds the pipe buffer. */
    @Test
    void readsOutputLargerThanPipeBuffer() {
        String output = LocalProcess.output(List.of("head", "-c", "300000", "/dev/zero"));

        assertEquals(300_000, output.length());
    }

    @Test
    void returnsEmptyOutputIfCommandIsMissingOrTimesOut() {
        assertEquals("", LocalProcess.output(List.of("no-such-command")));
        assertEquals("", LocalProcess.output(List.of("sh", "-c", "echo begun; exec sleep 60")));
    }
}
