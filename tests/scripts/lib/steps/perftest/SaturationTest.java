package scripts.lib.steps.perftest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import support.TestCluster;

/** Tests when perf counts as saturated, with computed CPU times. */
class SaturationTest {
    private static final long WINDOW = Saturation.WINDOW_NANOS;

    /** Returns the times after some windows in which each part used a share of one core. */
    private static Saturation.Sample after(int windows, double sender, double network, double compiler, double paused) {
        long nanos = windows * WINDOW;
        return new Saturation.Sample(
                nanos,
                (long) ((sender + network + compiler + paused) * nanos),
                Map.of(1L, (long) (sender * nanos), 2L, (long) (network * nanos)),
                (long) (paused * nanos));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        compression fills the sending thread        | 16 | 0.95 | 0.10 | 0.0 | 0.00 | true
        TLS fills the network thread                | 16 | 0.20 | 0.90 | 0.0 | 0.00 | true
        collections take the rest of the time       | 16 | 0.40 | 0.30 | 0.0 | 0.45 | true
        the threads compete for two cores           |  2 | 0.25 | 0.55 | 0.8 | 0.05 | true
        the same threads have cores to spare        | 16 | 0.25 | 0.55 | 0.8 | 0.05 | false
        both threads wait for half of the time      |  4 | 0.50 | 0.50 | 0.0 | 0.02 | false
        the broker is slow                          |  2 | 0.10 | 0.20 | 0.0 | 0.01 | false
        the broker is slow and the compiler is busy |  1 | 0.05 | 0.10 | 0.8 | 0.01 | false
        """)
    void aSteadyLoadIsJudgedByItsThreadsAndCores(
            String situation,
            int cores,
            double sender,
            double network,
            double compiler,
            double paused,
            boolean expected) {
        Saturation saturation = new Saturation(cores, after(0, 0, 0, 0, 0));
        for (int window = 1; window <= 10; window++) {
            saturation.add(after(window, sender, network, compiler, paused));
        }

        assertEquals(expected, saturation.lastedMostOfTheRun(), situation);
    }

    @ParameterizedTest
    @CsvSource({"6, 10, true", "5, 10, false", "1, 1, false", "0, 0, false"})
    void aBusyStartCountsOnlyIfItIsMostOfTheRun(int busyWindows, int windows, boolean expected) {
        Saturation saturation = new Saturation(2, after(0, 0, 0, 0, 0));
        for (int window = 1; window <= windows; window++) {
            saturation.add(after(window, (double) Math.min(window, busyWindows) / window, 0, 0, 0));
        }

        assertEquals(expected, saturation.lastedMostOfTheRun());
    }

    /** The JVM reports -1 for a thread that has just ended. */
    @Test
    void aThreadThatEndsDoesNotCancelTheWorkOfTheOthers() {
        long half = WINDOW / 2;
        Saturation saturation = new Saturation(2, new Saturation.Sample(0, 0, Map.of(3L, 100 * WINDOW), 0));

        saturation.add(new Saturation.Sample(WINDOW, 2 * WINDOW, Map.of(1L, half, 2L, half, 3L, -1L), 0));
        saturation.add(new Saturation.Sample(2 * WINDOW, 4 * WINDOW, Map.of(1L, WINDOW, 2L, WINDOW), 0));

        assertTrue(saturation.lastedMostOfTheRun());
    }

    @Test
    void aRealSampleHasTheCpuTimesOfTheProcessAndItsThreads() throws Exception {
        Saturation.Sample first = Saturation.Sample.take();

        TestCluster.await("a thread that has used CPU time", () -> {
            Saturation.Sample next = Saturation.Sample.take();
            return next.processCpuNanos() > first.processCpuNanos()
                    && first.threadCpuNanos().entrySet().stream()
                            .anyMatch(thread ->
                                    next.threadCpuNanos().getOrDefault(thread.getKey(), 0L) > thread.getValue());
        });
        assertTrue(first.processCpuNanos() > 0);
    }
}
