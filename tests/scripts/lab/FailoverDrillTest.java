package scripts.lab;

import static org.junit.jupiter.api.Assertions.*;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.*;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.cli.Cli;
import support.AvoidsDefaultPorts;
import support.FinishedLab;
import support.MarkedPassword;
import support.Repository;
import support.TestOrder;

/** Runs the failover drill with the files in examples/failover, and follows its advice. */
@Tag("lab")
@AvoidsDefaultPorts
@Order(TestOrder.BEFORE_SHARED_CLUSTER)
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class FailoverDrillTest {
    private static final Path EXAMPLE = Repository.ROOT.resolve("examples/failover");

    /** Neither a nor b is the active controller. */
    private static final String NAMES = "name controller as c; name another as a; name another as b";

    @TempDir
    Path directory;

    /** @param furtherLines maps "producer", "consumer" or "broker" to lines that override the example's */
    private FinishedLab drill(String scenario, String objective, Map<String, String> furtherLines) throws IOException {
        List<String> options = new ArrayList<>(
                List.of("--scenario=" + scenario, "--slo=" + objective, "--junit=" + directory.resolve("junit.xml")));
        for (String kind : List.of("producer", "consumer", "broker")) {
            String name = kind + ".properties";
            String text = Files.readString(EXAMPLE.resolve(name)) + furtherLines.getOrDefault(kind, "");
            options.add("--" + kind + "-config=" + Files.writeString(directory.resolve(name), text));
        }
        return FinishedLab.run(options.toArray(String[]::new));
    }

    private String scenario(String steps) throws IOException {
        String text = "set records 0\nset rate 50\n"
                + steps.replace("NAMES", NAMES).replace("; ", "\n") + "\nawait writes\nawait caught-up\n";
        return Files.writeString(directory.resolve("scenario.txt"), text).toString();
    }

    private static List<Map<String, Object>> eventsOf(FinishedLab lab, String type) throws Exception {
        return lab.events().stream()
                .filter(event -> type.equals(event.get("type")))
                .toList();
    }

    @Test
    void aServicesRealFilesTuneTheRunAndLeadNowhere() throws Exception {
        try (ServerSocketChannel production = ServerSocketChannel.open()) {
            production.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            production.configureBlocking(false);
            String address = "127.0.0.1:" + production.socket().getLocalPort();
            String real = """
                bootstrap.servers=%1$s
                security.protocol=SASL_SSL
                sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required password=%2$s;
                ssl.truststore.location=/etc/orders/truststore.jks
                value.serializer=io.confluent.kafka.serializers.KafkaAvroSerializer
                schema.registry.url=http://%1$s
                controller.quorum.bootstrap.servers=%1$s
                """.formatted(address, MarkedPassword.IN_JAAS.replace("\\", "\\\\"));
            String group = """
                enable.auto.commit=true
                auto.commit.interval.ms=600000
                group.instance.id=${HOSTNAME}
                partition.assignment.strategy=org.apache.kafka.clients.consumer.CooperativeStickyAssignor, \\
                    org.apache.kafka.clients.consumer.RangeAssignor
                """;

            // With the default timeouts of either client, this fault would stall it for longer than the limit.
            FinishedLab lab = drill(
                    scenario("pause coordinator:lab"),
                    "stall=25s",
                    Map.of("producer", real, "consumer", real + group, "broker", real));

            String printed = lab.run().exits(Cli.OK).out();
            assertNull(production.accept(), "Something connected to the production cluster.");
            assertTrue(printed.matches("(?s).*set aside[^\n]*bootstrap\\.servers[^\n]*value\\.serializer.*"), printed);
            MarkedPassword.assertAbsent(lab.run().toString(), "The output");
            MarkedPassword.assertAbsentBelow(lab.out());

            Map<String, Object> setup = eventsOf(lab, "experiment").getFirst();
            assertEquals("1000", ((Map<?, ?>) setup.get("producerSettings")).get("request.timeout.ms"));
            assertEquals("1000", ((Map<?, ?>) setup.get("consumerSettings")).get("request.timeout.ms"));
            assertEquals("2000", ((Map<?, ?>) setup.get("brokerSettings")).get("broker.session.timeout.ms"));
            assertEquals("600000", ((Map<?, ?>) setup.get("consumerSettings")).get("auto.commit.interval.ms"));
            assertEquals(List.of(), eventsOf(lab, "commit"), "The members must not wait for commits of their own.");
            assertTrue(printed.contains("A new connection to the node now hangs"), printed);
            assertEquals(1, eventsOf(lab, "group-settled").size());
            assertFalse(Files.exists(lab.out().resolve("load-ledger.jsonl")));
        }
    }

    @Tag("nightly")
    @Test
    void theExampleSurvivesAllNineFaults() throws Exception {
        FinishedLab lab = drill("failover", "stall=20s", Map.of());

        String printed = lab.run().exits(Cli.OK).out();
        assertEquals(
                9,
                printed.lines()
                        .filter(line -> line.matches("Fault \\d of 9: .*"))
                        .count(),
                printed);
        assertTrue(printed.lines().count() <= 36, printed);
        assertEquals(
                Collections.nCopies(3, List.of("stop", "kill", "pause")).stream()
                        .flatMap(List::stream)
                        .toList(),
                eventsOf(lab, "outage").stream().map(event -> event.get("mode")).toList());
        String junit = Files.readString(directory.resolve("junit.xml"));
        assertEquals(
                18,
                Pattern.compile("name=\"stall=20s, (producer|consumers) ")
                        .matcher(junit)
                        .results()
                        .count());
        assertTrue(Files.readString(lab.out().resolve("report.html")).contains("Pause the active controller"));
    }

    @Tag("nightly")
    @Test
    void twoReplicasFailWithoutWaitingForTheNodeAndTheAdviceHelps() throws Exception {
        String scenario = scenario("stop leader:critical_data-0 as victim; await writes; start victim; await in-sync");
        FinishedLab lab = drill(scenario, "stall=10s", Map.of("broker", "default.replication.factor=2"));

        String printed = lab.run().exits(Cli.MISSED).out();
        assertTrue(printed.contains("With default.replication.factor=2, min.insync.replicas=2, the loss"), printed);
        assertTrue(printed.strip().lines().toList().getLast().startsWith("FAIL: "), printed);

        drill(scenario, "stall=10s", Map.of("broker", "default.replication.factor=3"))
                .run()
                .exits(Cli.OK);
    }

    @Tag("nightly")
    @Test
    void aSessionTimeoutInTheBrokersOwnFileHasNoEffect() throws Exception {
        FinishedLab lab =
                drill(scenario("kill leader:critical_data-0"), "stall=6s", Map.of("broker", "process.roles=broker"));

        String printed = lab.run().exits(Cli.MISSED).out();
        assertTrue(printed.contains("broker.session.timeout.ms=9000. Only controllers apply it"), printed);
    }

    /** The example's files, or the last column, have the shorter value that the advice calls for. */
    @Tag("nightly")
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        kill follower:critical_data-0 | broker | broker.session.timeout.ms=16000 | ''
        pause controller | broker | controller.quorum.fetch.timeout.ms=16000 | ''
        pause leader:critical_data-0 | producer | request.timeout.ms=30000 | ''
        pause coordinator:lab | consumer | request.timeout.ms=30000 | ''
        kill-member | consumer | session.timeout.ms=30000 | session.timeout.ms=6000
        NAMES; cut a-b | broker | replica.lag.time.max.ms=20000 | replica.lag.time.max.ms=3000
        """)
    void followingTheAdviceMeetsTheObjective(String steps, String kind, String slow, String fast) throws Exception {
        FinishedLab before = drill(scenario(steps), "stall=12s", Map.of(kind, slow));

        List<String> advice = Stream.of(before.run().exits(Cli.MISSED).out().split("\n"))
                .filter(line -> line.contains("governed by"))
                .toList();
        assertTrue(
                !advice.isEmpty() && advice.getFirst().contains(" " + slow + ". "),
                before.run().out());

        drill(scenario(steps), "stall=12s", Map.of(kind, fast)).run().exits(Cli.OK);
    }
}
