package scripts.lib.experiments.app;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;
import scripts.lib.checks.output.AppRecord;
import scripts.lib.checks.output.InputRecords;
import scripts.lib.clients.witness.ResponseHandler;
import scripts.lib.faults.wire.WireFaults;

/** Records which input records one Produce request contains the output for, and how the broker responds. */
final class WriteRecorder implements ResponseHandler {
    private final ProduceRequestData request;
    private final OutputWrites writes;
    private final WireFaults topics;
    private final Map<TopicPartition, int[]> inputsByPartition = new HashMap<>();
    private final boolean isHeld;

    WriteRecorder(
            ProduceRequestData request,
            AppSetup setup,
            AppTraffic traffic,
            WireFaults topics,
            Optional<CrashTrigger> trigger) {
        this.request = request;
        this.topics = topics;
        writes = traffic.writes;

        for (var topic : request.topicData()) {
            String name = topics.topicName(topic.name(), topic.topicId());
            traffic.writtenTopics.add(name);
            traffic.lastWriteAtNanos = System.nanoTime();

            // An ID that several input records share doesn't identify the one that is being written.
            if (setup.outputTopics().contains(name)
                    && setup.input().repeatedId().isEmpty()) {
                topic.partitionData()
                        .forEach(data -> inputsByPartition.put(
                                new TopicPartition(name, data.index()),
                                findInputs((MemoryRecords) data.records(), setup)));
            }
        }

        int[] inputs =
                inputsByPartition.values().stream().flatMapToInt(Arrays::stream).toArray();
        writes.record(inputs, OutputWrites.State.UNACKNOWLEDGED);
        isHeld = trigger.isPresent() && trigger.get().onWrite(inputs);
    }

    private static int[] findInputs(MemoryRecords records, AppSetup setup) {
        IntStream.Builder indexes = IntStream.builder();
        try {
            for (var record : records.records()) {
                AppRecord output = new AppRecord(
                        Utils.toNullableArray(record.key()),
                        Utils.toNullableArray(record.value()),
                        new RecordHeaders(record.headers()));
                indexes.add(setup.input().sourceOf(output, setup.idLocation()));
            }
        } catch (KafkaException corrupt) {
            // The broker will reject the batch.
        }
        return indexes.build().filter(index -> index != InputRecords.NOT_FOUND).toArray();
    }

    @Override
    public boolean holdsRequest() {
        return isHeld;
    }

    @Override
    public boolean expectsResponse() {
        return request.acks() != 0;
    }

    @Override
    public void onResponse(ApiMessage response) {
        for (var topic : ((ProduceResponseData) response).responses()) {
            String name = topics.topicName(topic.name(), topic.topicId());
            for (var result : topic.partitionResponses()) {
                int[] inputs = inputsByPartition.getOrDefault(new TopicPartition(name, result.index()), new int[0]);
                writes.record(inputs, stateAfter(Errors.forCode(result.errorCode())));
            }
        }
    }

    private OutputWrites.State stateAfter(Errors error) {
        if (error != Errors.NONE) {
            return OutputWrites.State.REJECTED;
        }
        if (request.transactionalId() != null) {
            return OutputWrites.State.ACKNOWLEDGED_IN_TRANSACTION;
        }
        return request.acks() == 1 ? OutputWrites.State.ACKNOWLEDGED_BY_LEADER : OutputWrites.State.ACKNOWLEDGED;
    }
}
