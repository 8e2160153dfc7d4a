package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.steps.perftest.PayloadFile;
import support.TestCluster;

/** Tests that text is read correctly in each supported encoding, from gzip files, and from pipes. */
class TextFileTest {
    private static final String TEXT = "key=\u00fcber\r\n\u0434\u0430\n" + "\ud83d\ude00 long ".repeat(5000) + "\nend";

    @TempDir
    Path directory;

    static Stream<Arguments> encodings() {
        return Stream.of(
                Arguments.of("UTF-8", "", false),
                Arguments.of("UTF-8", "\ufeff", false),
                Arguments.of("UTF-16LE", "\ufeff", false),
                Arguments.of("UTF-16BE", "\ufeff", false),
                Arguments.of("UTF-8", "", true),
                Arguments.of("UTF-16LE", "\ufeff", true));
    }

    @ParameterizedTest
    @MethodSource("encodings")
    void decodesEverySupportedEncoding(String charset, String byteOrderMark, boolean isCompressed) throws Exception {
        Path file = directory.resolve("text");
        OutputStream out = Files.newOutputStream(file);
        try (OutputStream target = isCompressed ? new GZIPOutputStream(out) : out) {
            target.write((byteOrderMark + TEXT).getBytes(Charset.forName(charset)));
        }

        try (InputStream in = TextFile.open(file.toFile())) {
            assertEquals(TEXT, new String(in.readAllBytes(), UTF_8));
        }
    }

    @Test
    void aReaderSkipsTheMarksOfConcatenatedFilesButNotOneInsideALine() throws Exception {
        Path file = Files.writeString(directory.resolve("text"), "\ufeffa\r\n\ufeffb\ufeff\n");

        try (BufferedReader in = TextFile.newReader(file.toFile())) {
            assertEquals(List.of("a", "b\ufeff"), in.lines().toList());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16"})
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void passesOnTheLinesOfAPipeThatStaysOpen(Charset charset) throws Exception {
        try (PipedOutputStream writer = new PipedOutputStream();
                PipedInputStream pipe = new PipedInputStream(writer, 1 << 16)) {
            String line = "\u0434\u0430 ".repeat(500);
            writer.write(("first\n" + line + "\n").getBytes(charset));

            BufferedReader in = TextFile.newReader(TextFile.decode(pipe));
            assertEquals(List.of("first", line), List.of(in.readLine(), in.readLine()));
        }
    }

    @Test
    void keepsSurrogatePairsThatCrossTheEndOfABuffer() throws Exception {
        String text = "x" + "\ud83d\ude00".repeat(20_000);
        Path file = Files.writeString(directory.resolve("text"), text, Charset.forName("UTF-16"));

        try (InputStream in = TextFile.open(file.toFile())) {
            assertEquals(text, new String(in.readAllBytes(), UTF_8));
        }
    }

    /** Without a cache, a second reader would find a pipe such as {@code <(zcat ledger.jsonl.gz)} empty. */
    @Test
    void readsPipeMoreThanOnce() throws Exception {
        File pipe = createPipe("ledger");
        Process writer = new ProcessBuilder("sh", "-c", "echo once > '" + pipe + "'").start();
        for (int i = 0; i < 2; i++) {
            try (BufferedReader in = TextFile.newReader(pipe)) {
                assertEquals("once", in.readLine());
            }
        }
        assertEquals(0, writer.waitFor());

        pipe = createPipe("properties");
        writer = new ProcessBuilder("sh", "-c", "echo 'ssl.key.password=x' > '" + pipe + "'").start();
        for (int i = 0; i < 2; i++) {
            List<String> options = List.of("--command-config", pipe.getPath());
            Cli.Common common = Connection.of("test", TestCluster.quiet(), event -> {}, options);
            assertEquals("x", common.client().get("ssl.key.password"));
        }
        assertEquals(0, writer.waitFor());
    }

    private File createPipe(String name) throws Exception {
        File pipe = directory.resolve(name).toFile();
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
        return pipe;
    }

    /** A pipe may be slow or endless, for example if it follows a log. */
    @Test
    void readsPipeOnDemand() throws Exception {
        File pipe = createPipe("endless");
        Process writer = new ProcessBuilder("sh", "-c", "exec yes > '" + pipe + "'").start();

        try {
            for (int i = 0; i < 2; i++) {
                try (BufferedReader in = TextFile.newReader(pipe)) {
                    assertEquals("y", in.readLine());
                }
            }
        } finally {
            writer.destroy();
        }
    }

    /** With {@code cat monday.gz tuesday.gz |}, the second file may not be available when the first one ends. */
    @Test
    void readsConcatenatedGzipFiles() throws Exception {
        ByteArrayOutputStream concatenated = new ByteArrayOutputStream();
        for (String day : List.of("monday\n", "tuesday\n")) {
            try (OutputStream gzip = new GZIPOutputStream(concatenated)) {
                gzip.write(day.getBytes(UTF_8));
            }
        }
        InputStream slow = new ByteArrayInputStream(concatenated.toByteArray()) {
            @Override
            public int available() {
                return 0;
            }

            @Override
            public int read(byte[] buffer, int offset, int length) {
                return super.read(buffer, offset, Math.min(length, 1));
            }
        };

        assertEquals("monday\ntuesday\n", new String(TextFile.decode(slow).readAllBytes(), UTF_8));
    }

    /** perf must send binary and Latin-1 payloads unchanged. It converts only UTF-16 with a byte order mark. */
    @Test
    void preservesPayloadBytesExceptForUtf16() throws Exception {
        Path file = directory.resolve("payloads");
        Files.write(file, "\u00fc\r\n\u00e4".getBytes(ISO_8859_1));
        assertArrayEquals(new byte[][] {{(byte) 0xfc}, {(byte) 0xe4}}, PayloadFile.readPayloads(file, "\r?\n"));

        Files.write(file, new byte[] {0, 1, '\n', 2});
        assertArrayEquals(new byte[][] {{0, 1}, {2}}, PayloadFile.readPayloads(file, "\r?\n"));

        Files.write(file, "\ufeff\u00fc\n\u00e4".getBytes(UTF_16LE));
        assertArrayEquals(
                new byte[][] {"\u00fc".getBytes(UTF_8), "\u00e4".getBytes(UTF_8)},
                PayloadFile.readPayloads(file, "\r?\n"));
    }

    @Test
    void rejectsEndlessLine() {
        InputStream endless = new InputStream() {
            @Override
            public int read() {
                return 'x';
            }

            @Override
            public int read(byte[] buffer, int offset, int length) {
                Arrays.fill(buffer, offset, offset + length, (byte) 'x');
                return length;
            }
        };

        Cli.Exit error = assertThrows(
                Cli.Exit.class, () -> TextFile.decode(endless).transferTo(OutputStream.nullOutputStream()));

        assertEquals(
                "The input contains a line that is longer than 16 MB. Check that you specified the right file.",
                error.getMessage());
    }

    @Test
    void rejectsALongLineThatEndsWithinOneRead() {
        byte[] line = new byte[20 << 20];
        Arrays.fill(line, (byte) 'x');
        line[line.length - 1] = '\n';

        assertThrows(
                Cli.Exit.class,
                () -> TextFile.decode(new ByteArrayInputStream(line))
                        .readNBytes(new byte[line.length], 0, line.length));
    }
}
