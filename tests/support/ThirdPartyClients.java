package support;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Provides commands that run Kafka clients written in other languages. The producers use mostly default settings, and
 * write about 50 records per second until they are stopped. If a client isn't installed, the test is skipped.
 */
public final class ThirdPartyClients {
    private static final String PYTHON = "/usr/bin/python3";

    private static final String KCAT = "while sleep 0.02; do echo text; done | kcat -P -b {bootstrap} -t {topic}";

    private static final String KAFKA_PYTHON = """
        import os, sys, time
        from kafka import KafkaProducer
        producer = KafkaProducer(bootstrap_servers=os.environ['KAFKA_BOOTSTRAP'], acks='all')
        while True:
            producer.send(sys.argv[1], b'text')
            time.sleep(0.02)
        """;

    private static final String CONFLUENT = """
        import os, sys, time
        from confluent_kafka import Producer
        producer = Producer({'bootstrap.servers': os.environ['KAFKA_BOOTSTRAP']})
        while True:
            producer.produce(sys.argv[1], 'text')
            producer.poll(0.02)
            time.sleep(0.02)
        """;

    private static final String KAFKAJS = """
        const { Kafka } = require('kafkajs');
        const producer = new Kafka({ brokers: [process.env.KAFKA_BOOTSTRAP] }).producer();
        async function main() {
          await producer.connect();
          while (true) {
            await producer.send({ topic: process.argv[2], messages: [{ value: 'text' }] });
            await new Promise(resolve => setTimeout(resolve, 20));
          }
        }
        main();
        """;

    private static final String LOSSY_CONSUMER = """
        import os, sys
        from confluent_kafka import Consumer
        consumer = Consumer({'bootstrap.servers': os.environ['KAFKA_BOOTSTRAP'], 'group.id': sys.argv[2],
                             'auto.offset.reset': 'earliest', 'enable.auto.commit': False})
        consumer.subscribe([sys.argv[1]])
        read = 0
        while True:
            message = consumer.poll(0.2)
            if message is None or message.error(): continue
            read += 1
            consumer.commit(message, asynchronous=False)
            if read % 5: print('done', message.key().decode())
        """;

    private ThirdPartyClients() {}

    /**
     * Returns the command for a consumer that commits before processing, and skips every fifth record. The shortest
     * labs produce only a few dozen records.
     */
    public static String lossyConsumerCommand(Path directory) throws Exception {
        assumeSucceeds(PYTHON, "-c", "import confluent_kafka");
        return PYTHON + " " + writeProgram(directory, "consumer.py", LOSSY_CONSUMER) + " {group}";
    }

    /** Returns the command for a producer, and writes any files that it needs to the directory. */
    public static String producerCommand(String client, Path directory) throws Exception {
        switch (client) {
            case "kcat" -> {
                assumeSucceeds("kcat", "-V");
                return KCAT;
            }
            case "kafka-python" -> {
                assumeSucceeds(PYTHON, "-c", "import kafka");
                return PYTHON + " " + writeProgram(directory, "app.py", KAFKA_PYTHON);
            }
            case "confluent" -> {
                assumeSucceeds(PYTHON, "-c", "import confluent_kafka");
                return PYTHON + " " + writeProgram(directory, "app.py", CONFLUENT);
            }
            default -> {
                installKafkaJs(directory);
                return "node " + writeProgram(directory, "app.js", KAFKAJS);
            }
        }
    }

    /** Installs kafkajs from npm's cache, which {@link TestDownloads} has filled. */
    public static void installKafkaJs(Path directory) throws Exception {
        assumeSucceeds("npm", "install", "--offline", "--no-audit", "--prefix", "" + directory, TestDownloads.KAFKAJS);
    }

    /** Writes a program, and returns its path followed by the topic placeholder. */
    private static String writeProgram(Path directory, String name, String program) throws IOException {
        return Files.writeString(directory.resolve(name), program) + " {topic}";
    }

    private static void assumeSucceeds(String... command) throws Exception {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getInputStream().readAllBytes();
            assumeTrue(process.waitFor() == 0, String.join(" ", command) + " fails");
        } catch (IOException notInstalled) {
            assumeTrue(false, command[0] + " is not installed");
        }
    }
}
