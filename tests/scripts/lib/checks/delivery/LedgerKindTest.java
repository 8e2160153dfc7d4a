package scripts.lib.checks.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.File;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TextFile;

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

        var ledgers = LedgersByKind.sort(List.of(witness, producer, load, producer));
        var filters = LedgersByKind.divide(new TopicFilter(Set.of("orders", "load")), ledgers);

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
        assertThrows(Cli.Exit.class, () -> LedgersByKind.divide(new TopicFilter(Set.of("typo")), ledgers));
    }

    private static List<String> separate(File... files) throws Exception {
        List<String> texts = new ArrayList<>();
        for (File ledger : JoinedLedgers.separate(List.of(files))) {
            try (InputStream in = LedgerReader.open(ledger)) {
                texts.add(TextFile.withoutMarks(new String(in.readAllBytes(), UTF_8)));
            }
        }
        return texts;
    }

    static Stream<String> firstLedgers() {
        return Stream.of(
                PRODUCER,
                PRODUCER + ACK + END,
                PRODUCER + ACK + END.strip(),
                PRODUCER + "{\"seq\":2,\"error\":\"caf\u00e9",
                PRODUCER.strip(),
                PRODUCER.replace("\"p\"", "\"p-1\"") + PRODUCER.replace("\"p\"", "\"p-2\"") + ACK,
                PRODUCER + PRODUCER.replace("\"p\"", "\"r\"") + ACK.replace("}", ",\"by\":2}"),
                WITNESS + ACK + WITNESS.replace("invoices", "audit") + "{\"ledger\":4,\"ru",
                LOAD);
    }

    @ParameterizedTest
    @MethodSource("firstLedgers")
    void aJoinedFileGivesTheLedgersThatWereJoined(String first) throws Exception {
        List<String> others = List.of(
                PRODUCER.replace("\"a\"", "\"b\"") + ACK + END,
                PRODUCER.replace("\"p\"", "\"q\"") + ACK + END,
                WITNESS.replace("\"w\"", "\"x\"") + ACK,
                LOAD.replace("\"l\"", "\"m\""));

        for (String second : others) {
            assertEquals(List.of(first, second), separate(file(first + second)));
            assertEquals(List.of(first, second), separate(file(first + "\ufeff" + second)));
            assertEquals(List.of(second, first), separate(file(second + first)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {PRODUCER, WITNESS, LOAD})
    void aRepeatedLedgerCountsOnceAsItsLongestCopy(String header) throws Exception {
        String whole = header + ACK + END;
        String truncated = whole.substring(0, whole.length() - END.length() - 5);

        assertEquals(List.of(whole), separate(file(whole + whole)));
        assertEquals(List.of(whole), separate(file(whole), file(whole.replace("\n", "\r\n"))));
        assertEquals(List.of(whole), separate(file(truncated), file(whole), file(header)));
        assertEquals(List.of(whole), separate(file(truncated + whole)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Started.\n" + PRODUCER, LOAD + ACK + LOAD + END, ""})
    void refusesOtherTextAndConflictingCopies(String content) throws Exception {
        File file = file(content);

        assertEquals(Cli.USAGE, assertThrows(Cli.Exit.class, () -> separate(file)).code);
    }
}
