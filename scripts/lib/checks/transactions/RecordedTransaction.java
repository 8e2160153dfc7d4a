package scripts.lib.checks.transactions;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.events.Event;

/**
 * A transaction as the witness proxy recorded it. docs/reference/file-formats.md describes the line.
 *
 * @param result "committed", "aborted", "abandoned" or "unknown"
 * @param topics the topics that the client sent records to, even without receiving a response
 * @param batches the acknowledged batches
 */
record RecordedTransaction(
        String transactionalId, long producerId, String result, List<String> topics, List<Batch> batches) {
    private static final String LINE_PREFIX = "{\"transaction\":";

    /** The position and the checksum of a batch's first record. The topic ID is null if it is unknown. */
    record Batch(String topic, String topicId, int partition, long offset, long checksum) {}

    boolean isCommitted() {
        return result.equals("committed");
    }

    /** Returns true if the client aborted the transaction, or exited without asking for a commit. */
    boolean mustBeInvisible() {
        return result.equals("aborted") || result.equals("abandoned");
    }

    /** Returns true if the coordinator has confirmed the end, so that the markers will reach the partitions soon. */
    boolean hasEnded() {
        return isCommitted() || result.equals("aborted");
    }

    /**
     * Reads the transactions in a ledger, restricted to the selected topics.
     *
     * @param problems receives a clause if a line is malformed
     */
    static List<RecordedTransaction> readAll(File ledger, Predicate<String> isSelected, Set<String> problems)
            throws IOException {
        List<RecordedTransaction> transactions = new ArrayList<>();
        try (BufferedReader in = TextFile.newReader(ledger)) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                if (!line.startsWith(LINE_PREFIX)) {
                    continue;
                }

                try {
                    transactions.add(parse(new Event(JSON.std.mapFrom(line)), isSelected));
                } catch (IOException | IllegalArgumentException malformed) {
                    problems.add("the ledger " + ledger + " contains a malformed transaction");
                }
            }
        }

        transactions.removeIf(transaction -> transaction.topics.isEmpty());
        return transactions;
    }

    private static RecordedTransaction parse(Event line, Predicate<String> isSelected) {
        List<Batch> batches = line.objects("batches").stream()
                .map(batch -> new Batch(
                        String.valueOf(batch.value("topic")),
                        batch.text("topicId", null),
                        batch.id("partition"),
                        batch.whole("offset"),
                        HexFormat.fromHexDigitsToLong(batch.text("checksum"))))
                .filter(batch -> isSelected.test(batch.topic))
                .toList();

        // Event.text would shorten long names.
        return new RecordedTransaction(
                String.valueOf(line.value("transaction")),
                line.whole("producerId"),
                line.text("result"),
                line.list("topics").stream()
                        .map(String::valueOf)
                        .filter(isSelected)
                        .toList(),
                batches);
    }
}
