package scripts.lib.core.os;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Asks commands of this machine, as for the kernel's log or the owner of a port. */
class LocalProcessTest {
    /** As the kernel's log of a machine that has run for a while. */
    @Test
    void moreOutputThanAPipeHoldsIsReadWhole() {
        assertEquals(
                300_000,
                LocalProcess.output(List.of("head", "-c", "300000", "/dev/zero"))
                        .length());
    }

    @Test
    void aCommandThatIsNotThereOrDoesNotEndSaysNothing() {
        assertEquals("", LocalProcess.output(List.of("no-such-command")));
        assertEquals("", LocalProcess.output(List.of("sh", "-c", "echo begun; exec sleep 60")));
    }
}
