package scripts.crashtest.app.live;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;
import scripts.crashtest.calls.Call;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Entry.WriteState;
import scripts.crashtest.input.AppRecord;
import scripts.crashtest.input.InputRecords;
import scripts.lib.clients.witness.ResponseHandler;
import scripts.lib.core.cli.Cli;

/** Records which input records one Produce request contains the output for, and how the broker responds. */
final class WriteRecorder implements ResponseHandler {
    private final int instance;
    private final TrafficContext context;
    private final short acks;
    private final boolean isTransactional;
    private final Map<TopicPartition, List<Integer>> inputsByPartition = new HashMap<>();
    private final List<TopicPartition> outputPartitions;
    private final boolean isHeld;

    WriteRecorder(int instance, ProduceRequestData request, TrafficContext context) {
        this.instance = instance;
        this.context = context;
        acks = request.acks();
        isTransactional = request.transactionalId() != null;

        AppTraffic traffic = context.traffic();
        SortedSet<String> topics = new TreeSet<>();
        for (var topic : request.topicData()) {
            String name = context.wireFaults().topicName(topic.name(), topic.topicId());
            topics.add(name);
            traffic.writtenTopics.add(name);
            traffic.lastWriteAtNanos = System.nanoTime();
            boolean isOutput = context.setup().outputTopics().contains(name);
            if (isOutput) {
                traffic.writesWithoutAllAcks |= acks >= 0;
            } else if (name.matches(".*-(changelog|repartition)")) {
                continue;
            }

            for (var data : topic.partitionData()) {
                // A record may go to a dead-letter topic that the user hasn't listed.
                List<Integer> found = findInputs(name, (MemoryRecords) data.records());
                if (isOutput || !found.isEmpty()) {
                    inputsByPartition.put(new TopicPartition(name, data.index()), found);
                }
            }
        }

        outputPartitions = inputsByPartition.keySet().stream()
                .filter(partition -> context.setup().outputTopics().contains(partition.topic()))
                .toList();
        List<Integer> inputs = outputPartitions.stream()
                .flatMap(partition -> inputsByPartition.get(partition).stream())
                .toList();
        Call call = Call.kafkaWrite(instance, topics, outputPartitions, inputs);
        isHeld = !context.gate().admits(call, ApiKeys.PRODUCE, expectsResponse());
    }

    private List<Integer> findInputs(String topic, MemoryRecords records) {
        List<Integer> indexes = new ArrayList<>();
        try {
            for (var record : records.records()) {
                AppRecord output = new AppRecord(
                        Utils.toNullableArray(record.key()),
                        Utils.toNullableArray(record.value()),
                        new RecordHeaders(record.headers()));
                indexes.add(context.output().sourceOf(topic, output));
            }
        } catch (KafkaException | Cli.Exit unreadable) {
            // The broker will reject a corrupt batch, and the reader of the output reports an unreachable registry.
        }
        indexes.removeIf(index -> index == InputRecords.NOT_FOUND);
        return indexes;
    }

    boolean writesOutput() {
        return !outputPartitions.isEmpty();
    }

    @Override
    public boolean holdsRequest() {
        return isHeld;
    }

    @Override
    public boolean expectsResponse() {
        return acks != 0;
    }

    @Override
    public void onResponse(ApiMessage response) {
        for (var topic : ((ProduceResponseData) response).responses()) {
            String name = context.wireFaults().topicName(topic.name(), topic.topicId());
            topic.partitionResponses()
                    .forEach(result -> record(
                            new TopicPartition(name, result.index()), stateAfter(Errors.forCode(result.errorCode()))));
        }
    }

    @Override
    public void onNoResponse() {
        WriteState state = acks == 0 ? WriteState.SENT_WITHOUT_ACKS : WriteState.UNACKNOWLEDGED;
        inputsByPartition.keySet().forEach(partition -> record(partition, state));
    }

    private void record(TopicPartition partition, WriteState state) {
        List<Integer> inputs = inputsByPartition.get(partition);
        if (inputs != null) {
            context.history()
                    .accept(new Entry.Write(instance, partition.topic(), partition.partition(), acks, state, inputs));
        }
    }

    private WriteState stateAfter(Errors error) {
        if (error != Errors.NONE) {
            return WriteState.REJECTED;
        }
        if (isTransactional) {
            return WriteState.ACKNOWLEDGED_IN_TRANSACTION;
        }
        return acks == 1 ? WriteState.ACKNOWLEDGED_BY_LEADER : WriteState.ACKNOWLEDGED;
    }
}
