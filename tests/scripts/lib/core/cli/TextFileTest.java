package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.*;
import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.nio.charset.Charset;
import java.nio.file.*;
import java.util.*;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.*;
import scripts.PerfTest;

/** Saves a text as editors, shells and programs do: it is always read as the same. */
class TextFileTest {
    private static final String TEXT = "key=\u00fcber\r\n\u0434\u0430\n" + "\ud83d\ude00 long ".repeat(5000) + "\nend";

    @TempDir
    Path folder;

    static Stream<Arguments> forms() {
        return Stream.of(
                Arguments.of("UTF-8", "", false),
                Arguments.of("UTF-8", "\ufeff", false),
                Arguments.of("UTF-16LE", "\ufeff", false),
                Arguments.of("UTF-16BE", "\ufeff", false),
                Arguments.of("UTF-8", "", true),
                Arguments.of("UTF-16LE", "", false),
                Arguments.of("UTF-16BE", "", false),
                Arguments.of("UTF-16LE", "\ufeff", true));
    }

    @ParameterizedTest
    @MethodSource("forms")
    void isReadAsItWasMeant(String charset, String mark, boolean isPacked) throws Exception {
        Path file = folder.resolve("text");
        OutputStream out = Files.newOutputStream(file);
        try (OutputStream packed = isPacked ? new GZIPOutputStream(out) : out) {
            packed.write((mark + TEXT).getBytes(Charset.forName(charset)));
        }
        try (InputStream in = TextFile.open(file.toFile())) {
            assertEquals(TEXT, new String(in.readAllBytes(), UTF_8));
        }
    }

    /** As with {@code <(zcat ledger.jsonl.gz)}, which a second reader would find empty. */
    @Test
    void aPipeCanBeReadAgain() throws Exception {
        File pipe = pipe("ledger");
        Process writer = new ProcessBuilder("sh", "-c", "echo once > '" + pipe + "'").start();
        for (int i = 0; i < 2; i++) {
            try (BufferedReader in = TextFile.lines(pipe)) {
                assertEquals("once", in.readLine());
            }
        }
        assertEquals(0, writer.waitFor());
        pipe = pipe("properties");
        writer = new ProcessBuilder("sh", "-c", "echo 'password=x' > '" + pipe + "'").start();
        assertEquals("x", InputParser.config(pipe.toPath()).get("password"));
        assertEquals("x", InputParser.config(pipe.toPath()).get("password"));
        assertEquals(0, writer.waitFor());
        pipe = pipe("payloads"); // which find-max-rate reads for each load
        writer = new ProcessBuilder("sh", "-c", "echo payload > '" + pipe + "'").start();
        for (int i = 0; i < 2; i++) {
            assertEquals(1, PerfTest.entries(pipe.toPath(), "\n").length);
        }
        assertEquals(0, writer.waitFor());
    }

    private File pipe(String name) throws Exception {
        File pipe = folder.resolve(name).toFile();
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
        return pipe;
    }

    /** As from a log that goes on for ever, or over a slow line. */
    @Test
    void aPipeIsReadNoFurtherThanItIsAskedFor() throws Exception {
        File pipe = pipe("endless");
        Process writer = new ProcessBuilder("sh", "-c", "exec yes > '" + pipe + "'").start();
        try {
            for (int i = 0; i < 2; i++) {
                try (BufferedReader in = TextFile.lines(pipe)) {
                    assertEquals("y", in.readLine());
                }
            }
        } finally {
            writer.destroy();
        }
    }

    /** As with {@code cat monday.gz tuesday.gz |}, of which the second may come later. */
    @Test
    void packedFilesThatWereJoinedAreReadToTheEnd() throws Exception {
        ByteArrayOutputStream both = new ByteArrayOutputStream();
        for (String day : List.of("monday\n", "tuesday\n")) {
            try (OutputStream packed = new GZIPOutputStream(both)) {
                packed.write(day.getBytes(UTF_8));
            }
        }
        InputStream slow = new ByteArrayInputStream(both.toByteArray()) {
            @Override
            public int available() {
                return 0;
            }

            @Override
            public int read(byte[] to, int from, int length) {
                return super.read(to, from, Math.min(length, 1));
            }
        };
        assertEquals("monday\ntuesday\n", new String(TextFile.plain(slow).readAllBytes(), UTF_8));
    }

    /** As with perf's payloads. */
    @Test
    void bytesOfAnotherEncodingStayAsTheyAre() throws Exception {
        Path file = folder.resolve("payloads");
        Files.write(file, "\u00fc\r\n\u00e4".getBytes(ISO_8859_1));
        assertArrayEquals(new byte[][] {{(byte) 0xfc}, {(byte) 0xe4}}, PerfTest.entries(file, "\r?\n"));
        Files.write(file, new byte[] {0, 1, '\n', 2});
        assertArrayEquals(new byte[][] {{0, 1}, {2}}, PerfTest.entries(file, "\r?\n"));
        Files.write(file, "\ufeff\u00fc\n\u00e4".getBytes(UTF_16LE));
        assertArrayEquals(
                new byte[][] {"\u00fc".getBytes(UTF_8), "\u00e4".getBytes(UTF_8)}, PerfTest.entries(file, "\r?\n"));
    }

    @Test
    void whatHasNoLinesIsRefusedBeforeItFillsTheMemory() {
        InputStream endless = new InputStream() {
            @Override
            public int read() {
                return 'x';
            }

            @Override
            public int read(byte[] to, int from, int length) {
                Arrays.fill(to, from, from + length, (byte) 'x');
                return length;
            }
        };
        Cli.Exit refusal =
                assertThrows(Cli.Exit.class, () -> TextFile.plain(endless).transferTo(OutputStream.nullOutputStream()));
        assertEquals("The input has a line of more than 16 MB: it is a file of another kind.", refusal.getMessage());
    }
}
