package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.nio.file.*;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;
import scripts.PerfTest;

/** Proves that numbers, sizes and nodes are understood as people type them, and nothing that may mean two things. */
class InputParserTest {
    static class Options {
        @Option(names = "--count")
        int count;

        @Option(names = "--records")
        Long records;

        @Option(names = "--rate")
        double rate;
    }

    private static CommandLine commandLine(Options options) {
        CommandLine line = new CommandLine(options);
        Numbers.readBy(line);
        return line;
    }

    @ParameterizedTest
    @ValueSource(strings = {"20000", "20,000", "20_000", "20 000", "2e4", "20k", "20K", "0.02M"})
    void aNumberIsTheSameInEachOption(String typed) {
        Options numbers = new Options();
        commandLine(numbers).parseArgs("--count", typed, "--records", typed, "--rate", typed);
        assertEquals(20_000, numbers.count);
        assertEquals(20_000, numbers.records);
        assertEquals(20_000, numbers.rate);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--count | 3g | '3g' is not a whole number",
                "--count | 3e9 | '3e9' is too large",
                "--records | 100.000 | '100.000' may be two numbers: leave out the point",
                "--rate | 0,500 | '0,500' is not a number",
                "--records | 1.5 | '1.5' is not a whole number",
                "--rate | fast | 'fast' is not a number"
            })
    void whatIsNoNumberIsNamed(String option, String typed, String reason) {
        CommandLine line = commandLine(new Options());
        Exception refused = assertThrows(CommandLine.ParameterException.class, () -> line.parseArgs(option, typed));
        assertTrue(refused.getMessage().endsWith(reason), refused.getMessage());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1000 | 1000",
                "1,000 | 1000",
                "16k | 16384",
                "16KiB | 16384",
                "16 kb | 16384",
                "1GB | 1073741824",
                "512m | 536870912",
                "1e3 | 1000"
            })
    void aSizeIsUnderstoodAsJavaDoes(String typed, long bytes) {
        assertEquals(bytes, ByteSize.bytes(typed));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "k", "16x", "16 bits", "1.5", "9999999999g"})
    void whatIsNoSizeIsNamed(String typed) {
        Exception refused = assertThrows(TypeConversionException.class, () -> ByteSize.bytes(typed));
        assertEquals("'" + typed + "' is not a size such as 1000, 16KiB or 1GB", refused.getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "01", "kafka01", "KAFKA01", "kafka1", "node1"})
    void aNodeHasManyNames(String typed) {
        assertEquals("1", NodeName.id(typed));
    }

    @Test
    void otherWordsAreNoNodes() {
        for (String word :
                new String[] {"controller", "kafka", "kafka01x", "mykafka1", "kafka-1", "broker1", "-1", "leader:t-1"
                }) {
            assertEquals(word, NodeName.id(word));
        }
        assertEquals("0", NodeName.id("0"));
        assertEquals("10", NodeName.id("kafka10"));
    }

    /** A file without content takes no place on the disk. */
    @Test
    void whatDoesNotFitIsRefusedBeforeItFillsTheMemory(@TempDir Path folder) throws Exception {
        File file = folder.resolve("payloads").toFile();
        long most = Math.min(Runtime.getRuntime().maxMemory() / 4, Integer.MAX_VALUE - 8);
        try (RandomAccessFile zeros = new RandomAccessFile(file, "rw")) {
            zeros.setLength(most + 1);
        }
        Exception refused = assertThrows(IOException.class, () -> PerfTest.entries(file.toPath(), "\n"));
        assertEquals("it has more than " + (most >> 20) + " MB", refused.getMessage());
    }

    /** Payloads of 11 MB with 48 MB of heap: a quarter of it is the limit. */
    @Test
    void whatIsBelowTheLimitFits(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("payloads"), ("x".repeat(93) + "\n").repeat(118_000));
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        String[] command = {
            "" + java,
            "-Xmx48m",
            "-XX:+UseSerialGC",
            "-cp",
            System.getProperty("java.class.path"),
            getClass().getName(),
            "" + file
        };
        Process child = new ProcessBuilder(command).redirectErrorStream(true).start();
        assertEquals("118000", new String(child.getInputStream().readAllBytes(), UTF_8));
    }

    public static void main(String... args) throws IOException {
        System.out.print(PerfTest.entries(Path.of(args[0]), "\r?\n").length);
    }
}
