package scripts.lib.experiments.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests which measurements are reported as an overloaded machine. */
class CpuSaturationMonitorTest {
    private static final Duration PAUSE = Duration.ofMillis(400);
    private static final Duration WORK = Duration.ofMillis(10);

    private final CpuSaturationMonitor monitor = new CpuSaturationMonitor();

    private void recordSamples(int count, int slowdown) {
        for (int i = 0; i < count; i++) {
            monitor.record(new CpuSaturationMonitor.Sample(PAUSE, WORK, PAUSE.plus(WORK.multipliedBy(slowdown))));
        }
    }

    /** No single delay reaches 100 ms, but all work takes ten times as long. */
    @Test
    void reportsTheWholeDurationOfASustainedOverload() {
        recordSamples(900, 10);

        assertEquals(Duration.ofSeconds(450), monitor.overloadedTime());
    }

    /** The slowdowns are typical for a lab on two otherwise idle cores. */
    @Test
    void ignoresTheLoadThatTheLabCausesItself() {
        monitor.stopEvaluating();
        recordSamples(100, 8);

        monitor.restartEvaluating();
        recordSamples(30, 1);
        recordSamples(20, 3);
        recordSamples(8, 5);

        monitor.stopEvaluating();
        recordSamples(30, 6);

        assertEquals(Duration.ZERO, monitor.overloadedTime());
    }

    @Test
    void overloadDuringTheBootDoesNotAffectTheScenario() {
        recordSamples(50, 10);
        assertTrue(monitor.isOverloaded());

        monitor.restartEvaluating();
        recordSamples(10, 1);

        assertFalse(monitor.isOverloaded());
    }

    @Test
    void ignoresBriefSaturationInAShortScenario() {
        recordSamples(4, 10);

        assertFalse(monitor.isOverloaded());
    }

    @Test
    void reportsOneLongStallInALongRun() {
        recordSamples(1_000, 1);
        recordSamples(1, 460);

        assertEquals(Duration.ofSeconds(5), monitor.overloadedTime());
    }
}
