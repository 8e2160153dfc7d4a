package scripts.lib.checks.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.core.cli.Cli;

/** Tests that each of several ledgers reaches its own checks. */
class LedgerKindTest {
    private static final String PRODUCER = "{\"ledger\":2,\"run\":\"a\",\"producer\":\"p\",\"topic\":\"orders\"}\n";
    private static final String WITNESS = "{\"ledger\":4,\"run\":\"w\",\"producer\":\"p\",\"topic\":\"invoices\"}\n";
    private static final String LOAD = "{\"ranges\":1,\"run\":\"l\",\"topics\":[\"load\"]}\n";
    private static final String ACK = "{\"seq\":1,\"partition\":0,\"offset\":0,\"at\":1,\"latencyUs\":1}\n";
    private static final String END = "{\"end\":true,\"sent\":1}\n";

    @TempDir
    Path directory;

    private File file(String content) throws Exception {
        return Files.writeString(Files.createTempFile(directory, "ledger", ""), content)
                .toFile();
    }

    @Test
    void sortsTheFilesAndGivesEachKindItsOwnTopics() throws Exception {
        File producer = file(PRODUCER + ACK);
        File witness = file(WITNESS);
        File load = file(LOAD);

        var ledgers = LedgerKind.sort(List.of(witness, producer, load, producer));
        var filters = LedgerKind.divide(new TopicFilter(Set.of("orders", "load")), ledgers);

        assertEquals(
                Map.of(
                        LedgerKind.PRODUCER,
                        List.of(producer),
                        LedgerKind.LOAD,
                        List.of(load),
                        LedgerKind.WITNESS,
                        List.of(witness)),
                ledgers);
        assertEquals(Set.of(LedgerKind.PRODUCER, LedgerKind.LOAD), filters.keySet());
        assertEquals(Set.of("load"), filters.get(LedgerKind.LOAD).explicitTopics());
        assertThrows(Cli.Exit.class, () -> LedgerKind.divide(new TopicFilter(Set.of("typo")), ledgers));
    }

    @ParameterizedTest
    @ValueSource(strings = {PRODUCER + ACK + WITNESS, LOAD + PRODUCER, PRODUCER + "{\"seq\":2,\"parti" + PRODUCER})
    void refusesAJoinedFileThatWouldBeMisread(String content) throws Exception {
        List<File> files = List.of(file(content));

        assertEquals(Cli.USAGE, assertThrows(Cli.Exit.class, () -> LedgerKind.sort(files)).code);
    }

    @ParameterizedTest
    @ValueSource(strings = {PRODUCER, PRODUCER + ACK + END + "\ufeff"})
    void aSecondRunKeepsItsOwnAcknowledgements(String first) throws Exception {
        File joined = file(first + PRODUCER.replace("\"a\"", "\"b\"") + ACK + END);

        assertEquals(
                Set.of(LedgerKind.PRODUCER), LedgerKind.sort(List.of(joined)).keySet());
        assertEquals(null, LedgerReader.read(joined).get(1).truncated);
    }
}
