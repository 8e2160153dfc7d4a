package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;
import scripts.CrashTest;
import scripts.FindController;
import scripts.lib.steps.perftest.PayloadFile;
import support.TestCluster;

/** Tests the parsing of numbers, sizes and node names, and the size limit for payload files. */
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
        CommandLine commandLine = new CommandLine(options);
        Numbers.registerConverters(commandLine);
        return commandLine;
    }

    @ParameterizedTest
    @ValueSource(strings = {"20000", "20,000", "20_000", "20 000", "2e4", "20k", "20K", "0.02M"})
    void parsesEveryNotationForEveryNumericType(String argument) {
        Options options = new Options();

        commandLine(options).parseArgs("--count", argument, "--records", argument, "--rate", argument);

        assertEquals(20_000, options.count);
        assertEquals(20_000, options.records);
        assertEquals(20_000, options.rate);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "--count | 3g | '3g' is not a whole number",
                "--count | 3e9 | '3e9' is too large",
                "--records | 100.000 | '100.000' is ambiguous. Write the number without a period",
                "--rate | 0,500 | '0,500' is not a number",
                "--records | 1.5 | '1.5' is not a whole number",
                "--rate | fast | 'fast' is not a number"
            })
    void explainsWhyNumberIsInvalid(String option, String argument, String reason) {
        CommandLine commandLine = commandLine(new Options());

        Exception error =
                assertThrows(CommandLine.ParameterException.class, () -> commandLine.parseArgs(option, argument));

        assertTrue(error.getMessage().endsWith(reason), error.getMessage());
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
    void parsesSizesWithBinaryUnits(String argument, long bytes) {
        assertEquals(bytes, ByteSize.parseBytes(argument));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "k", "16x", "16 bits", "1.5", "9999999999g"})
    void rejectsInvalidSizes(String argument) {
        Exception error = assertThrows(TypeConversionException.class, () -> ByteSize.parseBytes(argument));

        assertEquals("'" + argument + "' is not a size such as 1000, 16KiB or 1GB", error.getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "01", "kafka01", "KAFKA01", "kafka1", "node1"})
    void extractsIdFromNodeNames(String argument) {
        assertEquals("1", NodeName.toId(argument));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void ignoresTheByteOrderMarkOfAnArgumentFile(String charset, @TempDir Path directory) throws Exception {
        Path file = directory.resolve("options");
        String text = "\ufeff# A comment\r\n--topic 'caf\u00e9 \u0431' \u0431 @@literal '@" + file + "'\r\n";
        Files.write(file, text.getBytes(charset));

        assertEquals(
                List.of("--topic", "caf\u00e9 \u0431", "\u0431", "@literal", "@missing"),
                new ArgumentExpander().expand(List.of("@" + file, "@missing")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"@", "@@", "kraft-lab-argument:@", "kraft-lab-argument:@@"})
    void readsAnArgumentFileWhicheverJBangHasPassedItOn(String prefix, @TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("options"), "--version");

        assertTrue(TestCluster.run(FindController::run, prefix + file)
                .exits(0)
                .out()
                .startsWith("kraft-lab "));
        assertTrue(TestCluster.run(CrashTest::run, prefix + file).exits(0).out().startsWith("kraft-lab "));
    }

    @Test
    void leavesTheArgumentsOfAProgramAlone(@TempDir Path directory) throws Exception {
        Path own = Files.writeString(directory.resolve("own"), "-cp app.jar");
        Path options = Files.writeString(directory.resolve("options"), "--json -- java '@" + own + "'");

        assertEquals(
                List.of("--json", "--", "java", "@" + own, "@" + own, "@@x"),
                ArgumentExpander.upToProgram().expand(List.of("@" + options, "@@" + own, "@@x")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a:1 [::1]:2", "a:1,[::1]:2", "a:1  [::1]:2"})
    void acceptsAddressesThatSpacesSeparate(String addresses) {
        Cli.Common common = Connection.of("health", TestCluster.quiet(), event -> {}, List.of("-b", addresses));

        assertEquals("a:1,[::1]:2", common.clients().addresses());
    }

    @Test
    void preservesOtherWordsAndSignificantZeros() {
        String[] words = {"controller", "kafka", "kafka01x", "mykafka1", "kafka-1", "broker1", "-1", "leader:t-1"};
        for (String word : words) {
            assertEquals(word, NodeName.toId(word));
        }

        assertEquals("0", NodeName.toId("0"));
        assertEquals("10", NodeName.toId("kafka10"));
    }

    /** The file is sparse, so it doesn't use disk space. */
    @Test
    void rejectsOversizedPayloadFileBeforeReadingIt(@TempDir Path directory) throws Exception {
        File file = directory.resolve("payloads").toFile();
        long maxBytes = Math.min(Runtime.getRuntime().maxMemory() / 4, Integer.MAX_VALUE - 8);
        try (RandomAccessFile sparseFile = new RandomAccessFile(file, "rw")) {
            sparseFile.setLength(maxBytes + 1);
        }

        Exception error = assertThrows(IOException.class, () -> PayloadFile.readPayloads(file.toPath(), "\n"));

        assertEquals("the file is larger than " + (maxBytes >> 20) + " MB", error.getMessage());
    }

    /** The limit is a quarter of the heap, so 11 MB of payloads must fit into a 48 MB heap. */
    @Test
    void readsPayloadFileJustBelowLimit(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("payloads"), ("x".repeat(93) + "\n").repeat(118_000));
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

    /** Runs in the child JVM, and prints the number of payloads in a file. */
    public static void main(String... args) throws IOException {
        System.out.print(PayloadFile.readPayloads(Path.of(args[0]), "\r?\n").length);
    }
}
