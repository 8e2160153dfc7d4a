package scripts.lib.checks.delivery;

import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The kinds of ledgers that a delivery check reads. Each has its own checks. */
public enum LedgerKind {
    PRODUCER,
    LOAD,
    WITNESS;

    /** Lists each distinct ledger once, also if the files were joined or copied. */
    public static Map<LedgerKind, List<File>> sort(List<File> files) throws IOException {
        Map<LedgerKind, List<File>> byKind = new EnumMap<>(LedgerKind.class);
        for (File ledger : JoinedLedgers.separate(files)) {
            byKind.computeIfAbsent(of(ledger), kind -> new ArrayList<>()).add(ledger);
        }
        return byKind;
    }

    /** The reader of a producer's ledger reports a file that isn't a ledger at all. */
    static LedgerKind of(File ledger) throws IOException {
        return of(LedgerReader.firstLine(ledger));
    }

    static LedgerKind of(Map<String, Object> header) {
        if (header.containsKey("ranges")) {
            return LOAD;
        }
        return LedgerReader.isWitnessed(header) ? WITNESS : PRODUCER;
    }

    /** Returns a filter for each kind that has one of the wanted topics. Throws if no kind has one of them. */
    public static Map<LedgerKind, TopicFilter> divide(TopicFilter wanted, Map<LedgerKind, List<File>> ledgers)
            throws IOException {
        Map<LedgerKind, TopicFilter> filters = new EnumMap<>(LedgerKind.class);
        if (ledgers.size() == 1 || wanted.explicitTopics().isEmpty()) {
            ledgers.keySet().forEach(kind -> filters.put(kind, wanted));
            return filters;
        }

        Set<String> known = new TreeSet<>();
        for (Map.Entry<LedgerKind, List<File>> entry : ledgers.entrySet()) {
            Set<String> topics = entry.getKey().topicsIn(entry.getValue());
            known.addAll(topics);
            topics.retainAll(wanted.explicitTopics());
            if (!topics.isEmpty()) {
                filters.put(entry.getKey(), new TopicFilter(topics));
            }
        }
        wanted.requireKnown(known);
        return filters;
    }

    private Set<String> topicsIn(List<File> files) throws IOException {
        Set<String> topics = new TreeSet<>();
        for (File file : files) {
            topics.addAll(this == LOAD ? DeliveryTestCases.loadTopics(file) : DeliveryTestCases.producerTopics(file));
        }
        if (this == WITNESS) {
            ConsumerLedger.read(files).commits().forEach(commits -> topics.add(commits.topic));
        }
        return topics;
    }
}
