package scripts.crashtest.options;

import static scripts.lib.core.cli.Cli.require;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import scripts.crashtest.history.InputKeys;
import scripts.crashtest.input.HttpInput;
import scripts.crashtest.input.InputPlan;
import scripts.crashtest.input.InputRecords;
import scripts.crashtest.input.Template;
import scripts.crashtest.input.TemplateInput;
import scripts.lib.checks.reported.RecordId;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.HelpLayout;
import scripts.lib.experiments.scenario.TypedOptions;

/** The options of crash-test that describe the input. Most of them apply to the --input or --preload before them. */
public final class InputOptions {
    private static final int KEYS_OF_A_TABLE = 12;

    static final String FIRST_RUN = "Options for a first run";
    public static final String NEEDS_PORT_FOR_EACH_INSTANCE =
            "Each instance needs its own port. Put {instance} into --input-url, as in http://localhost:808{instance}/.";

    private static final String STAND_IN_TOPIC = "input";

    @HelpLayout.Group(FIRST_RUN)
    @Option(
            names = InputSource.TOPIC,
            paramLabel = "TOPIC",
            description = "The topic that the application reads. For a join, repeat the option, and put each topic's"
                    + " own input options after it. Each ID then gets a record in every topic.")
    List<String> topics = new ArrayList<>();

    @Option(
            names = InputSource.VALUE,
            paramLabel = "TEMPLATE",
            description = "Feed this value (default: {\"id\":\"{id}\"}). {id} is the record's ID, which is a number and"
                    + " is also the key. {uuid} is a UUID made from the ID, and {now} and {now.ms} give the time.")
    List<String> values = new ArrayList<>();

    @HelpLayout.Group("Input options")
    @Option(
            names = InputSource.FILE,
            paramLabel = "FILE",
            description = "Feed the records in this file: JSON events, KEY:VALUE lines, or a dump from kcat or"
                    + " kafka-console-consumer. If they contain {id}, they are repeated with new IDs.")
    List<Path> files = new ArrayList<>();

    @Option(
            names = InputSource.KEY,
            paramLabel = "TEMPLATE",
            description = "Feed this key instead. {id.int} and {id.long} are the ID as four and eight bytes.")
    List<String> keyTemplates = new ArrayList<>();

    @Option(
            names = InputSource.HEADER,
            paramLabel = "NAME:TEMPLATE",
            description = "Add this header to each record or request. You can repeat this option.")
    List<String> headers = new ArrayList<>();

    @Option(
            names = InputSource.SCHEMA,
            paramLabel = "FILE",
            description = "Encode the JSON values with this Avro schema, JSON Schema or Protobuf definition. To choose"
                    + " another message than the first, write FILE.proto:MESSAGE.")
    List<String> schemas = new ArrayList<>();

    @Option(
            names = InputSource.PRELOAD,
            paramLabel = "TOPIC=FILE",
            description = "Write the records in this file to a topic before the application starts, as for a table."
                    + " You can repeat this option.")
    List<String> preloads = new ArrayList<>();

    @Option(
            names = "--create-topic",
            paramLabel = "TOPIC",
            description = "Create this empty topic, which is neither input nor output. You can repeat this option.")
    List<String> emptyTopics = new ArrayList<>();

    @Option(
            names = InputSource.URL,
            paramLabel = "URL",
            description = "Send each value to the application as an HTTP request, instead of using --input. The URL"
                    + " may contain {id}. After a 2xx response, the record must reach the output.")
    String url;

    @Option(
            names = "--input-method",
            paramLabel = "METHOD",
            description = "The HTTP method for --input-url (default: POST).")
    String method;

    @Option(
            names = "--keys",
            paramLabel = "N",
            description = "Spread the input over this many keys, find the ID in the output's value, and check the order"
                    + " of the output within each key.")
    Integer keys;

    @Option(
            names = "--keyed-table",
            description =
                    "Declare that the sink keeps one row for each key, which must hold the ID of that key's newest"
                            + " record. The default of --keys is then " + KEYS_OF_A_TABLE + ".")
    boolean isKeyedTable;

    /** Says how the files were read, once {@link #toPlan} has returned. */
    public final List<String> remarks = new ArrayList<>();

    private List<InputSource> sources = List.of();
    private Optional<TypedOptions.Typed> standIn = Optional.empty();

    /** Lets the input options apply although there is no --input. A command with {input} reads this topic. */
    void useStandIn() {
        standIn = Optional.of(new TypedOptions.Typed(InputSource.TOPIC, Optional.of(STAND_IN_TOPIC)));
    }

    /** Reads the files and the schemas. Throws {@link Cli.Exit} if anything is invalid. */
    InputPlan toPlan(ParseResult commandLine, RecordId location) {
        require(
                !topics.isEmpty() || url != null || standIn.isPresent(),
                "Specify the application's input, with --input TOPIC or --input-url URL. To find the options, pass"
                        + " only the application's command.");
        require(topics.isEmpty() || url == null, "Use either --input or --input-url, not both.");
        require(method == null || url != null, "--input-method needs --input-url.");

        List<InputSource> all =
                InputSource.group(Stream.concat(standIn.stream(), TypedOptions.inOrder(commandLine).stream())
                        .toList());
        sources = all.stream().filter(source -> !source.isPreload()).toList();
        InputSource first = sources.get(0);
        InputRecords records = first.toRecords(location, remarks::add);
        spreadOverKeys(records);

        List<InputPlan.Topic> planned = new ArrayList<>();
        if (url == null) {
            planned.add(new InputPlan.Topic(
                    first.name(), records::get, records.templates(), first.schemaFor(records::get, first.size())));
            for (InputSource joined : sources.subList(1, sources.size())) {
                planned.add(joined.joinWith(records, location, remarks::add));
            }
        }

        List<InputPlan.Preload> tables = Stream.concat(
                        all.stream().filter(InputSource::isPreload).map(source -> source.toPreload(remarks::add)),
                        emptyTopics.stream().map(topic -> new InputPlan.Preload(topic, List.of(), Optional.empty())))
                .toList();
        return new InputPlan(records, planned, Optional.ofNullable(url).map(text -> toHttp(records)), tables);
    }

    private HttpInput toHttp(InputRecords records) {
        require(
                !sources.get(0).has(InputSource.SCHEMA) && !sources.get(0).has(InputSource.KEY),
                "--input-schema and --input-key apply to a topic, and not to --input-url.");
        require(
                records.repeatedId().isEmpty(),
                "Several records in " + firstFile() + " have the ID '"
                        + records.repeatedId().orElse("")
                        + "', so their requests can't be told apart. Locate a unique ID with --id-in-value.");

        require(
                keys == null
                        || !files.isEmpty()
                        || Stream.of(List.of(url), values, headers)
                                .flatMap(List::stream)
                                .anyMatch(text -> text.contains(Template.KEY)),
                "A request has no key. For --keys, put {key} into --input-url, --input-value or --input-header.");

        HttpInput http =
                new HttpInput(url, Objects.requireNonNullElse(method, "POST").toUpperCase(Locale.ROOT), keys != null);
        http.validate(records.get(0));
        return http;
    }

    private void spreadOverKeys(InputRecords records) {
        if (keys == null && isKeyedTable) {
            keys = KEYS_OF_A_TABLE;
        }
        if (keys == null) {
            return;
        }

        require(keys >= 1 && keys <= InputKeys.MAX_COUNT, "--keys must be between 1 and " + InputKeys.MAX_COUNT + ".");
        require(keyTemplates.isEmpty(), "Use either --keys or --input-key, not both.");
        require(
                records instanceof TemplateInput,
                "--keys needs generated records. Put {id} into each value in " + firstFile() + ".");
        ((TemplateInput) records).spreadOver(keys);
    }

    public String firstFile() {
        return sources.get(0).value(InputSource.FILE).orElse("the input");
    }
}
