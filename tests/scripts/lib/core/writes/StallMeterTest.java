package scripts.lib.core.writes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the one definition of a stall. All times are milliseconds, and a plus marks a stall that hasn't ended. */
class StallMeterTest {
    private static final long MS = 1_000_000;

    private long resumedNanos = Long.MIN_VALUE;
    private StallMeter meter;

    @BeforeEach
    void startWriter() {
        meter = StallMeter.recorded(0, () -> resumedNanos);
        ack(0, 0, 0);
    }

    private void ack(int partition, long sentMs, long nowMs) {
        meter.acknowledged(partition, sentMs * MS, nowMs * MS);
    }

    private static List<String> described(List<Stall> stalls) {
        return stalls.stream()
                .map(stall -> stall.partition() + ": " + stall.from().toEpochMilli() + "-"
                        + stall.from().plus(stall.length()).toEpochMilli() + (stall.hasEnded() ? "" : "+"))
                .toList();
    }

    private List<String> stallsUntil(long ms) {
        return described(meter.finish(ms * MS).stalls());
    }

    @Test
    void onePartitionStallsWhileAnotherContinues() {
        for (long ms = 0; ms < 3_000; ms += 100) {
            ack(0, ms, ms + 5);
        }
        ack(1, 500, 3_000);
        ack(1, 600, 3_000);

        assertEquals(List.of("1: 500-3000"), stallsUntil(3_000));
    }

    @ParameterizedTest
    @CsvSource({"199, 0", "200, 2"})
    void aWaitOf200MsIsAStallOfThePartitionAndOfTheTopic(long waitMs, int expected) {
        ack(0, 9_000, 9_000 + waitMs);

        assertEquals(expected, stallsUntil(20_000).size());
    }

    @Test
    void aStallOutlastsItsExpiredRecords() {
        meter.failed(0, 100 * MS, 1_100 * MS);
        meter.failed(1, 200 * MS, 1_200 * MS);
        ack(0, 4_000, 4_005);

        assertEquals(List.of("-1: 100-4005", "0: 100-4005", "1: 200-1200+"), stallsUntil(5_000));
    }

    @Test
    void anotherPartitionShortensOnlyTheStallOfTheTopic() {
        ack(1, 2_990, 3_000);
        ack(0, 2_000, 8_000);

        assertEquals(List.of("-1: 3000-8000", "0: 2000-8000"), stallsUntil(8_000));
    }

    @Test
    void theRecordThatWaitedLongestMayBeAcknowledgedSecond() {
        ack(0, 3_000, 5_000);
        ack(0, 1_000, 5_010);

        assertEquals(List.of("-1: 1000-5000", "0: 1000-5000"), stallsUntil(5_010));
    }

    @Test
    void aStallIsReportedWhileItLasts() {
        StallMeter.Cohort record = meter.sent(0, 500 * MS);

        Coverage during = meter.report(2_000 * MS);
        record.leave();
        ack(0, 500, 2_500);
        Coverage after = meter.report(3_000 * MS);

        assertEquals(List.of("-1: 500-2000+", "0: 500-2000+"), described(during.waiting()));
        assertEquals(Duration.ofMillis(1_500), during.slowest());
        assertEquals(List.of("-1: 500-2500", "0: 500-2500"), described(after.stalls()));
        assertEquals(List.of(List.of(), 2L, 2L), List.of(after.waiting(), after.number(), after.stallsSoFar()));
    }

    @Test
    void aRecordWithoutAKnownPartitionStallsToo() {
        meter.sent(Stall.UNKNOWN_PARTITION, 500 * MS);
        ack(0, 1_900, 1_950);

        assertEquals(
                List.of("-2: 500-2000+"), described(meter.report(2_000 * MS).waiting()));
    }

    @Test
    void aBacklogThatDrainsMakesARecordSlowButCausesNoStall() {
        for (long ms = 100; ms <= 6_000; ms += 100) {
            ack(0, ms / 10, ms);
        }

        Coverage whole = meter.finish(6_000 * MS);

        assertEquals(List.of(List.of(), Duration.ofMillis(5_400)), List.of(whole.stalls(), whole.slowest()));
    }

    @Test
    void theCoverageOmitsTheTimesWithoutAcknowledgements() {
        ack(0, 145, 150);
        ack(1, 395, 400);
        ack(0, 695, 700);

        assertEquals(
                List.of(new Coverage.Span(0, 0, 150), new Coverage.Span(0, 700, 700), new Coverage.Span(1, 400, 400)),
                meter.report(1_000 * MS).acknowledged());
    }

    @ParameterizedTest
    @CsvSource({"3000, 0", "6000, 2"})
    void onlyAShortWaitForTheFirstAcknowledgementIsTheStartOfTheClient(long firstAckMs, int expected) {
        meter = StallMeter.recorded(0, () -> resumedNanos);
        StallMeter.Cohort first = meter.sent(0, 0);
        assertEquals(Duration.ZERO, meter.report(2_000 * MS).slowest());

        first.leave();
        ack(0, 0, firstAckMs);
        assertEquals(expected, stallsUntil(firstAckMs).size());
    }

    @Test
    void aSuspensionOfTheWriterIsNoStallButKeepsWhatWasMeasuredBefore() {
        StallMeter.Cohort record = meter.sent(0, 500 * MS);
        meter.report(2_000 * MS);

        resumedNanos = 60_000 * MS;
        record.leave();
        ack(0, 500, 60_010);

        assertEquals(List.of("-1: 500-2000+", "0: 500-2000+"), stallsUntil(60_020));
    }

    /** The comparison tests every millisecond for a record that waits, and for the last acknowledgement. */
    @Test
    void theLongestStallIsTheOneThatTheDefinitionGives() {
        record Send(long sentMs, long ackMs) {}

        for (int seed = 0; seed < 40; seed++) {
            startWriter();
            Random random = new Random(seed);
            List<Send> sends = new ArrayList<>();
            for (long sentMs = 1, ackMs = 0; sentMs < 20_000; sentMs += 1 + random.nextInt(900)) {
                ackMs = Math.max(ackMs + 1, sentMs + 1 + random.nextInt(random.nextInt(8) == 0 ? 4_000 : 300));
                sends.add(new Send(sentMs, ackMs));
            }
            sends.forEach(send -> ack(0, send.sentMs, send.ackMs));

            BitSet waiting = new BitSet();
            BitSet acknowledged = new BitSet();
            for (Send send : sends) {
                waiting.set((int) send.sentMs, (int) send.ackMs);
                acknowledged.set((int) send.ackMs);
            }

            long longest = 0;
            long current = 0;
            for (int ms = 0; ms < sends.getLast().ackMs; ms++) {
                current = acknowledged.get(ms) ? 0 : current;
                current = waiting.get(ms) ? current + 1 : 0;
                longest = Math.max(longest, current);
            }
            assertEquals(longest, meter.longest().get(0).length().toMillis(), "seed " + seed);
        }
    }
}
