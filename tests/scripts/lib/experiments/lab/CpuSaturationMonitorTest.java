package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests which timer delays are reported as CPU saturation. */
class CpuSaturationMonitorTest {
    private final CpuSaturationMonitor monitor = new CpuSaturationMonitor();

    private void recordTicks(int count, long elapsedMs) {
        for (int i = 0; i < count; i++) {
            monitor.recordTick(elapsedMs * 1_000_000);
        }
    }

    @Test
    void ignoresShortDelaysAndSmallTotals() {
        recordTicks(1_000, 150);
        assertEquals(Duration.ZERO, monitor.totalDelay());

        recordTicks(3, 900);
        assertEquals(Duration.ZERO, monitor.totalDelay(), "the total delay is below three seconds");
    }

    @Test
    void sumsTheDelaysOfLateTicks() {
        recordTicks(8, 600);

        assertEquals(Duration.ofSeconds(4), monitor.totalDelay());
    }
}
