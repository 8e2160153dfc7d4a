package scripts.lib.checks.reported;

import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whether lines are written at once: else those of a program that was killed may be lost, and nobody is accused. */
class ProgramOutputTest {
    /** A program that writes as many lines at a time, with so many milliseconds in between. */
    private static boolean isAtOnce(int writes, int linesEach, int pauseMs) throws IOException {
        byte[] lines = "done 12345\n".repeat(linesEach).getBytes(StandardCharsets.UTF_8);
        InputStream in = new InputStream() {
            private int written;

            @Override
            public int read() {
                throw new AssertionError("lines are read in blocks");
            }

            @Override
            public int read(byte[] to, int from, int length) {
                if (written++ == writes) {
                    return -1;
                }
                long end = System.nanoTime() + pauseMs * 1_000_000L;
                while (System.nanoTime() < end) {
                    LockSupport.parkNanos(end - System.nanoTime());
                }
                System.arraycopy(lines, 0, to, from, lines.length);
                return lines.length;
            }
        };
        ProgramOutput output =
                new ProgramOutput(List.of(new ReportedRecords("--processed", Pattern.compile("done (\\d+)"))), true);
        output.read(in, OutputStream.nullOutputStream());
        return output.isAtOnce();
    }

    @ParameterizedTest
    @CsvSource({
        "20, 1, 10, true", // a line at a time
        "5, 1, 10, false", // too few to be sure
        "20, 50, 10, false", // what has come together in some time
        "4, 1000, 0, false", // blocks
        "0, 1, 0, true" // says nothing, and so has lost nothing that counts
    })
    void linesThatAreHeldBackAreKnown(int writes, int linesEach, int pauseMs, boolean isAtOnce) throws Exception {
        assertEquals(isAtOnce, isAtOnce(writes, linesEach, pauseMs));
    }
}
