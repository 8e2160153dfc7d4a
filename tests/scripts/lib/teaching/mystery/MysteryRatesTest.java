package scripts.lib.teaching.mystery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.cli.Messages;
import scripts.lib.steps.resilientproducer.Sender;
import support.ParsedEvents;

/** Tests the line that a mystery prints for each second. */
class MysteryRatesTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "12 | 160 | 21400 | 12 acknowledged, max latency 72 ms; 160 pending for up to 21 s",
                "0  | 40  | 2000  | 0 acknowledged; 40 pending for up to 2 s",
                "12 | 1   | 3     | 12 acknowledged, max latency 72 ms",
                "0  | 0   | 0     | -"
            })
    void countsWritesThatAreStillWaiting(int acknowledged, int waiting, long oldestMs, String expected) {
        StringWriter out = new StringWriter();
        Sender.Backlog backlog = new Sender.Backlog(waiting, Duration.ofMillis(oldestMs));
        Messages messages = Messages.of("en", "mystery-messages");

        try (MysteryRates rates = new MysteryRates(new PrintWriter(out, true), messages, () -> backlog)) {
            for (int i = 0; i < acknowledged; i++) {
                rates.accept(ParsedEvents.of(Map.of("type", "ack", "partition", 0, "latencyUs", 72_000)));
            }
            rates.finishSecond();
        }

        assertEquals(expected, out.toString().strip().substring("hh:mm:ss ".length()));
    }
}
