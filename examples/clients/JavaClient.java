///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.apache.kafka:kafka-clients:${kafka:4.4.0}
//DEPS org.slf4j:slf4j-nop:1.7.36

import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes a record every 20 ms, and says so when it is stored: JavaClient TOPIC [SETTING=VALUE...]. */
class JavaClient {
    private static volatile boolean isEnding;

    public static void main(String[] args) throws InterruptedException {
        Properties settings = new Properties();
        settings.put("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP"));
        for (int i = 1; i < args.length; i++) {
            String[] setting = args[i].split("=", 2);
            settings.put(setting[0], setting[1]);
        }
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            isEnding = true;
            producer.close(Duration.ofSeconds(8));
        }));
        for (int n = 1; !isEnding; n++) {
            String id = "" + n;
            producer.send(
                    new ProducerRecord<>(args[0], id, "record " + id),
                    (stored, failure) ->
                            System.out.println(failure == null ? "stored " + id : "failed " + id + ": " + failure));
            Thread.sleep(20);
        }
    }
}
