package scripts.crashtest.checks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.input.AppRecord;
import scripts.crashtest.input.InputRecords;
import scripts.crashtest.input.schema.RecordCodec;
import scripts.crashtest.output.IdFinder;
import scripts.crashtest.output.IgnoredFields;
import scripts.crashtest.output.OutputRecorder;
import scripts.crashtest.report.ResultBuilder;
import scripts.crashtest.report.ResultJson;
import scripts.crashtest.run.Families;
import scripts.lib.checks.reported.RecordId;
import scripts.lib.core.cli.ProgramSecrets;
import scripts.lib.core.events.Event;
import scripts.lib.core.util.Guarantee;

/** Builds a history from a short notation. The input's IDs are the letters from "a", and a record is "KEY=VALUE". */
final class PlantedHistory {
    final List<Entry> entries = new ArrayList<>();

    private final List<History> references = new ArrayList<>();
    private final OutputRecorder output;
    private final InputRecords records;
    private int inputs;
    private int offset;
    private int periods;

    PlantedHistory(Compare compare, String... destinations) {
        this(compare, false, destinations);
    }

    PlantedHistory(Compare compare, boolean isChosen, String... destinations) {
        List<String> topics =
                Stream.of(destinations).filter(name -> !name.equals("sink")).toList();
        boolean hasSink = topics.size() < destinations.length;
        Entry.Header header = new Entry.Header(
                Entry.Header.FORMAT,
                compare,
                isChosen,
                Guarantee.AT_LEAST_ONCE,
                topics,
                hasSink,
                false,
                true,
                Optional.empty(),
                false,
                false);
        entries.add(header);
        records = new InputRecords() {
            @Override
            public int limit() {
                return 26;
            }

            @Override
            protected AppRecord original(int index) {
                return record(id(index) + "=v");
            }

            @Override
            public String id(int index) {
                return Character.toString('a' + index);
            }

            @Override
            public int indexOf(String id) {
                return id.matches("[a-z]") && id.charAt(0) - 'a' < inputs ? id.charAt(0) - 'a' : NOT_FOUND;
            }
        };
        output = new OutputRecorder(
                new IdFinder(records, RecordId.KEY),
                new OutputRecorder.Rules(
                        RecordCodec.NONE, header, new IgnoredFields(List.of()), ProgramSecrets.in(List.of(), Map.of())),
                entries::add);
    }

    /** Without "=", the record has the value "v". An empty value is a tombstone. */
    private static AppRecord record(String text) {
        String[] parts = (text.contains("=") ? text : text + "=v").split("=", -1);
        return new AppRecord(
                parts[0].getBytes(UTF_8), parts[1].isEmpty() ? null : parts[1].getBytes(UTF_8), new RecordHeaders());
    }

    /** Starts a period with more input records. Every period after the first has a fault. */
    PlantedHistory feed(int count) {
        return feed(count, "crash-app", Entry.FaultTarget.APP);
    }

    PlantedHistory feed(int count, String faultKind, Entry.FaultTarget target) {
        String title = periods++ == 0 ? "No fault" : "Fault " + (periods - 1);
        entries.add(new Entry.PeriodStart(title, Instant.EPOCH));
        if (periods > 1) {
            entries.add(new Entry.Fault(title, title, faultKind, target, periods));
            entries.add(new Entry.Injected(Instant.EPOCH));
        }
        for (int end = inputs + count; inputs < end; inputs++) {
            entries.add(new Entry.Input(inputs, records.id(inputs), "in", 0, inputs, 0, Entry.Outcome.ACKNOWLEDGED));
        }
        return this;
    }

    /** Turns the input into HTTP requests. */
    PlantedHistory overHttp() {
        return add(new Entry.Feed(List.of(), 6_000));
    }

    /** Changes the outcome of a record that has been fed. */
    PlantedHistory outcome(char id, Entry.Outcome outcome) {
        return add(new Entry.Input(id - 'a', String.valueOf(id), "", 0, -1, 0, outcome));
    }

    /** Checks the order of the input, whose records get this many keys in turn. */
    PlantedHistory withKeys(int keys) {
        return withHeader(Guarantee.AT_LEAST_ONCE, Optional.of(keys));
    }

    PlantedHistory exactlyOnce() {
        return withHeader(Guarantee.EXACTLY_ONCE, Optional.empty());
    }

    private PlantedHistory withHeader(Guarantee guarantee, Optional<Integer> keys) {
        Entry.Header old = (Entry.Header) entries.get(0);
        entries.set(
                0,
                new Entry.Header(
                        old.format(),
                        old.compare(),
                        false,
                        guarantee,
                        old.outputs(),
                        old.sink(),
                        false,
                        true,
                        keys,
                        false,
                        old.unattended()));
        return this;
    }

    PlantedHistory write(String topic, String texts) {
        Stream.of(texts.split(" ")).forEach(text -> output.add(new TopicPartition(topic, 0), offset++, record(text)));
        return this;
    }

    PlantedHistory sink(String... lines) {
        output.replaceSink(List.of(lines).iterator(), false);
        return this;
    }

    PlantedHistory add(Entry entry) {
        entries.add(entry);
        return this;
    }

    /** Ends the period with all input committed. */
    PlantedHistory drain() {
        return add(new Entry.PeriodEnd(inputs, 0, false, Map.of("in-0", (long) inputs), Instant.EPOCH));
    }

    /** Adds a period for each argument, which lists its records in the topic "out". */
    PlantedHistory periods(int inputsEach, String... outputs) {
        Stream.of(outputs).forEach(texts -> feed(inputsEach).write("out", texts).drain());
        return this;
    }

    /** Adds two reference runs with the same history. */
    PlantedHistory against(PlantedHistory reference) {
        History history = reference.end(Entry.Ending.COMPLETE);
        references.addAll(List.of(history, history));
        return this;
    }

    PlantedHistory against(PlantedHistory first, PlantedHistory second) {
        references.addAll(List.of(first.end(Entry.Ending.COMPLETE), second.end(Entry.Ending.COMPLETE)));
        return this;
    }

    private History end(Entry.Ending ending) {
        add(new Entry.End(ending, inputs, Optional.empty(), List.of()));
        return new History(entries::forEach, references);
    }

    Event judge() {
        return judge(Entry.Ending.COMPLETE);
    }

    Event judge(Entry.Ending ending) {
        return new Event(ResultJson.write(ResultBuilder.from(Families.judge(end(ending))))
                .asMap());
    }

    /** Judges the run as one without --allow-rescue. */
    PlantedHistory unattended() {
        Entry.Header old = (Entry.Header) entries.getFirst();
        entries.set(
                0,
                new Entry.Header(
                        old.format(),
                        old.compare(),
                        old.compareChosen(),
                        old.guarantee(),
                        old.outputs(),
                        old.sink(),
                        old.repeatedIds(),
                        old.shortTimeouts(),
                        old.keys(),
                        old.faultless(),
                        true));
        return this;
    }
}
