package scripts.lib.steps.perftest;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.time.Duration;
import java.time.Instant;
import java.util.*;
import java.util.stream.*;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.core.cli.Cli;
import support.Inconclusive;
import support.TestCluster;

/** Tests which records perf sends, and when it starts. No cluster. */
class PerfRecordsTest {
    private static final String LOAD = "--num-records 200 --throughput -1 ";

    @TempDir
    Path temp;

    private final PerfVerdictTest.OnePartition producer = new PerfVerdictTest.OnePartition();

    private TestCluster.Run run(String options) {
        return PerfVerdictTest.run(TestLoads.stubbed(producer, PerfVerdictTest.consumer()), LOAD + options);
    }

    private static List<ProducerRecord<byte[], byte[]>> send(String options) {
        PerfRecordsTest test = new PerfRecordsTest();
        test.run(options).exits(0);
        assertEquals(200, test.producer.records.size());
        return test.producer.records;
    }

    private static List<String> keys(String options) {
        return send("--topic t --record-size 9 " + options).stream()
                .map(record -> record.key() == null ? "-" : new String(record.key(), StandardCharsets.UTF_8))
                .toList();
    }

    @Test
    void keysAreNumbersInTurnOrRandomAsOfApachesTool() {
        assertEquals(
                IntStream.range(0, 200).mapToObj(i -> "" + i % 7).toList(),
                keys("--key-distribution range --record-key-range 7"));
        List<String> random = keys("--key-distribution random --record-key-range 7");
        assertEquals(Set.of("0", "1", "2", "3", "4", "5", "6"), Set.copyOf(random));
        assertEquals(random, keys("--key-distribution random --record-key-range 7 --random-seed 0"));
        assertNotEquals(random, keys("--key-distribution random --record-key-range 7 --random-seed 1"));
        assertEquals(Set.of("-"), Set.copyOf(keys("--key-distribution none")));
    }

    @Test
    void keysAreDrawnFromTheGivenNumber() {
        assertEquals(Set.of("-"), Set.copyOf(keys("--keys 0")));
        assertEquals(Set.of("key-0", "key-1"), Set.copyOf(keys("--keys 2")));
    }

    private static Map<Integer, Long> sizes(String sizes) {
        return send("--topic t --record-size " + sizes).stream()
                .collect(Collectors.groupingBy(record -> record.value().length, Collectors.counting()));
    }

    @Test
    void sizesAreFixedARangeOrAWeightedMix() {
        assertEquals(Map.of(2048, 200L), sizes("2KiB"));
        for (String typed : List.of("1,000", "1_000", "1e3")) assertEquals(Map.of(1000, 200L), sizes(typed), typed);
        assertEquals(Map.of(2048, 200L), sizes("2k"));
        assertTrue(Set.of(10, 11, 12).containsAll(sizes("10-12").keySet()));
        Map<Integer, Long> mix = sizes("20:9,1KiB:1");
        assertEquals(Set.of(20, 1024), mix.keySet());
        assertTrue(mix.get(1024) > 5 && mix.get(1024) < 50, "one in ten: " + mix);
        for (String wrong : List.of("0", "9-8", "9:0", "", "9,", "2GiB", "2000MiB")) {
            TestCluster.Run run = run("--topic t --record-size=" + wrong);
            assertEquals(2, run.code(), wrong);
            assertEquals(1, run.err().lines().count(), run.err());
        }
        assertEquals(2, run("--record-size 9 --topic ,").code());
    }

    @Test
    void aMixThatLooksLikeANumberIsRefused() {
        for (String unclear : List.of("1,500", "100-1,500", "1,5KiB", "1,000,500", "200:9,1,500:1")) {
            TestCluster.Run run = run("--topic t --record-size " + unclear).exits(Cli.USAGE);
            assertTrue(run.err().contains("could be one size or several"), run.err());
        }
        assertEquals(Set.of(100, 500), sizes("100:1,500:1").keySet());
        assertEquals(Set.of(1024, 500), sizes("1KiB,500").keySet());
    }

    @Test
    void severalTopicsTakeTurns() {
        List<ProducerRecord<byte[], byte[]>> records = send("--topic a,b --record-size 9");
        assertEquals(
                List.of("a", "b", "a"),
                records.stream().limit(3).map(ProducerRecord::topic).toList());
    }

    @Test
    void theStartTimeMustBeInTheFutureAndIsAwaited() throws Exception {
        Inconclusive.ask("the start time", Duration.ofMillis(900), lead -> {
            Instant start = Instant.now().plus(lead);
            TestCluster.Run run = run("--topic t --record-size 9 --start-at " + start);

            assertFalse(Instant.now().isBefore(start), run.toString());
            Inconclusive.throwIf(run.code() == Cli.USAGE, "the start time passed while perf connected");
            return run.exits(Cli.OK);
        });

        assertEquals(
                2, run("--topic t --record-size 9 --start-at 2026-01-01T00:00Z").code(), "has passed");
        TestCluster.Run local = run("--topic t --record-size 9 --start-at 2026-01-01T00:00"); // without a time zone
        assertEquals(2, local.code());
        assertTrue(local.err().contains("is not a time such as 14:05 or 2026-01-01T14:05Z"), local.err());
    }
}
