package scripts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.Path;
import java.util.*;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import support.ChildArchive;
import support.OddCluster;
import support.PlantedBrokers;

/** Tests find-controller as a process: called without options, it asks one question, without a client. */
class FindControllerTest {
    @TempDir
    Path home;

    private PlantedBrokers brokers;

    @BeforeEach
    void plant() throws Exception {
        brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
        brokers.asked.clear();
    }

    @AfterEach
    void close() throws Exception {
        brokers.close();
    }

    /** Returns what it prints to both streams. */
    private String ask(String bootstrap, String... options) throws Exception {
        List<String> command = new ArrayList<>(ChildArchive.java());
        command.add(FindController.class.getName());
        command.addAll(List.of(options));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("KAFKA_BOOTSTRAP", bootstrap);
        builder.environment().put("KRAFT_LAB_HOME", home.toString());
        builder.environment().remove("KAFKA_COMMAND_CONFIG");
        Process script = builder.start();
        String said = new String(script.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, script.waitFor(), said);
        return said;
    }

    @Test
    void aPlainCallAsksOneQuestion() throws Exception {
        assertEquals("2\n", ask(brokers.address()));
        assertEquals(List.of(ApiKeys.DESCRIBE_QUORUM), brokers.asked);
    }

    @Test
    void anAddressWhereNobodyListensIsPassedOver() throws Exception {
        String dead = "localhost:" + OddCluster.freePorts(1).get(0);
        assertEquals("2\n", ask(dead + "," + brokers.address()));
        assertEquals(List.of(ApiKeys.DESCRIBE_QUORUM), brokers.asked);
    }

    @Test
    void anOptionTakesTheLongWayToTheSameAnswer() throws Exception {
        assertEquals("2\n", ask(brokers.address(), "--timeout", "20s"));
        assertTrue(brokers.asked.contains(ApiKeys.API_VERSIONS), "" + brokers.asked);
    }
}
