package scripts.lib.checks.delivery;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.FilePart;
import scripts.lib.core.events.EventReader;

/** Finds the distinct ledgers in the files that the user has named, so that every reader gets exactly one ledger. */
final class JoinedLedgers {
    /** JSON escapes the quotes in a string, so only a header matches. It may follow a truncated line. */
    private static final Pattern HEADER = Pattern.compile("(\u00ef\u00bb\u00bf)?\\{\"(ledger|ranges)\":");

    private static final Pattern PRODUCER_NUMBER = Pattern.compile("\"by\": *([1-9]\\d{0,8})");

    private final SortedSet<Long> starts = new TreeSet<>(Set.of(0L));
    private Ledger current = new Ledger();

    /** The evidence of where a ledger ends. */
    private static final class Ledger {
        final List<Map<String, Object>> headers = new ArrayList<>();
        final List<Long> headerPositions = new ArrayList<>();

        /** The highest number by which a line refers to a header. It is 0 if there is nothing but headers. */
        int highestProducer;

        boolean hasEndLine;

        boolean hasBody() {
            return highestProducer > 0;
        }
    }

    private JoinedLedgers() {}

    /** A ledger that was passed more than once is listed once, as its longest copy. */
    static List<File> separate(List<File> files) throws IOException {
        Map<Map<String, Object>, File> byHeader = new LinkedHashMap<>();
        for (File file : files) {
            for (File ledger : new JoinedLedgers().split(file)) {
                Map<String, Object> header = LedgerReader.firstLine(ledger);
                if (!header.containsKey("ledger") && !header.containsKey("ranges")) {
                    throw LedgerReader.notALedger(ledger.toString());
                }

                File copy = byHeader.get(header);
                byHeader.put(header, copy == null ? ledger : longerCopy(copy, ledger));
            }
        }
        return List.copyOf(byHeader.values());
    }

    private List<File> split(File file) throws IOException {
        long end;
        try (InputStream in = LedgerReader.open(file)) {
            LedgerReader.Line line = new LedgerReader.Line(in);
            while (line.next()) {
                if (line.isAcknowledgement()) {
                    current.highestProducer = Math.max(current.highestProducer, line.by());
                } else {
                    findHeaders(line);
                }
                if (current.hasBody() && current.headers.isEmpty()) {
                    throw LedgerReader.notALedger(file.toString());
                }
            }
            end = line.position();
        }
        finishLedger();

        if (starts.size() == 1) {
            return List.of(file);
        }

        List<Long> bounds = new ArrayList<>(starts);
        bounds.add(end);
        List<File> parts = new ArrayList<>();
        for (int number = 1; number < bounds.size(); number++) {
            parts.add(new FilePart(file, number, bounds.get(number - 1), bounds.get(number)));
        }
        return parts;
    }

    private void findHeaders(LedgerReader.Line line) {
        String bytes = line.characterPerByte();
        Matcher matcher = HEADER.matcher(bytes);
        int start = matcher.find() ? matcher.start() : bytes.length();
        String body = line.text(0, start);
        if (!body.isBlank()) {
            Matcher producer = PRODUCER_NUMBER.matcher(body);
            int number = producer.find() ? Integer.parseInt(producer.group(1)) : 1;
            current.highestProducer = Math.max(current.highestProducer, number);
            current.hasEndLine |= body.startsWith("{\"end\"");
        }

        while (start < bytes.length()) {
            int next = matcher.find() ? matcher.start() : bytes.length();
            Map<String, Object> header = EventReader.fieldsOf(line.text(start, next));
            if (current.headers.isEmpty() ? current.hasBody() : !continuesLedger(header)) {
                finishLedger();
                starts.add(line.position() + start);
            }
            current.headers.add(header);
            current.headerPositions.add(line.position() + start);
            start = next;
        }
    }

    /** A witness adds a header for each new client, but producers that share a ledger write theirs first. */
    private boolean continuesLedger(Map<String, Object> header) {
        Map<String, Object> first = current.headers.get(0);
        boolean mayFollow = switch (LedgerKind.of(first)) {
            case LOAD -> false;
            case WITNESS -> true;
            case PRODUCER -> !current.hasBody() && (header.isEmpty() || agree(first, header, "topic"));
        };

        // A truncated header has no fields. The ledger's reader reports it as damage.
        boolean isOfSameRun = LedgerKind.of(header) == LedgerKind.of(first) && agree(first, header, "run");
        return mayFollow && (header.isEmpty() || isOfSameRun && !current.headers.contains(header));
    }

    /** Producers that were killed before their first outcome leave only headers, to which no later line refers. */
    private void finishLedger() {
        int unused = current.headers.size() - current.highestProducer;
        if (current.hasBody() && unused > 0 && LedgerKind.of(current.headers.get(0)) == LedgerKind.PRODUCER) {
            // One command numbers its producers, and writes an end line for either all or none of them.
            boolean isNumbered = IntStream.range(0, current.headers.size())
                    .allMatch(i -> String.valueOf(current.headers.get(i).get("producer"))
                            .endsWith("-" + (i + 1)));
            if (current.hasEndLine || !isNumbered) {
                starts.add(current.headerPositions.get(unused));
            }
        }
        current = new Ledger();
    }

    private static boolean agree(Map<String, Object> one, Map<String, Object> other, String field) {
        return Objects.equals(one.get(field), other.get(field));
    }

    /** A copy may have been made while the ledger was growing. */
    private static File longerCopy(File one, File other) throws IOException {
        try (InputStream oneIn = LedgerReader.open(one);
                InputStream otherIn = LedgerReader.open(other)) {
            LedgerReader.Line oneLine = new LedgerReader.Line(oneIn);
            LedgerReader.Line otherLine = new LedgerReader.Line(otherIn);
            String oneText;
            String otherText;
            do {
                oneText = nextText(oneLine);
                otherText = nextText(otherLine);
            } while (oneText.equals(otherText) && !oneText.isEmpty());

            if (oneText.startsWith(otherText) && nextText(otherLine).isEmpty()) {
                return one;
            }
            if (otherText.startsWith(oneText) && nextText(oneLine).isEmpty()) {
                return other;
            }
        }
        throw new Cli.Exit(
                Cli.USAGE,
                Cli.printable(one) + " and " + Cli.printable(other) + " are different versions of one run's ledger."
                        + " Pass only the latest one.");
    }

    /** Returns the next line that isn't blank, or the empty string at the end. */
    private static String nextText(LedgerReader.Line line) throws IOException {
        while (line.next()) {
            String text = line.text().strip();
            if (!text.isEmpty()) {
                return text;
            }
        }
        return "";
    }
}
