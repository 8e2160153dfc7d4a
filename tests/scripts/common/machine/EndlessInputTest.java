package scripts.common.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.commons.io.input.CircularInputStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.PipeLimitStream;
import scripts.lib.core.events.EventReader;
import support.TestOrder;

/** Input that never ends is refused, unless it consists of events. */
@Order(TestOrder.LONG)
class EndlessInputTest {
    private static InputStream repeat(String text, long times) {
        return new CircularInputStream(text.getBytes(StandardCharsets.UTF_8), times * text.length());
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"y\n", "\n"})
    void aStreamWithoutEventsIsRefused(String line) {
        EventReader reader = new EventReader(event -> {}, damage -> {});

        IOException refusal = assertThrows(IOException.class, () -> reader.readAll(repeat(line, 1_000_000)));

        assertTrue(refusal.getMessage().contains("aren't events"), refusal.getMessage());
    }

    @Test
    void eventsBetweenOtherLinesAreRead() throws IOException {
        AtomicInteger events = new AtomicInteger();

        new EventReader(event -> events.incrementAndGet(), damage -> {})
                .readAll(repeat("{\"type\":\"tick\"}" + "\n".repeat(60_000), 3));

        assertEquals(3, events.get());
    }

    @Test
    void aPipeEndsAtTenMillionLines() throws IOException {
        OutputStream nowhere = OutputStream.nullOutputStream();

        assertEquals(10_000_000, new PipeLimitStream(repeat("\n", 10_000_000)).transferTo(nowhere));
        assertThrows(Cli.Exit.class, () -> new PipeLimitStream(repeat("\n", 10_000_001)).transferTo(nowhere));
    }
}
