package scripts.lib.checks.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.core.cli.Cli;

/** Tests the limits of what the reader accepts as a line of a producer's ledger. */
class LedgerLinesTest extends LedgerFixture {
    private ProducerLedger read(String... lines) throws Exception {
        return LedgerReader.read(ledger(lines)).get(0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'seq':0,'partition':0,'offset':0,'at':1,'latencyUs':1}",
                "{'seq':2147483647,'partition':0,'offset':0,'at':1,'latencyUs':1}",
                "{'seq':1,'partition':-1,'offset':0,'at':1,'latencyUs':1}",
                "{'seq':1,'partition':1000001,'offset':0,'at':1,'latencyUs':1}",
                "{'seq':1,'partition':0,'offset':-1,'at':1,'latencyUs':1}",
                "{'seq':1,'partition':0,'offset':,'at':1,'latencyUs':1}",
                "{'seq':1,'partition':0,'offset':0,'at':1,'latencyUs':1,'by':0}",
                "{'seq':1,'partition':0,'offset':0,'at':1,'latencyUs':1,'by':2}",
                "{'seq':1,'partition':0,'offset':0,'at':1,'latencyUs':1",
                "{'seq':1,'outcome':'maybe'}"
            })
    void aMalformedLineAcknowledgesNothing(String line) throws Exception {
        ProducerLedger ledger = read(HEAD, line, end(1, 1));

        assertTrue(ledger.acknowledged.isEmpty());
        assertTrue(ledger.truncated.endsWith("contains 1 malformed line"), ledger.truncated);
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {"'seq':1, 'seq':0", "'partition':0, 'partition':-1", "'records':', 'records':'?", "'at', 'ta'"})
    void aMalformedBatchAcknowledgesNothing(String valid, String malformed) throws Exception {
        ProducerLedger ledger =
                read(client(1, "t", "all"), batch(1, 1, "'offset':0", "a").replace(valid, malformed));

        assertTrue(ledger.acknowledged.isEmpty());
        assertContains("contains 1 malformed line and is unfinished", ledger.truncated);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "'at':1909000,'latencyUs':1 | 1909",
                "'at':1909000 | 1909",
                "'ts':'1970-01-01T00:00:01.909Z' | 1909",
                "'ts':'garbage','at':1909000 | 1909",
                "'attempt':1 | -1"
            })
    void readsTheTimeInEveryFormat(String fields, long timeMs) throws Exception {
        ProducerLedger ledger = read(HEAD, with("{'seq':90,'partition':2,'offset':9876543210}", fields));

        Acknowledgements.Cursor ack = ledger.acknowledgements(2).cursor();
        assertEquals(List.of(90, 9876543210L, timeMs), List.of(ack.seq(), ack.offset(), ack.at()));
    }

    @Test
    void aProducerThatSentNothingHasACompleteLedger() throws Exception {
        ProducerLedger ledger = read(HEAD, end(1, 0));

        assertNull(ledger.truncated);
        assertFalse(ledger.open);
    }

    @Test
    void namesTheProducerWithMissingOutcomesOnlyInASharedLedger() throws Exception {
        assertTrue(read(HEAD, ACK, end(1, 2)).truncated.endsWith("lists 1 outcome for 2 sends"));
        assertContains("2 sends by producer run/p", read(HEAD, HEAD.replace("'p'", "'q'"), ACK, end(1, 2)).truncated);
    }

    @Test
    void readsVeryLongLinesAndReportsEveryByteAsProgress() throws Exception {
        File file = ledger(HEAD, ACK, UNKNOWN.replace("'x'", "'" + "x".repeat(300_000) + "'"), FAILED, END);
        AtomicLong bytes = new AtomicLong();

        assertNull(LedgerReader.read(file, bytes::addAndGet).get(0).truncated);
        assertEquals(file.length(), bytes.get());
    }

    @Test
    void numbersTheClientsOfAnAppendedWitnessLedgerFromOne() throws Exception {
        File joined = ledger(
                client(1, "t", "all"),
                batch(1, 1, "'offset':0", "a"),
                client(2, "t", "all"),
                batch(2, 1, "'offset':1", "b"),
                end(1, 1),
                end(2, 1),
                client(1, "t", "all").replace("'r'", "'later'"),
                batch(1, 1, "'offset':2", "c"),
                end(1, 1));
        for (File part : JoinedLedgers.separate(List.of(joined))) {
            LedgerReader.read(part).forEach(checker::add);
        }

        readKeys(checker, 0, "a", "b", "c");

        assertEquals(3, expect("pass").acknowledged());
    }

    @Test
    void aDeletionNeedsAHeaderButNoProducer() throws Exception {
        String deletion = "{'deleted':1,'topic':'t','partition':0}";

        assertEquals(List.of(), LedgerReader.read(ledger(CONSUMER, deletion, CONSUMERS_END)));
        assertThrows(Cli.Exit.class, () -> read(deletion, HEAD));
        assertThrows(Cli.Exit.class, () -> read(committed("t", 0, 1), HEAD));
    }

    @ParameterizedTest
    @CsvSource({
        "90, 90",
        "2147483646, 2147483646",
        "2147483647, -1",
        "18446744073709551617, -1",
        "01, -1",
        "1a, -1",
        "'', -1"
    })
    void acceptsOnlyTheKeysThatAProducerCanWrite(String suffix, int sequence) {
        ProducerLedger ledger = written(true);
        byte[] key = ("run/p/" + suffix).getBytes(UTF_8);

        assertTrue(ledger.isOfProducer(key));
        assertEquals(sequence, ledger.sequence(key));
    }
}
