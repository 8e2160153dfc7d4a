package scripts.crashtest.checks;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.history.Period;

/** The different output records that the application produced without a fault. */
final class OutputPieces {
    /** An output record, together with its exact copies. If final values are compared, it has no content but a key. */
    record Piece(String output, int input, String content) {
        Piece place() {
            return new Piece(output, input, "");
        }
    }

    private final History history;
    private final Map<Piece, Integer> copies = new LinkedHashMap<>();
    private final Map<Integer, Integer> piecesByInput = new HashMap<>();

    private final Set<Piece> places = new HashSet<>();
    private final int faultlessInputs;

    /** A repeated record may differ in a timestamp, so all records with one ID then count as copies. */
    private final boolean hasRedeliveries;

    /** The history must have a period that has ended. */
    OutputPieces(History history) {
        this.history = history;
        faultlessInputs = history.all(Entry.PeriodEnd.class).get(0).inputs();
        Period first = history.periods().get(0);
        hasRedeliveries = history.header.compare() == Compare.IDS
                && (first.has(Entry.Eviction.class) || first.has(Entry.Instance.class));
        TopicOutput.forEach(history, (record, period) -> {
            // A tombstone deletes the final value of its key, so nothing would be left to lose.
            if (record.value().isEmpty() && history.header.compare() == Compare.FINAL_VALUES) {
                copies.remove(pieceOf(record).orElseThrow());
            } else {
                add(record, period, 1);
            }
        });
        SinkOutput.forEach(history, (line, period) -> add(line, period, line.change()));

        copies.values().removeIf(count -> count <= 0);
        copies.keySet().stream()
                .filter(piece -> piece.input != Entry.NO_INPUT)
                .forEach(piece -> piecesByInput.merge(piece.input, 1, Integer::sum));
    }

    private void add(Entry entry, int period, int count) {
        Piece piece = pieceOf(entry).orElseThrow();
        boolean isDue = piece.input == Entry.NO_INPUT || history.inputs.isAcknowledged(piece.input);

        if (isDue && (period == 0 || copies.containsKey(piece) || isLateFirstOutput(piece))) {
            if (copies.merge(piece, count, Integer::sum) > 0) {
                places.add(piece.place());
            } else {
                places.remove(piece.place());
            }
        }
    }

    /** Any other output after the first fault may be a duplicate, which has a new timestamp. */
    private boolean isLateFirstOutput(Piece piece) {
        return piece.input != Entry.NO_INPUT
                && piece.input < faultlessInputs
                && history.roles.wasUsedWithoutFault(piece.output)
                && !places.contains(piece.place());
    }

    /** Returns nothing for an entry that isn't output. */
    Optional<Piece> pieceOf(Entry entry) {
        return exactPieceOf(entry)
                .map(piece -> hasRedeliveries || (history.isKeyed() && entry instanceof Entry.SinkChange)
                        ? piece.place()
                        : piece);
    }

    private Optional<Piece> exactPieceOf(Entry entry) {
        boolean byKey = history.header.compare() == Compare.FINAL_VALUES;
        if (entry instanceof Entry.Output record) {
            return Optional.of(
                    byKey
                            ? new Piece(record.topic(), Entry.NO_INPUT, record.key())
                            : new Piece(record.topic(), record.input(), record.key() + " " + record.value()));
        }
        if (entry instanceof Entry.SinkChange line) {
            return Optional.of(new Piece(
                    Entry.Header.SINK,
                    byKey ? Entry.NO_INPUT : line.input(),
                    line.key().orElse(line.text())));
        }
        return Optional.empty();
    }

    /** Any further output for the same input record could hide a loss. */
    Optional<Piece> bestHidden(String output) {
        if (history.isKeyed() && output.equals(Entry.Header.SINK)) {
            // Later updates have long replaced this row, so only an inspection at that time can miss it.
            int inputs = history.first(Entry.KeyedTable.class).orElseThrow().inputs();
            return IntStream.range(0, inputs)
                    .filter(input -> history.roles.contains(output, input) && history.inputs.isAcknowledged(input))
                    .mapToObj(input -> new Piece(output, input, ""))
                    .reduce((first, second) -> second);
        }

        return copies.keySet().stream()
                .filter(piece -> piece.output.equals(output))
                .max(Comparator.comparing(piece -> piecesByInput.getOrDefault(piece.input, 0)));
    }

    /** Returns true if an input record has several different records in one destination. */
    boolean hasSeveralInOneOutput() {
        Set<Piece> seen = new HashSet<>();
        return copies.keySet().stream().anyMatch(piece -> piece.input != Entry.NO_INPUT && !seen.add(piece.place()));
    }
}
