package scripts.lib.clients.group;

import java.io.IOException;
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** A member of a share group: it owns no partitions, and acknowledges records when it has processed them. */
final class ShareMember extends GroupMember {
    ShareMember(Settings settings, String id, Notes notes) throws IOException {
        super(settings, id, notes, member -> records -> {});
    }

    @Override
    void consume() throws Exception {
        Map<String, Object> properties = new HashMap<>(settings.clients().consumer());
        properties.putIfAbsent("client.id", id);
        properties.putIfAbsent("allow.auto.create.topics", false);
        try (var consumer =
                new KafkaShareConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(settings.topic()));
            while (!isLeaving()) poll(consumer);
        }
    }

    private void poll(KafkaShareConsumer<byte[], byte[]> consumer) throws Exception {
        try {
            processAndFlush(consumer.poll(Duration.ofMillis(100)));
            consumer.commitSync(); // acknowledges what the poll returned
        } catch (RetriableException again) {
            // what is not acknowledged is delivered again
        }
    }
}
