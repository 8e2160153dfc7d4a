package scripts.crashtest.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import scripts.crashtest.app.RunPlan;
import scripts.crashtest.history.Entry;
import scripts.crashtest.input.AppRecord;
import scripts.crashtest.input.InputRecords;
import scripts.crashtest.input.schema.RecordCodec;
import scripts.crashtest.output.IdFinder;
import scripts.crashtest.output.IgnoredFields;
import scripts.crashtest.output.OutputRecorder;
import scripts.lib.checks.reported.RecordId;
import support.Inputs;

/** The output topics or the sink. It counts the copies of each record independently of the checks. */
final class SimulatedOutput {
    /** @param period the period in which the record appeared */
    record Stored(TopicPartition partition, long offset, int input, int period, AppRecord record) {}

    final List<Stored> stored = new ArrayList<>();
    final SimulatedRows table;
    final OutputRecorder recorder;
    int period = -1;

    private final Design design;
    private final InputRecords records;

    SimulatedOutput(Design design, RunPlan plan, Consumer<Entry> history) {
        this.design = design;
        records = plan.records();
        table = new SimulatedRows(design);
        recorder = new OutputRecorder(
                new IdFinder(records, RecordId.KEY),
                new OutputRecorder.Rules(RecordCodec.NONE, plan.header(), new IgnoredFields(List.of()), plan.secrets()),
                history);
    }

    void store(String topic, int input) {
        String key = design.hasEqualRecords ? "customer-" + input % 2 : records.id(input);
        var record = new Stored(
                new TopicPartition(topic, input % design.keys.orElse(2)),
                stored.size(),
                input,
                period,
                Inputs.record(key, "x"));
        stored.add(record);
        if (!isInSink(record)) {
            recorder.add(record.partition, record.offset, record.record);
        } else if (period == 0 || !design.storesOnlyBeforeFaults) {
            design.upsert.ifPresent(choice -> table.write(input, choice));
        }
    }

    private String describeTotal(int key) {
        long total =
                stored.stream().filter(row -> table.keyOf(row.input) == key).count();
        return "key-" + key + "|" + total;
    }

    private boolean isInSink(Stored record) {
        return design.isSink && !design.outputTopics().contains(record.partition.topic());
    }

    void readSink(boolean isAfterStop) {
        if (design.printsTotals) {
            recorder.replaceSink(table.keys().stream().map(this::describeTotal).iterator(), isAfterStop);
        } else if (design.upsert.isPresent()) {
            recorder.replaceSink(table.printed().map(records::id).iterator(), isAfterStop);
        } else if (design.isSink) {
            List<Stored> rows = isAfterStop && design.sinkNeedsApp ? List.of() : stored;
            recorder.replaceSink(
                    rows.stream()
                            .filter(this::isInSink)
                            .map(row -> new String(row.record.key(), UTF_8))
                            .iterator(),
                    isAfterStop);
        }
    }

    /** Kafka has lost the first records by now. A consumer returns the partitions one after another. */
    void reread() {
        stored.stream()
                .filter(record -> !isInSink(record))
                .skip(design.lostByKafka)
                .sorted(Comparator.comparing(record -> -record.partition.partition()))
                .forEach(record -> recorder.addReread(record.partition, record.offset, record.record));
    }
}
