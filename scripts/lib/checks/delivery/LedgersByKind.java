package scripts.lib.checks.delivery;

import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Gives each kind of check its own ledgers and topics. */
public final class LedgersByKind {
    private LedgersByKind() {}

    /** Lists each distinct ledger once, also if the files were joined or copied. */
    public static Map<LedgerKind, List<File>> sort(List<File> files) throws IOException {
        Map<LedgerKind, List<File>> byKind = new EnumMap<>(LedgerKind.class);
        for (File ledger : JoinedLedgers.separate(files)) {
            byKind.computeIfAbsent(LedgerKind.of(ledger), kind -> new ArrayList<>())
                    .add(ledger);
        }
        return byKind;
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
            Set<String> topics = topicsIn(entry.getKey(), entry.getValue());
            known.addAll(topics);
            topics.retainAll(wanted.explicitTopics());
            if (!topics.isEmpty()) {
                filters.put(entry.getKey(), new TopicFilter(topics));
            }
        }
        wanted.requireKnown(known);
        return filters;
    }

    private static Set<String> topicsIn(LedgerKind kind, List<File> files) throws IOException {
        Set<String> topics = new TreeSet<>();
        for (File file : files) {
            topics.addAll(
                    kind == LedgerKind.LOAD
                            ? DeliveryTestCases.loadTopics(file)
                            : DeliveryTestCases.producerTopics(file));
        }
        if (kind == LedgerKind.WITNESS) {
            ConsumerLedger.read(files).commits().forEach(commits -> topics.add(commits.topic));
        }
        return topics;
    }
}
