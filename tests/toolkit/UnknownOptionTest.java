package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.all.AllCommands;
import scripts.lib.core.cli.Cli;
import support.TestCluster;

/** A usage error names an unknown option, but never repeats its value, which may contain a password. */
class UnknownOptionTest {
    /** Nothing about this word or its options suggests a password, so masking can't hide it. */
    private static final String VALUE = "sunflower";

    @TempDir
    Path directory;

    private static ContractTest.Alias command(String name) throws Exception {
        return ContractTest.scripts().stream()
                .filter(alias -> alias.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static void assertRejects(String expected, ContractTest.Alias command, String... arguments)
            throws Exception {
        ContractTest.Ended run = ContractTest.run(command, arguments);

        assertEquals(Cli.USAGE, run.code(), run.err());
        assertTrue(run.err().contains(expected), run.err());
        assertFalse((run.out() + run.err()).contains(VALUE), run.err());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("toolkit.ContractTest#scripts")
    void everyCommandLeavesOutTheValue(ContractTest.Alias command) throws Exception {
        assertRejects("Unknown option: '--unknown'", command, "--unknown", VALUE);
        assertRejects("Unknown option: '--unknown'", command, "--unknown=" + VALUE, "-v");
        assertRejects("Unknown option: '-z'", command, "-z" + VALUE);

        Path file = Files.writeString(directory.resolve("arguments"), "--unknown 'sshpass -p " + VALUE + " ssh'");
        assertRejects("Unknown option: '--unknown'", command, "@" + file);
    }

    /** A comma separates the arguments, and the value replaces %s. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        health        | --one,%s,--two=%s,--three,%s      | Unknown options: '--one', '--two', '--three' (see
        kill-node     | --one,%s,--two,%s                 | Unknown options: '--one', '--two' (see
        health        | --one,--%s                        | Unknown option: '--one' (see
        health        | --one,-%s                         | Unknown option: '--one' (see
        health        | --one,-b,-v,%s                    | Unknown option: '--one' (see
        health        | --one,--timeout=%s                | Unknown option: '--one' (see
        health        | --one:%s                          | Unknown option: '--one' (see
        health        | --one %s                          | Unknown option: '--one' (see
        health        | -vp%s                             | Unknown option: '-p' (see
        health        | -Dname=%s                         | Unknown option: '-D' (see
        health        | stray,--one,%s                    | Unknown option: '--one' (see
        health        | \u2013one,%s                      | : '\u2013one' (see
        health        | --timeut=%s                       | Did you mean --timeout?
        health        | -timeout,%s                       | Did you mean --timeout?
        create-topic  | orders,--partitons,%s             | Did you mean --partitions?
        cluster       | --one,%s,up                       | Unknown option: '--one' (see
        cluster       | up,--one,%s                       | Unknown option: '--one' (see
        witness       | app,--one,%s                      | Unknown option: '--one' (see
        crash-test    | --one,%s,--,app                   | Unknown option: '--one' (see
        crash-test    | --one,@%s,--,app                  | Unknown option: '--one' (see
        consumer-perf | --broker-list,%s                  | Use --bootstrap-server instead of --broker-list.
        consumer-perf | --topic,t,--threads=%s            | Remove --threads
        perf          | --topic,t,--num-records,1,--record-size,1,--throughput,1,--command-property,a=b,-p%s | '-p' must
        health        | --restart,--one=%s                | '--one' isn't a valid node ID
        health        | --timeout,--one=%s                | '--one' is not a duration
        create-topic  | orders,--partitions,--one=%s      | '--one' is not a whole number
        health        | stray                             | Unmatched argument at index 0: 'stray'
        health        | --timeout,soon                    | 'soon' is not a duration
        """)
    void theErrorNamesOnlyTheOptions(String name, String arguments, String expected) throws Exception {
        assertRejects(expected, command(name), arguments.replace("%s", VALUE).split(","));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--inptu " + VALUE + " --output out", "--inptu --setup " + VALUE})
    void crashTestDoesNotTakeAValueInAFileForAStrayWord(String content) throws Exception {
        Path file = Files.writeString(directory.resolve("arguments"), content);

        assertRejects("Did you mean --input", command("crash-test"), "@" + file, "--", "app");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PGPASSWORD=%s", "admin:%s@localhost:9092"})
    void theReleaseJarLeavesOutAPasswordBeforeTheCommand(String argument) throws Exception {
        TestCluster.Child jar = TestCluster.child(AllCommands.class, argument.replace("%s", VALUE), "health");

        assertEquals(Cli.USAGE, jar.awaitExit());
        assertFalse(jar.text().contains(VALUE), jar.text());
    }

    @Test
    void theReleaseJarLeavesOutTheValueOfAnOptionBeforeTheCommand() throws Exception {
        TestCluster.Child jar = TestCluster.child(AllCommands.class, "--unknown=" + VALUE, "health");

        assertEquals(Cli.USAGE, jar.awaitExit());
        assertTrue(jar.text().contains("Unknown command '--unknown'."), jar.text());
    }
}
