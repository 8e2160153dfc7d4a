package scripts.lib.faults.node;

import static org.junit.jupiter.api.Assertions.*;

import java.time.*;
import org.junit.jupiter.api.*;
import scripts.lib.steps.resilientproducer.Sender;

/** Tests that setting the clock during a lab or a matrix changes no order: what came before a fault stays before it. */
class MonotonicTest {
    private static final Instant NOON = Instant.parse("2026-11-25T12:00:00Z");

    /**
     * The message was sent a second before the kill. In between the clock was set back by two seconds, so by the wall
     * clock the message was sent a second after the kill.
     */
    @Test
    void anAcknowledgementFromBeforeTheKillDoesNotSayThatWritesFlow() {
        long killed = 7_000_000_000L;
        assertFalse(Sender.isLater(killed - 1_000_000_000L, killed));
        assertTrue(Sender.isLater(killed + 500_000_000L, killed));
        assertFalse(Sender.isLater(null, killed), "of a partition without an acknowledgement");
    }

    @Test
    void aNanoTimeThatOverflowsIsStillLater() {
        assertTrue(Sender.isLater(Long.MIN_VALUE + 5, Long.MAX_VALUE - 5));
    }

    /**
     * Only the wall-clock time of a fault is known. If the clock was set while the fault was applied, the fault still
     * lies neither before the call nor after it.
     */
    @Test
    void aFaultsMomentStaysWithinItsCall() {
        assertEquals(1_300, Faults.monotonic(NOON.plusNanos(300), NOON, 1_000, 2_000));
        assertEquals(1_000, Faults.monotonic(NOON.minusSeconds(2), NOON, 1_000, 2_000));
        assertEquals(2_000, Faults.monotonic(NOON.plusSeconds(3600), NOON, 1_000, 2_000));
    }
}
