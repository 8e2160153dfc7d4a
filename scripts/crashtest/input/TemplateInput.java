package scripts.crashtest.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import scripts.crashtest.history.InputKeys;
import scripts.lib.checks.reported.RecordId;
import scripts.lib.core.cli.Cli;

/** Generates any number of records by cycling through templates, and replaces {id} with a new number in each. */
public final class TemplateInput extends InputRecords {
    public static final String DEFAULT_VALUE = "{\"id\":\"{id}\"}";

    /** Every ID has ten digits, so that it can't be mistaken for another number, and fits into a 32-bit integer. */
    private static final int LOWEST_ID = 1_000_000_000;

    private static final Pattern POSSIBLE_ID = Pattern.compile("(?<!\\d)[12]\\d{9}(?!\\d)");

    /** Even the longest run at the highest rate stays within 32 bits. */
    private static final int ID_LIMIT = 2_000_000_000;

    private final List<AppRecord> templates;
    private volatile long firstId = ThreadLocalRandom.current().nextLong(LOWEST_ID, ID_LIMIT);
    private volatile int issued;

    /** Is empty if the records keep the keys of their templates. */
    private Optional<InputKeys> keys = Optional.empty();

    public TemplateInput(List<AppRecord> templates) {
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

    /** Gives the records the keys "key-0", "key-1" and so on, in turn. Call this before the first record is fed. */
    public void spreadOver(int keyCount) {
        if (!templates.stream()
                .allMatch(template -> Template.hasId(new AppRecord(null, template.value(), template.headers())))) {
            throw new Cli.Exit(Cli.USAGE, "--keys replaces the records' keys, so each value must contain {id}.");
        }
        keys = Optional.of(new InputKeys(keyCount));
    }

    @Override
    public Optional<InputKeys> keys() {
        return keys;
    }

    /** If the keys repeat, the ID is in the value. Other numbers there, such as a time, may look like one. */
    @Override
    public int sourceOf(AppRecord output, RecordId location) {
        if (keys.isEmpty() || !location.equals(RecordId.KEY) || output.value() == null) {
            return super.sourceOf(output, location);
        }
        return sourcesIn(output.value()).findFirst().orElseGet(() -> super.sourceOf(output, location));
    }

    @Override
    public IntStream sourcesIn(byte[] text) {
        return POSSIBLE_ID
                .matcher(new String(text, ISO_8859_1))
                .results()
                .mapToInt(match -> indexOf(match.group()))
                .filter(index -> index != NOT_FOUND)
                .distinct();
    }

    @Override
    public int limit() {
        return UNLIMITED;
    }

    @Override
    public int templates() {
        return templates.size();
    }

    @Override
    protected synchronized AppRecord original(int index) {
        issued = Math.max(issued, index + 1);

        AppRecord record = Template.withId(templates.get(turnOf(index) % templates.size()), id(index));
        return keys.map(known -> Template.withKey(record, known.nameOf(index))).orElse(record);
    }

    @Override
    public String id(int index) {
        return String.valueOf(firstId + index);
    }

    @Override
    public int indexOf(String text) {
        String id = Template.withoutUuid(text);
        if (!POSSIBLE_ID.matcher(id).matches()) {
            return NOT_FOUND;
        }

        long index = Long.parseLong(id) - firstId;
        return index >= 0 && index < issued ? (int) index : NOT_FOUND;
    }
}
