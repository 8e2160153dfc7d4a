package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.*;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests that late timers are worth a word only if they are many, or very late. */
class CpuSaturationMonitorTest {
    private final CpuSaturationMonitor machine = new CpuSaturationMonitor();

    private void tick(int times, long ms) {
        for (int i = 0; i < times; i++) {
            machine.tick(ms * 1_000_000);
        }
    }

    @Test
    void whatIsALittleLateIsNoSign() {
        tick(1_000, 150);
        assertEquals(Duration.ZERO, machine.late());
        tick(3, 900);
        assertEquals(Duration.ZERO, machine.late(), "less than three seconds in all");
    }

    @Test
    void allThatTheyAreLateCounts() {
        tick(8, 600);
        assertEquals(Duration.ofSeconds(4), machine.late());
    }
}
