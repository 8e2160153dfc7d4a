package scripts.lib.experiments.workload;

import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.serialization.StringSerializer;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.kafka.Acks;

/** Reads the settings in the user's file that an experiment must know before it starts its producer. */
public final class ProducerFile {
    private ProducerFile() {}

    /** A file that enables idempotence has also chosen acks=all. */
    public static Optional<String> acksIn(Properties file) {
        boolean isChosen = file.containsKey("acks")
                || Boolean.parseBoolean(
                        file.getProperty("enable.idempotence", "").strip());
        return isChosen ? Optional.of(Acks.nameOf(parse(file).getString("acks"))) : Optional.empty();
    }

    /** Kafka also disables idempotence for other reasons, such as retries=0. */
    public static boolean isIdempotent(Properties file, String acks) {
        Properties chosen = (Properties) file.clone();
        chosen.put("acks", acks);
        return acks.equals("all") && parse(chosen).getBoolean("enable.idempotence");
    }

    private static ProducerConfig parse(Properties file) {
        Properties complete = (Properties) file.clone();
        complete.putIfAbsent("bootstrap.servers", "unused:1");
        complete.put("key.serializer", StringSerializer.class.getName());
        complete.put("value.serializer", StringSerializer.class.getName());
        return Clients.create(ProducerConfig::new, complete);
    }
}
