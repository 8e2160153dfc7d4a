package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Writer;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.EventFields;
import scripts.lib.experiments.engine.LabAlarm;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.Rig;
import scripts.lib.experiments.workload.ProducingClient;

/** The times are in minutes after a fault that began an hour ago, so that a busy machine doesn't change them. */
class AwaitWritesTest {
    private static final Duration FAULT_AGE = Duration.ofHours(1);

    private final Instant fault = Instant.now().minus(FAULT_AGE);
    private final long faultNanos = System.nanoTime() - FAULT_AGE.toNanos();
    private final LabJournal journal =
            new LabJournal(new Cli.Common(), LabRun.messages("en"), Writer.nullWriter(), e -> {});
    private LabProducer producer;

    @BeforeEach
    void startProducerWithTwoPartitions() {
        journal.mute();
        journal.begin("Kill", "kill");
        Rig rig = new Rig(null, null, null, journal, new LabAlarm());
        producer = new LabProducer(rig, new LabProducer.Config(null, 1, "all", false), null, null);

        Map<String, Object> results =
                Map.of("awaitWritesAfter", 2, "partitions", 2, "report", Optional.empty(), "longestGap", Duration.ZERO);
        producer.client = (ProducingClient) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ProducingClient.class},
                (proxy, method, arguments) -> results.get(method.getName()));
    }

    private void acknowledge(String topic, int partition, int sentMinute, int ackMinute) {
        journal.record(new EventFields()
                .with("type", "ack")
                .with("ts", fault.plus(Duration.ofMinutes(ackMinute)).toString())
                .with("topic", topic)
                .with("partition", partition)
                .with("latencyUs", (ackMinute - sentMinute) * 60_000_000L)
                .asMap());
    }

    private String awaitWrites() throws Exception {
        producer.awaitWrites(faultNanos, new LabJournal.Since(faultNanos, s -> "in minute " + Math.round(s / 60)));
        return journal.steps.get(0).lines.get(0);
    }

    @Test
    void theFirstNewWriteOfTheSlowestPartitionGivesTheTime() throws Exception {
        acknowledge(LabProducer.TOPIC, 0, 1, 2);
        acknowledge("other", 1, 1, 3);
        acknowledge(LabProducer.TOPIC, 1, -1, 4);
        acknowledge(LabProducer.TOPIC, 1, 1, 9);
        acknowledge(LabProducer.TOPIC, 0, 20, 21);
        acknowledge(LabProducer.TOPIC, 1, 20, 21);

        assertEquals("All 2 partitions had acknowledged a new write in minute 9.", awaitWrites());
    }

    @Test
    void theEndOfTheWaitCountsWhileAnEventIsStillMissing() throws Exception {
        acknowledge(LabProducer.TOPIC, 0, 1, 2);

        assertTrue(awaitWrites().endsWith("in minute 60."));
    }
}
