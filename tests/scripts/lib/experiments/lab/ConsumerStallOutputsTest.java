package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import scripts.Outages;
import scripts.lib.clients.group.StoppedGroup;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.lab.RunOutputConsistencyTest.Outputs;
import support.PlantedRun;
import support.TestCluster;

/** Gives seeded histories of a consumer group to every output, and compares their figures with the planted stall. */
class ConsumerStallOutputsTest {
    private static final int PARTITIONS = 3;
    private static final int FAULT_MS = 5_000;
    private static final int LAST_SEND_MS = 40_000;
    private static final int STOP_MS = 42_000;
    private static final int SEND_INTERVAL_MS = 200;
    private static final int ACK_MS = 2;
    private static final int PROCESSING_MS = 10;

    /** The texts have two decimals, and the events show when a record was acknowledged, and not when it was sent. */
    private static final double PRECISION_SECONDS = 0.0051 + ACK_MS / 1e3;

    private final PlantedRun run = new PlantedRun();
    private final List<ConsumerRecord<byte[], byte[]>> waiting = new ArrayList<>();
    private int longestMs;

    /** The first partition always stalls. In half of the histories, one partition never recovers. */
    private void plant(int seed) {
        Random random = new Random(seed);
        run.experiment("failover", "run", "r1").controller(0, 2, 7).producer(1, "start", "p");
        run.member(1, "m-1", "member", "state", "start").assignment(1.1, "m-1", "assigned", 0, 1, 2);
        run.fault(FAULT_MS / 1e3, 1, "kill").restored(38, 1);

        int stuck = seed % 2 == 0 ? random.nextInt(PARTITIONS) : -1;
        for (int partition = 0; partition < PARTITIONS; partition++) {
            run.led(1, partition, 2, 3, 1, 2, 3).led(6, partition, 2, 3, 2, 3).led(39, partition, 2, 3, 1, 2, 3);
            int stallMs = partition == 0 || random.nextBoolean() ? random.nextInt(3_000, 25_000) : 0;
            plantPartition(partition, random.nextInt(SEND_INTERVAL_MS), partition == stuck ? STOP_MS : stallMs);
        }
        run.producer(LAST_SEND_MS / 1e3 + 1, "end", "p").member(STOP_MS / 1e3, "m-1", "member", "state", "end");
    }

    private void plantPartition(int partition, int delayMs, int stallMs) {
        int resumedMs = Math.min(FAULT_MS + stallMs, STOP_MS);
        int firstStalledMs = STOP_MS;
        int offset = 0;
        for (int sentMs = 2_000 + delayMs; sentMs < LAST_SEND_MS; sentMs += SEND_INTERVAL_MS, offset++) {
            run.ack(partition, sentMs / 1e3, (sentMs + ACK_MS) / 1e3).with("offset", offset);
            boolean isStalled = sentMs >= FAULT_MS && sentMs < resumedMs;
            if (isStalled && sentMs < firstStalledMs) {
                firstStalledMs = sentMs;
                if (resumedMs == STOP_MS) {
                    waiting.add(record(partition, offset, sentMs));
                }
            }
            if (!isStalled || resumedMs < STOP_MS) {
                double at = (isStalled ? resumedMs : sentMs + PROCESSING_MS) / 1e3;
                run.processed(at, sentMs / 1e3, partition, 1).with("offset", offset, "from", run.ts(at));
            }
        }
        longestMs = Math.max(longestMs, resumedMs - firstStalledMs);
    }

    private ConsumerRecord<byte[], byte[]> record(int partition, long offset, int sentMs) {
        long timestamp = Instant.parse(run.ts(sentMs / 1e3)).toEpochMilli();
        return new ConsumerRecord<>(
                "critical_data",
                partition,
                offset,
                timestamp,
                TimestampType.CREATE_TIME,
                0,
                0,
                null,
                null,
                new RecordHeaders(),
                Optional.empty());
    }

    private static IntStream seeds() {
        return IntStream.range(0, 16);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyOutputShowsThePlantedStall(int seed, @TempDir Path directory) throws Exception {
        plant(seed);
        Outputs outputs = new Outputs(directory, "run", RunOutputConsistencyTest.drill(run, "stall=2s"));

        Map<String, Double> figures = new TreeMap<>();
        figures.put("matrix", StoppedGroup.longestStallMicros(run.events, waiting) / 1e6);
        figures.put("the report's figure", (Double) outputs.reportData().get("longestStall"));
        for (String name : List.of("terminal", "notebook", "report", "JUnit")) {
            figures.put(name, longestTimeIn(outputs.normalizedTexts().get(name)));
        }
        String gate = TestCluster.run(Outages::run, outputs.directory.toString(), "--slo", "stall=2s")
                .exits(Cli.MISSED)
                .out();
        figures.put("outages --slo", longestTimeIn(gate.substring(gate.indexOf("stall=2s"))));

        figures.values()
                .forEach(seconds -> assertEquals(longestMs / 1e3, seconds, PRECISION_SECONDS, figures::toString));
    }

    /** Finds the figure in the first row of a table of objectives, or in a sentence about a miss. */
    private static double longestTimeIn(String text) {
        Matcher figure = Pattern.compile("(\\d+\\.\\d\\d) s[ |]+(\\S+ )?(missed|in the consumer group)")
                .matcher(text);
        assertTrue(figure.find(), text);
        return Double.parseDouble(figure.group(1));
    }
}
