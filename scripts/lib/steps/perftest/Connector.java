// Compression uses native code, which makes newer JVMs print a warning without this option.
//RUNTIME_OPTIONS --enable-native-access=ALL-UNNAMED

package scripts.lib.steps.perftest;

import static scripts.lib.core.util.ExitCodes.ALL_FAILED;

import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.connection.ConnectedAdmin;
import scripts.lib.core.util.ExitCodes.Exit;

/** Gives the engine its access to Kafka and to the CPU times. Tests substitute clients with known delays. */
public class Connector {

    public Producer<byte[], byte[]> producer(Properties config) {
        return new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
    }

    public org.apache.kafka.clients.consumer.Consumer<byte[], byte[]> consumer(Properties config) {
        return new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    Saturation.Sample sampleCpu() {
        return Saturation.Sample.take();
    }

    /** A producer would report a missing topic only after max.block.ms. Returns the last topic's ID, if known. */
    public Optional<String> checkTopics(Clients clients, List<String> topics, LoadListener listener) throws Exception {
        try (ConnectedAdmin client = ConnectedAdmin.open(clients)) {
            listener.onCluster(client.contact().view().clusterId());
            Optional<String> id = Optional.empty();
            for (String topic : topics) {
                id = checkTopic(client.admin(), topic, listener);
            }
            return id;
        }
    }

    private static Optional<String> checkTopic(Admin admin, String topic, LoadListener listener) throws Exception {
        try {
            var found = admin.describeTopics(List.of(topic)).allTopicNames().get();
            return Optional.of(found.get(topic).topicId().toString());
        } catch (ExecutionException e) {
            Usage.refuse(e.getCause() instanceof InvalidTopicException, "'" + topic + "' is not a valid topic name.");
            if (e.getCause() instanceof AuthorizationException) {
                // The principal may still be allowed to write.
                return Optional.empty();
            } else if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
                throw e;
            } else if (!brokersCreateTopics(admin)) {
                String advice = "Create it with './jbang create-topic " + topic + "'.";
                throw new Exit(ALL_FAILED, "Topic " + topic + " does not exist. " + advice);
            }
            listener.onMissingTopic(topic);
            return Optional.empty();
        }
    }

    private static boolean brokersCreateTopics(Admin admin) throws InterruptedException {
        try {
            Node any = admin.describeCluster().nodes().get().iterator().next();
            ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, any.idString());
            var config = admin.describeConfigs(List.of(broker)).all().get().get(broker);
            var setting = config.get("auto.create.topics.enable");
            return setting == null || !"false".equals(setting.value());
        } catch (ExecutionException notAllowed) {
            return true;
        }
    }
}
