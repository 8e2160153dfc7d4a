package scripts.lib.core.cli;

import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import support.TestCluster;

/** Proves that who prints never waits for who reads. */
public class PrinterTest {
    @Test
    void whatIsReadIsCompleteAndInOrder() {
        StringWriter read = new StringWriter();
        PrintWriter out = new Printer(new PrintWriter(read), TestCluster.quiet()).writer;
        StringBuilder expected = new StringBuilder();
        for (int i = 0; i < 5000; i++) {
            out.printf("%d %s%n", i, "x");
            expected.append(i).append(" x").append(System.lineSeparator());
        }
        out.flush();
        assertEquals(expected.toString(), read.toString());
        assertFalse(out.checkError());
    }

    @Test
    void anUnreadPipeLosesLinesAndNoTime() {
        StringWriter complaints = new StringWriter();
        Unread pipe = new Unread();
        PrintWriter out = new Printer(new PrintWriter(pipe), new PrintWriter(complaints)).writer;
        assertTimeoutPreemptively(Duration.ofSeconds(60), () -> {
            for (int i = 0; i < 15_000; i++) out.println("Sent: " + i);
            for (int i = 0; i < 15_000; i++) out.println("{\"seq\":" + i + "}");
            out.flush();
        });
        assertEquals(
                "30000 lines were dropped because the output wasn't read fast enough.",
                complaints.toString().strip());
        pipe.read.countDown(); // at last
        out.flush();
        assertEquals(
                10_000,
                pipe.text
                        .toString()
                        .lines()
                        .filter(line -> line.startsWith("Sent"))
                        .count());
        assertEquals(
                15_000,
                pipe.text
                        .toString()
                        .lines()
                        .filter(line -> line.startsWith("{"))
                        .count(),
                "events");
    }

    /** As with {@code 2>&1 | less}: there is nobody to tell it to. */
    @Test
    void unreadErrorsDoNotHoldUpTheEnd() {
        PrintWriter err = new Printer(new PrintWriter(new Unread()), null).writer;
        err.println("x");
        assertTimeoutPreemptively(Duration.ofSeconds(60), err::flush);
    }

    @Test
    void aClosedPipeIsNoticed() throws Exception {
        PrintWriter closed = new PrintWriter(new Writer() {
            @Override
            public void write(char[] text, int from, int length) throws IOException {
                throw new IOException("Broken pipe");
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        });
        PrintWriter out = new Printer(closed, TestCluster.quiet()).writer;
        out.println("x");
        TestCluster.await("the error", out::checkError);
    }

    /** A pipe without room. */
    public static class Unread extends Writer {
        final CountDownLatch read = new CountDownLatch(1);
        final StringBuffer text = new StringBuffer();

        @Override
        public void write(char[] characters, int from, int length) throws IOException {
            try {
                read.await();
            } catch (InterruptedException e) {
                throw new InterruptedIOException();
            }
            text.append(characters, from, length);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
