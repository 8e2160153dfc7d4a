package scripts.findcontroller;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.FindController;
import scripts.lib.core.cli.Cli;
import support.ChildArchive;
import support.PlantedBrokers;
import support.Ports;

/** Runs find-controller as a process. */
class FindControllerTest {
    @TempDir
    Path home;

    private PlantedBrokers brokers;

    @BeforeEach
    void startBrokers() throws Exception {
        brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
        brokers.asked.clear();
    }

    @AfterEach
    void stopBrokers() throws Exception {
        brokers.close();
    }

    /** Runs the command, requires it to succeed, and returns its combined stdout and stderr. */
    private String findController(String bootstrap) throws Exception {
        List<String> command = new ArrayList<>(ChildArchive.java());
        command.add(FindController.class.getName());

        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("KAFKA_BOOTSTRAP", bootstrap);
        builder.environment().put("KRAFT_LAB_HOME", home.toString());
        builder.environment().remove("KAFKA_COMMAND_CONFIG");

        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(Cli.OK, process.waitFor(), output);
        return output;
    }

    @Test
    void printsControllerWithoutOptions() throws Exception {
        assertEquals("2\n", findController(brokers.address()));
        assertEquals(1, Collections.frequency(brokers.asked, ApiKeys.DESCRIBE_QUORUM), "" + brokers.asked);
    }

    @Test
    void skipsUnreachableBootstrapAddress() throws Exception {
        String closedAddress = "localhost:" + Ports.reserve();

        assertEquals("2\n", findController(closedAddress + "," + brokers.address()));
        assertEquals(1, Collections.frequency(brokers.asked, ApiKeys.DESCRIBE_QUORUM), "" + brokers.asked);
    }
}
