///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//DEPS org.junit.jupiter:junit-jupiter:6.1.3
//DEPS org.junit.platform:junit-platform-console:6.1.3
//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1
//DEPS org.slf4j:slf4j-api:2.0.20
//DEPS org.slf4j:slf4j-nop:2.0.20
//SOURCES KafkaCluster.java

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.console.ConsoleLauncher;

/** Kills a partition's leader from inside a JUnit test. */
class BrokerFailureTest {
    private KafkaCluster cluster;

    /** Only JBang needs this method. Maven and Gradle find the test themselves. */
    public static void main(String... args) {
        ConsoleLauncher.main("execute", "--select-class", BrokerFailureTest.class.getName());
    }

    @BeforeEach
    void startCluster(@TempDir Path home) throws Exception {
        cluster = new KafkaCluster(home);
        cluster.run("cluster", "up", "--timeouts", "fast");
    }

    /** JUnit calls this even if the test or the start of the cluster has failed. */
    @AfterEach
    void deleteCluster() throws Exception {
        cluster.run("cluster", "delete");
    }

    @Test
    void writesSurviveTheDeathOfTheLeader() throws Exception {
        cluster.run("create-topic", "orders", "--partitions", "1");
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap());
        var order = new ProducerRecord<String, String>("orders", "an order");

        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            assertEquals(0, producer.send(order).get().offset());
            int leader = cluster.killLeader("orders-0");
            assertEquals(1, producer.send(order).get().offset());
            cluster.restart(leader);
            assertEquals(2, producer.send(order).get().offset());
        }
    }
}
