package scripts.lib.checks.output;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import scripts.lib.checks.reported.RecordId;
import scripts.lib.core.cli.Cli;

/** Generates any number of records by cycling through templates, and replaces {id} with a new number in each. */
public final class TemplateInput implements InputRecords {
    public static final String PLACEHOLDER = "{id}";
    public static final String DEFAULT_VALUE = "{\"id\":\"{id}\"}";

    /** Every ID has ten digits, so that it can't be mistaken for another number, and fits into a 32-bit integer. */
    private static final int LOWEST_ID = 1_000_000_000;

    private static final int ID_DIGITS = 10;
    private static final Pattern POSSIBLE_ID = Pattern.compile("(?<!\\d)[12]\\d{9}(?!\\d)");

    /** Even the longest run at the highest rate stays within 32 bits. */
    private static final int ID_LIMIT = 2_000_000_000;

    private final List<AppRecord> templates;
    private volatile long firstId = ThreadLocalRandom.current().nextLong(LOWEST_ID, ID_LIMIT);
    private volatile int issued;

    /** The number of keys that the records get in turn, or 0 if they keep the keys of their templates. */
    private int keys;

    TemplateInput(List<AppRecord> templates) {
        this.templates = templates;
    }

    /** The rows of earlier runs would hide a loss, so the IDs move to the first half of the widest unused range. */
    @Override
    public void avoidIdsIn(Stream<String> lines) {
        LongStream used = lines.flatMap(line -> POSSIBLE_ID.matcher(line).results())
                .mapToLong(match -> Long.parseLong(match.group()))
                .filter(id -> id < ID_LIMIT);
        long[] bounds = LongStream.concat(used, LongStream.of(LOWEST_ID - 1, ID_LIMIT))
                .sorted()
                .toArray();

        int widest = 1;
        for (int i = 2; i < bounds.length; i++) {
            if (bounds[i] - bounds[i - 1] > bounds[widest] - bounds[widest - 1]) {
                widest = i;
            }
        }
        firstId = bounds[widest - 1]
                + 1
                + ThreadLocalRandom.current().nextLong((bounds[widest] - bounds[widest - 1]) / 2);
    }

    /** Returns records whose key is their ID. */
    public static InputRecords withValue(String template) {
        if (!template.contains(PLACEHOLDER)) {
            throw new Cli.Exit(Cli.USAGE, "--input-value must contain {id}, as in '" + DEFAULT_VALUE + "'.");
        }
        return new TemplateInput(
                List.of(new AppRecord(PLACEHOLDER.getBytes(UTF_8), template.getBytes(UTF_8), new RecordHeaders())));
    }

    /** Gives the records the keys "key-0", "key-1" and so on, in turn. Call this before the first record is fed. */
    public void spreadOver(int keyCount) {
        if (!templates.stream()
                .allMatch(template -> hasPlaceholder(new AppRecord(null, template.value(), template.headers())))) {
            throw new Cli.Exit(Cli.USAGE, "--keys replaces the records' keys, so each value must contain {id}.");
        }
        keys = keyCount;
    }

    public static String keyName(int index, int keyCount) {
        return "key-" + index % keyCount;
    }

    /** If the keys repeat, the ID is in the value. Other numbers there, such as a time, may look like one. */
    @Override
    public int sourceOf(AppRecord output, RecordId location) {
        if (keys == 0 || !location.equals(RecordId.KEY) || output.value() == null) {
            return InputRecords.super.sourceOf(output, location);
        }
        return POSSIBLE_ID
                .matcher(new String(output.value(), ISO_8859_1))
                .results()
                .mapToInt(match -> indexOf(match.group()))
                .filter(index -> index != NOT_FOUND)
                .findFirst()
                .orElseGet(() -> InputRecords.super.sourceOf(output, location));
    }

    static boolean hasPlaceholder(AppRecord record) {
        Stream<byte[]> headerValues = Stream.of(record.headers().toArray()).map(header -> header.value());
        return Stream.concat(Stream.of(record.key(), record.value()), headerValues)
                .anyMatch(bytes -> bytes != null && new String(bytes, ISO_8859_1).contains(PLACEHOLDER));
    }

    @Override
    public int limit() {
        return UNLIMITED;
    }

    @Override
    public synchronized AppRecord get(int index) {
        issued = Math.max(issued, index + 1);

        AppRecord template = templates.get(index % templates.size());
        String id = id(index);
        Headers headers = new RecordHeaders();
        template.headers().forEach(header -> headers.add(header.key(), fill(header.value(), id)));
        byte[] key = keys == 0 ? fill(template.key(), id) : keyName(index, keys).getBytes(UTF_8);
        return new AppRecord(key, fill(template.value(), id), headers);
    }

    /** Latin-1 maps each byte to one character and back, so binary data stays intact. */
    private static byte[] fill(byte[] template, String id) {
        return template == null
                ? null
                : new String(template, ISO_8859_1).replace(PLACEHOLDER, id).getBytes(ISO_8859_1);
    }

    @Override
    public String id(int index) {
        return String.valueOf(firstId + index);
    }

    @Override
    public int indexOf(String id) {
        if (id.length() != ID_DIGITS || !id.chars().allMatch(digit -> digit >= '0' && digit <= '9')) {
            return NOT_FOUND;
        }

        long index = Long.parseLong(id) - firstId;
        return index >= 0 && index < issued ? (int) index : NOT_FOUND;
    }
}
