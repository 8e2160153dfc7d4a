package scripts.lib.experiments.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.analysis.outage.OutageAnalysis;
import scripts.lib.analysis.outage.Wait;
import scripts.lib.clients.witness.Client;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.Event;
import scripts.lib.experiments.engine.LabJournal;
import support.PlantedRun;

/** Tests the advice for a service that stalls for 30 s. Its partition has a new leader 2 s after the fault. */
class ServiceAdviceTest {
    private static final int FAULT_AT = 4;
    private static final int STALL_SECONDS = 30;

    @TempDir
    Path directory;

    private boolean isConnectionNamed = true;

    private String advise(String mode, double leaderSeconds, Client... clients) throws Exception {
        PlantedRun run = new PlantedRun().experiment("failover").controller(0, 2, 7);
        run.led(1, 0, 1, 3, 1, 2, 3).fault(FAULT_AT, 1, mode).led(FAULT_AT + leaderSeconds, 0, 2, 4, 2, 3);
        run.restored(45, 1).led(46, 0, 2, 4, 1, 2, 3);
        var outages = OutageAnalysis.of(run.inOrder().write(directory).toFile()).outages();

        var words = LabJournal.messages("en", SettingsTrial.MESSAGES);
        var journal = new LabJournal(new Cli.Common(), words, Writer.nullWriter(), _ -> {});
        journal.brokerSettings = Map.of("num.partitions", "8");
        Instant fault = Instant.parse(run.ts(FAULT_AT));
        var stall = new Wait(Event.micros(fault), Event.micros(fault.plusSeconds(STALL_SECONDS)), true);
        Client waiting = isConnectionNamed ? clients[0] : new Client(clients[0].id(), "");
        var request = new ServiceAdvice.LongWait(waiting, fault, Duration.ofSeconds(STALL_SECONDS));

        return new ServiceAdvice(outages, List.of(clients), List.of(request), journal)
                .explain(fault.minusMillis(1), stall, Duration.ofSeconds(10)).stream()
                        .map(paragraph -> paragraph.sentence() + " " + paragraph.advice())
                        .collect(Collectors.joining("\n"));
    }

    @ParameterizedTest
    @CsvSource({
        "apache-kafka-java 4.4.0,       `request.timeout.ms`,                        socket.timeout.ms",
        "apache-kafka-java 4.4.0,       `spring.kafka.properties.request.timeout.ms`, mp.messaging",
        "librdkafka 2.8.0,              `socket.timeout.ms`,                         request.timeout.ms",
        "confluent-kafka-python 2.8.0,  `socket.timeout.ms`,                         request.timeout.ms",
        "platformatic-kafka 1.0.0,      `requestTimeout`,                            request.timeout.ms",
        "sarama 1.45.0,                 after the cluster had replaced the node,     `"
    })
    void theAdviceNamesOnlySettingsOfTheClientsLibrary(String software, String expected, String foreign)
            throws Exception {
        String advice = advise("pause", 2, new Client("app", software));

        assertTrue(advice.contains(expected), advice);
        assertFalse(advice.contains(foreign), advice);
    }

    @Test
    void aLibraryNeedsToNameItselfOnlyOnce() throws Exception {
        isConnectionNamed = false;

        String advice = advise("pause", 2, new Client("app", "platformatic-kafka 2.15.0"));

        assertTrue(advice.contains("`requestTimeout`"), advice);
    }

    @Test
    void quarkusGetsTheSettingOfEachChannel() throws Exception {
        String java = "apache-kafka-java 4.4.0";
        String advice = advise(
                "pause", 2, new Client("kafka-consumer-orders", java), new Client("kafka-producer-invoices", java));

        assertTrue(advice.contains("`mp.messaging.incoming.orders.request.timeout.ms`"), advice);
        assertTrue(advice.contains("`mp.messaging.outgoing.invoices.request.timeout.ms`"), advice);
        assertFalse(advice.contains("Spring"), advice);
    }

    @Test
    void noRequestTimeoutIsBlamedAfterAKill() throws Exception {
        String advice = advise("kill", 2, new Client("app", "apache-kafka-java 4.4.0"));

        assertFalse(advice.contains("request.timeout.ms"), advice);
        assertTrue(advice.contains("28.0 s came after the cluster had replaced the node"), advice);
    }

    @Test
    void aSlowFailoverIsNamedBesideTheClientsWait() throws Exception {
        String advice = advise("pause", 11, new Client("app", "librdkafka 2.8.0"));

        assertEquals(2, advice.lines().count(), advice);
        assertTrue(advice.contains("broker.session.timeout.ms"), advice);
    }
}
