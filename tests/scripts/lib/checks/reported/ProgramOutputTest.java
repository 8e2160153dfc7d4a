package scripts.lib.checks.reported;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the detection of buffered output. A killed program loses its buffered lines, which must not fail a check. */
class ProgramOutputTest {
    /** Simulates a program that pauses before each write, and returns whether its output counts as unbuffered. */
    private static boolean isUnbuffered(int writes, int linesPerWrite, int pauseMs) throws IOException {
        byte[] lines = "done 12345\n".repeat(linesPerWrite).getBytes(StandardCharsets.UTF_8);
        InputStream in = new InputStream() {
            private int writesDone;

            @Override
            public int read() {
                throw new AssertionError("the output should be read in blocks");
            }

            @Override
            public int read(byte[] buffer, int offset, int length) {
                if (writesDone++ == writes) {
                    return -1;
                }

                long deadlineNanos = System.nanoTime() + pauseMs * 1_000_000L;
                while (System.nanoTime() < deadlineNanos) {
                    LockSupport.parkNanos(deadlineNanos - System.nanoTime());
                }

                System.arraycopy(lines, 0, buffer, offset, lines.length);
                return lines.length;
            }
        };

        ReportedRecords reported = new ReportedRecords("--processed", Pattern.compile("done (\\d+)"));
        ProgramOutput output = new ProgramOutput("stdout", List.of(reported), ProgramOutput.Source.LIVE);
        output.read(in, OutputStream.nullOutputStream());
        return output.isUnbuffered();
    }

    @ParameterizedTest
    @CsvSource({
        "20, 1, 10, true", // Each write contains one line.
        "5, 1, 10, false", // There are too few writes to be sure.
        "20, 50, 10, false", // The program flushes on a timer.
        "4, 1000, 0, false", // The program flushes full blocks.
        "0, 1, 0, true" // A stream without reports can't lose any.
    })
    void detectsBufferedOutput(int writes, int linesPerWrite, int pauseMs, boolean expected) throws Exception {
        assertEquals(expected, isUnbuffered(writes, linesPerWrite, pauseMs));
    }
}
