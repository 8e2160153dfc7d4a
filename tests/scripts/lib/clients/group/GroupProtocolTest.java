package scripts.lib.clients.group;

import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import scripts.ResilientConsumer;
import scripts.lib.core.cli.Cli;
import support.TestCluster;

/** Proves that a group takes the client properties of an application, whatever its protocol. */
class GroupProtocolTest {
    @ParameterizedTest
    @EnumSource
    void anApplicationsPropertiesAreTaken(GroupProtocol protocol) {
        Properties properties = new Properties();
        properties.put("bootstrap.servers", "localhost:1");
        properties.put("group.id", "g");
        properties.put("group.instance.id", "orders-1");
        properties.put("session.timeout.ms", "45000"); // as in each file from Confluent Cloud
        properties.put("heartbeat.interval.ms", "3000");
        properties.put("partition.assignment.strategy", CooperativeStickyAssignor.class.getName());
        properties.put("auto.offset.reset", "latest");
        properties.put("enable.auto.commit", "false");
        properties.put("isolation.level", "read_committed");
        protocol.removeForeign(properties);
        assertEquals(protocol != GroupProtocol.SHARE, properties.containsKey("group.instance.id"));
        ByteArrayDeserializer bytes = new ByteArrayDeserializer();
        if (protocol == GroupProtocol.SHARE) {
            new KafkaShareConsumer<>(properties, bytes, bytes).close(Duration.ZERO);
            return;
        }
        properties.put("group.protocol", protocol.toString());
        new KafkaConsumer<>(properties, bytes, bytes).close(CloseOptions.timeout(Duration.ZERO));
    }

    @Test
    void aSettingThatTheProtocolWouldIgnoreIsRefused(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("consumer.properties"), "session.timeout.ms=6000\n");

        var run = TestCluster.run(
                ResilientConsumer::run,
                "--topic=t",
                "--protocol=consumer",
                "--command-config=" + file,
                "-b",
                "localhost:1");

        assertTrue(run.exits(Cli.USAGE).err().contains("can't use session.timeout.ms"), run.toString());
    }
}
