package scripts.lib.checks.delivery;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.EventReader;

/** The kinds of ledgers that a delivery check reads. Each has its own checks. */
public enum LedgerKind {
    PRODUCER,
    LOAD,
    WITNESS;

    /** JSON escapes the quotes in a string, so only a header matches. */
    private static final Pattern HEADER = Pattern.compile("\\{\"(ledger|ranges)\":");

    /** A file that is named twice is listed once. */
    public static Map<LedgerKind, List<File>> sort(List<File> files) throws IOException {
        Map<File, File> distinct = new LinkedHashMap<>();
        for (File file : files) {
            distinct.putIfAbsent(file.getCanonicalFile(), file);
        }

        Map<LedgerKind, List<File>> byKind = new EnumMap<>(LedgerKind.class);
        for (File file : distinct.values()) {
            byKind.computeIfAbsent(of(file), kind -> new ArrayList<>()).add(file);
        }
        return byKind;
    }

    /** Refuses a joined file in which a reader would miss a header, and give its records to the previous ledger. */
    private static LedgerKind of(File file) throws IOException {
        Set<LedgerKind> kinds = EnumSet.of(ofHeader(LedgerReader.firstLine(file)));
        try (InputStream in = LedgerReader.open(file)) {
            for (LedgerReader.Line line = new LedgerReader.Line(in); line.next(); ) {
                String text = line.isAcknowledgement() ? "" : line.text().strip();
                Matcher header = HEADER.matcher(text);
                while (header.find()) {
                    if (header.start() > 0) {
                        throw cannotSeparate(file, "a ledger that starts in the middle of a line");
                    }
                    Map<String, Object> fields = EventReader.fieldsOf(text);
                    if (!fields.isEmpty()) {
                        kinds.add(ofHeader(fields));
                    }
                }
            }
        }

        if (kinds.size() > 1) {
            throw cannotSeparate(file, "ledgers of different commands, or text before its first ledger");
        }
        return kinds.iterator().next();
    }

    /** The reader of a producer's ledger reports a file that isn't a ledger at all. */
    private static LedgerKind ofHeader(Map<String, Object> fields) {
        if (fields.containsKey("ranges")) {
            return LOAD;
        }
        return LedgerReader.isWitnessed(fields) ? WITNESS : PRODUCER;
    }

    private static Cli.Exit cannotSeparate(File file, String content) {
        return new Cli.Exit(
                Cli.USAGE, Cli.printable(file) + " contains " + content + ". Pass each ledger as a file of its own.");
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
