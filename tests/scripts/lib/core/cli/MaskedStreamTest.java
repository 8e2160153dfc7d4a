package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class MaskedStreamTest {
    private static final UnaryOperator<String> MASK = text -> text.replace("hunter2", "***");

    private final StringWriter written = new StringWriter();
    private final PrintWriter destination = new PrintWriter(written);
    private final MaskedStream stream = new MaskedStream(destination, MASK);

    @Test
    void aSliceOfCharactersIsMasked() {
        stream.write("[use hunter2]".toCharArray(), 1, 11);

        assertEquals("use ***", written.toString());
    }

    @Test
    void chainedCallsAreMasked() {
        stream.printf("%s%s", "hunt", "er2").print(" or hunter2");

        assertEquals("*** or ***", written.toString());
    }

    @Test
    void loggedLinesAndExceptionsAreMasked() {
        var bytes = new ByteArrayOutputStream();
        PrintStream log = MaskedStream.forLogging(new PrintStream(bytes, true, UTF_8), MASK);

        log.println("WARN hunter2");
        new IOException("rejected hunter2").printStackTrace(log);

        assertEquals(
                List.of("WARN ***", "java.io.IOException: rejected ***"),
                bytes.toString(UTF_8).lines().limit(2).toList());
    }

    @Test
    void aFailedWriteIsReported() {
        assertFalse(stream.checkError());

        destination.close();
        stream.print("too late");

        assertTrue(stream.checkError());
    }

    @Test
    void standardErrorIsRecognizedWithAndWithoutMasking() {
        assertTrue(MaskedStream.isStandardError(StandardStream.ERR));
        assertTrue(MaskedStream.isStandardError(new MaskedStream(StandardStream.ERR, MASK)));
        assertFalse(MaskedStream.isStandardError(StandardStream.OUT));
        assertFalse(MaskedStream.isStandardError(stream));
    }

    @Test
    void theStreamIsATerminalOnlyIfItsDestinationIs() {
        assertTrue(new MaskedStream(new Device(true), MASK).getAsBoolean());
        assertFalse(new MaskedStream(new Device(false), MASK).getAsBoolean());
        assertFalse(stream.getAsBoolean());
    }

    private static final class Device extends PrintWriter implements BooleanSupplier {
        private final boolean isTerminal;

        Device(boolean isTerminal) {
            super(Writer.nullWriter());
            this.isTerminal = isTerminal;
        }

        @Override
        public boolean getAsBoolean() {
            return isTerminal;
        }
    }
}
