package scripts.crashtest.options;

import static java.nio.charset.StandardCharsets.UTF_8;
import static scripts.lib.core.cli.Cli.require;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import scripts.crashtest.input.AppRecord;
import scripts.crashtest.input.InputPlan;
import scripts.crashtest.input.InputRecords;
import scripts.crashtest.input.ListedInput;
import scripts.crashtest.input.Template;
import scripts.crashtest.input.TemplateInput;
import scripts.crashtest.input.file.InputFile;
import scripts.crashtest.input.schema.SchemaFile;
import scripts.lib.checks.reported.RecordId;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.scenario.TypedOptions.Typed;

/** One --input, --input-url or --preload, together with the options that describe its records. */
final class InputSource {
    static final String TOPIC = "--input";
    static final String URL = "--input-url";
    static final String PRELOAD = "--preload";
    static final String VALUE = "--input-value";
    static final String FILE = "--input-file";
    static final String KEY = "--input-key";
    static final String HEADER = "--input-header";
    static final String SCHEMA = "--input-schema";

    private final Typed head;
    private final List<Typed> details = new ArrayList<>();

    /** The number of templates or records, once they have been read. */
    private int size;

    private InputSource(Typed head) {
        this.head = head;
    }

    /**
     * An option applies to the source before it, or else to the first input. Of these options, only a schema applies to
     * a preloaded topic.
     */
    static List<InputSource> group(List<Typed> options) {
        List<InputSource> sources = options.stream()
                .filter(option -> Set.of(TOPIC, URL, PRELOAD).contains(option.name()))
                .map(InputSource::new)
                .toList();
        InputSource input = sources.stream()
                .filter(source -> !source.isPreload())
                .findFirst()
                .orElseThrow();
        InputSource latest = input;
        Iterator<InputSource> following = sources.iterator();
        for (Typed option : options) {
            if (Set.of(TOPIC, URL, PRELOAD).contains(option.name())) {
                latest = following.next();
                input = latest.isPreload() ? input : latest;
            } else if (Set.of(VALUE, FILE, KEY, HEADER, SCHEMA).contains(option.name())) {
                (option.name().equals(SCHEMA) ? latest : input).add(option);
            }
        }
        return sources;
    }

    private void add(Typed option) {
        require(
                option.name().equals(HEADER) || !has(option.name()),
                option.name() + " appears twice for " + name() + ". Put each one after its own --input.");
        details.add(option);
    }

    boolean isPreload() {
        return head.name().equals(PRELOAD);
    }

    String name() {
        String text = head.value().orElseThrow();
        return isPreload() ? text.split("=", 2)[0] : text;
    }

    int size() {
        return size;
    }

    boolean has(String option) {
        return value(option).isPresent();
    }

    Optional<String> value(String option) {
        return values(option).findFirst();
    }

    private Stream<String> values(String option) {
        return details.stream().filter(typed -> typed.name().equals(option)).flatMap(typed -> typed.value().stream());
    }

    /** Returns the records of the first input. */
    InputRecords toRecords(RecordId location, Consumer<String> remarks) {
        InputFile read = read(remarks);
        if (areTemplates(read)) {
            return new TemplateInput(read.records());
        }

        // The option that locates the ID in the output needn't fit the input too.
        AppRecord sample = read.records().get(0);
        boolean isLocated = !location.equals(RecordId.KEY)
                && !location.candidates(sample.key(), sample.value(), sample.headers())
                        .isEmpty();
        Optional<String> field = read.findIdField().filter(name -> !isLocated);
        field.ifPresent(
                name -> remarks.accept("The records in " + value(FILE).orElseThrow() + " have no keys, so their field '"
                        + name + "' is the ID. To choose another, pass an --id-in-value that matches it."));
        return new ListedInput(
                read.records(),
                field.map(InputFile::locationOf).orElse(location),
                (record, id) -> has(KEY) || has(HEADER) ? Template.withId(withOptions(record), id) : record);
    }

    /** Returns a further input topic, whose records have the same IDs as those of the first. */
    InputPlan.Topic joinWith(InputRecords first, RecordId location, Consumer<String> remarks) {
        InputFile read = read(remarks);
        IntFunction<AppRecord> records;
        if (areTemplates(read)) {
            records = index -> {
                AppRecord record = Template.withId(read.records().get(first.turnOf(index) % size), first.id(index));
                return first.keys()
                        .map(keys -> Template.withKey(record, keys.nameOf(index)))
                        .orElse(record);
            };
        } else {
            records = pair(first, toRecords(location, remark -> {}));
        }

        int checked = first.limit() == InputRecords.UNLIMITED ? size : first.limit();
        return new InputPlan.Topic(name(), records, size, schemaFor(records, checked));
    }

    /** If the IDs repeat, the records are paired by their order. */
    private IntFunction<AppRecord> pair(InputRecords first, InputRecords own) {
        String file = value(FILE).orElseThrow();
        require(
                own.limit() == first.limit(),
                file + " must have one record for each record of the first input, or templates with {id}. For a"
                        + " table, use --preload.");
        if (first.repeatedId().isPresent()) {
            return own::get;
        }

        for (int index = 0; index < first.limit(); index++) {
            if (own.indexOf(first.id(index)) == InputRecords.NOT_FOUND) {
                throw new Cli.Exit(
                        Cli.USAGE,
                        file + " has no record with the ID '" + first.id(index)
                                + "', but the records of a join must share their IDs. For a table, use --preload.");
            }
        }
        return index -> own.get(own.indexOf(first.id(index)));
    }

    InputPlan.Preload toPreload(Consumer<String> remarks) {
        String[] parts = head.value().orElseThrow().split("=", 2);
        require(parts.length == 2 && !parts[1].isEmpty(), "--preload needs TOPIC=FILE, as in customers=customers.txt.");

        InputFile file = InputFile.read(Path.of(parts[1]));
        file.warning().ifPresent(remarks);
        require(
                file.records().stream().noneMatch(Template::hasId),
                parts[1] + " contains {id}, but preloaded records have no IDs. For a join, repeat --input.");
        return new InputPlan.Preload(
                name(),
                file.records(),
                schemaFor(file.records()::get, file.records().size()));
    }

    /** Reads the schema, if there is one, and makes sure that the first records fit it. */
    Optional<SchemaFile> schemaFor(IntFunction<AppRecord> records, int count) {
        Optional<SchemaFile> schema = value(SCHEMA).map(SchemaFile::read);
        for (int index = 0; index < count; index++) {
            byte[] json = Template.withTime(records.apply(index), System.currentTimeMillis())
                    .value();
            if (schema.isPresent() && json != null) {
                String subject = count == 1 ? "The value" : "Record " + (index + 1);
                boolean isDefault = !isPreload() && !has(VALUE) && !has(FILE);
                schema.get()
                        .requireFit(
                                json, (isDefault ? "Without --input-value, the value" : subject) + " for " + name());
            }
        }
        return schema;
    }

    /** Templates have the key and the headers from the options. The records of a file don't have them yet. */
    private InputFile read(Consumer<String> remarks) {
        require(!has(VALUE) || !has(FILE), "Use either --input-value or --input-file, not both.");

        InputFile read = has(FILE) ? InputFile.read(Path.of(value(FILE).orElseThrow())) : fromValue();
        read.warning().ifPresent(remarks);
        size = read.records().size();
        if (!areTemplates(read)) {
            require(
                    read.records().stream().noneMatch(Template::hasId),
                    "Only some records in " + value(FILE).orElseThrow() + " contain {id}. Use it in all or in none.");
            return read;
        }

        byte[] idKey = Template.ID.getBytes(UTF_8);
        List<AppRecord> templates = read.records().stream()
                .map(record -> read.isDump() && record.key() == null ? record.withKey(idKey) : record)
                .map(this::withOptions)
                .toList();
        return new InputFile(templates, read.isDump(), Optional.empty());
    }

    private boolean areTemplates(InputFile read) {
        return !has(FILE) || read.records().stream().allMatch(Template::hasId);
    }

    private InputFile fromValue() {
        String value = value(VALUE).orElse(TemplateInput.DEFAULT_VALUE);
        Stream<String> places = Stream.of(Stream.of(value), values(KEY), values(HEADER), head.value().stream())
                .flatMap(texts -> texts);
        require(
                places.anyMatch(Template::hasId),
                "--input-value must contain {id} or {uuid}, as in '" + TemplateInput.DEFAULT_VALUE + "'.");
        return new InputFile(
                List.of(new AppRecord(null, value.getBytes(UTF_8), new RecordHeaders())), true, Optional.empty());
    }

    private AppRecord withOptions(AppRecord record) {
        Headers headers = new RecordHeaders(record.headers().toArray());
        values(HEADER).forEach(text -> {
            String[] parts = text.split(":", 2);
            require(
                    parts.length == 2 && !parts[0].isBlank(),
                    "--input-header needs NAME:VALUE, as in 'event-type: OrderCreated'.");
            headers.remove(parts[0].strip())
                    .add(parts[0].strip(), parts[1].strip().getBytes(UTF_8));
        });

        // As in a file, an empty key is null.
        byte[] key = value(KEY).map(text -> text.getBytes(UTF_8)).orElse(record.key());
        return new AppRecord(has(KEY) && key.length == 0 ? null : key, record.value(), headers);
    }
}
