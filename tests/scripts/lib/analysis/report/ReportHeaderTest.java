package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import support.PlantedRun;
import support.Repository;

/** Tests the report's header. The header is rendered as static HTML, so these tests need no browser. */
class ReportHeaderTest {
    private static final int NODE_COLOURS = 12;
    private static final int MIN_LIGHTNESS_DIFFERENCE = 40;

    @TempDir
    Path directory;

    private String headerText(PlantedRun run) throws IOException {
        return headerText(run.writeAndRead(directory.resolve("run")));
    }

    /** Returns the text of the report's header, with one line for each block element. */
    private static String headerText(ReportRun... runs) throws IOException {
        String html = ReportPage.html(List.of(runs));
        String body = html.substring(html.indexOf("<main>"), html.indexOf("<noscript>"));
        return body.replaceAll("</(b|a|span)>", "")
                .replaceAll("<(b|a|span)[^>]*>", "")
                .replaceAll("\\s*<[^>]+>\\s*", "\n")
                .replaceAll("\n+", "\n")
                .strip();
    }

    private static void assertContainsInOrder(String header, String... parts) {
        int from = 0;
        for (String part : parts) {
            int index = header.indexOf(part, from);
            assertTrue(index >= 0, part + " is missing or out of order:\n" + header);
            from = index + part.length();
        }
    }

    @Test
    void namesBrokerSettingsThatDifferFromKafkasDefaults() throws Exception {
        PlantedRun run = new PlantedRun()
                .experiment(
                        "classic", "brokerSettings", Map.of("replica.fetch.wait.max.ms", "25", "num.partitions", "8"))
                .delivery("pass", 982, 0);

        assertContainsInOrder(
                headerText(run), "Broker settings that differ", "num.partitions=8, replica.fetch.wait.max.ms=25");
    }

    @Test
    void reportsDelayOfSlowLink() throws Exception {
        PlantedRun run = new PlantedRun().links(12, "slow", 800, "1->2").links(15, "up", 0, "1->2");
        run.writesWithStalls(20, 12.1, 2);

        assertContainsInOrder(
                headerText(run), "Writes stalled for up to ", "when links between nodes were slowed by 800 ms");
    }

    @Test
    void reportsTotalAcknowledgedRecordsOfPassedRun() throws Exception {
        PlantedRun run = new PlantedRun().experiment("classic").delivery("pass", 982, 0);
        run.load("pass", 1_000_000, 0).processing("pass", "at-least-once");

        assertContainsInOrder(
                headerText(run),
                "Nothing was lost. All 1,000,982 acknowledged records are in the log.",
                "982 of 982 records found in critical_data",
                "Load test: 1,000,000 of 1,000,000 records found in load",
                "The consumers didn't skip any records or process any twice",
                "scenario classic \u00b7 3 nodes \u00b7 Kafka 4.4.0 \u00b7 min ISR 2 \u00b7 2026-11-23 12:00 UTC");
    }

    /** Data loss also causes inconsistent offsets, phantom records and backward commits, which must be omitted. */
    @Test
    void reportsTotalLossWithoutSideEffects() throws Exception {
        PlantedRun run = new PlantedRun().delivery("fail", 982, 160).with("inconsistent", 160);
        run.load("fail", 1_000_000, 20_000).processing("fail", "at-least-once", "phantoms", 160, "backwards", 10);
        String header = headerText(run);

        assertContainsInOrder(
                header,
                "20,160 acknowledged records were lost.",
                "160 of 982 records lost in critical_data",
                "Load test: 20,000 of 1,000,000 records lost in load");

        for (String sideEffect : List.of("phantom", "backwards", "acknowledged offset")) {
            assertFalse(header.contains(sideEffect), header);
        }
    }

    @Test
    void reportsFailuresOtherThanDataLoss() throws Exception {
        PlantedRun skipped = new PlantedRun().delivery("pass", 5, 0).processing("fail", "at-least-once", "skipped", 2);

        assertContainsInOrder(
                headerText(skipped), "The consumers skipped 2 records.", "5 of 5 records found in critical_data");

        PlantedRun duplicated = new PlantedRun().delivery("fail", 5, 0).with("duplicates", 1);

        assertContainsInOrder(
                headerText(duplicated),
                "The log contains 1 duplicate record.",
                "5 of 5 records found in critical_data");

        PlantedRun replicas = new PlantedRun().delivery("pass", 5, 0).replicas("fail", 48, 46);

        assertContainsInOrder(headerText(replicas), "Some replicas differ. Only 46 of 48 are known to match.");
    }

    @Test
    void doesNotReportInconclusiveRunAsPassed() throws Exception {
        PlantedRun unseen = new PlantedRun().delivery("incomplete", 982, 0);
        unseen.with("unseen", 12, "incomplete", List.of("a replica does not answer"));

        assertContainsInOrder(
                headerText(unseen),
                "12 of 982 acknowledged records could not be checked.",
                "Topic critical_data: a replica does not answer. No lost records were found.");
        assertContainsInOrder(
                headerText(new PlantedRun().delivery("incomplete", 0, 0)),
                "No records were acknowledged, so the check is inconclusive.");

        PlantedRun unfinished = new PlantedRun().phase(0, "Boot the cluster", "start");

        assertContainsInOrder(
                headerText(unfinished),
                "The run was aborted in step 1, so nothing was checked.",
                "Step 1: Boot the cluster.");
    }

    @Test
    void explainsWhyRunWasAborted() throws Exception {
        PlantedRun interrupted = new PlantedRun().ack(0, 0.9995, 1);
        interrupted.aborted("Interrupted in step 7: nothing is proved.");

        assertContainsInOrder(
                headerText(interrupted), "Interrupted in step 7: nothing is proved.", "1 record acknowledged");

        PlantedRun died = new PlantedRun().ack(0, 0.9995, 1);
        died.aborted("Step 3 (Load test) did not end: kafka02 ended by itself.");

        assertContainsInOrder(headerText(died), "Step 3 (Load test) did not end: kafka02 ended by itself.");
        assertContainsInOrder(headerText(died.delivery("fail", 982, 160)), "160 acknowledged records were lost.");
    }

    /** The headline must show the worse of the delivery and processing results. */
    @Test
    void passesOnlyIfProcessingCheckPasses() throws Exception {
        assertHeaderAfterProcessingCheck("The records that the consumers processed weren't checked.", run -> {});
        assertHeaderAfterProcessingCheck(
                "Nothing was lost. All 388 acknowledged records are in the log.\n"
                        + "The consumers skipped no records and processed 5 twice, as at-least-once mode permits",
                run -> run.processing("pass", "at-least-once", "processedTwice", 5));
        assertHeaderAfterProcessingCheck(
                "Nothing was lost. All 388 acknowledged records are in the log.\n"
                        + "The consumers skipped 5 records and processed none twice, as at-most-once mode permits",
                run -> run.processing("pass", "at-most-once", "skipped", 5));
        assertHeaderAfterProcessingCheck(
                "The consumers skipped 2 records.",
                run -> run.processing("fail", "at-least-once", "skipped", 2, "processedTwice", 5));
    }

    private void assertHeaderAfterProcessingCheck(String expectedLines, Consumer<PlantedRun> check) throws Exception {
        PlantedRun run = PlantedRun.controllerKilled().memberKilled();
        check.accept(run);

        String[] sentences = expectedLines.split("\n");
        String header = headerText(run);
        assertTrue(header.startsWith(sentences[0]), header);
        assertContainsInOrder(header, sentences);
    }

    @Test
    void reportsCpuSaturation() throws Exception {
        PlantedRun run = new PlantedRun().delivery("pass", 5, 0).event(9, "lab", "busy", "ms", 7_300);

        assertContainsInOrder(
                headerText(run.validate()), "The machine was overloaded for 7.3 s, so the timings are unreliable");
    }

    @Test
    void describesPhasesOfEachOutage() throws Exception {
        PlantedRun run = new PlantedRun().controller(1, 3, 1).led(1, 0, 3, 1, 1, 2, 3);
        run.fault(10, 3, "kill").controller(11.7, 2, 2).led(20.8, 0, 2, 2, 1, 2);
        run.fault(40, 2, "stop").controller(40.1, -1, -1).restored(54.5, 2);
        run.controller(54.501, 2, 3).writesWithStalls(90, 10, 11, 40, 14.5);

        assertContainsInOrder(
                headerText(run),
                "1 kill node 3 11.0 s",
                "1.7 s to elect a controller",
                "9.1 s until the dead broker was fenced",
                "0.20 s until the first acknowledgement",
                "2 stop node 2 14.5 s",
                "14.5 s without a quorum, until a node was restored");
    }

    @Test
    void marksOngoingOutage() throws Exception {
        PlantedRun run =
                new PlantedRun().producer(1, "start", "p").ack(0, 10.1, 10.1).with("producer", "p");
        run.fault(10, 3, "kill").node(14.1, 3, "refuses").stall(0, 10.1, 14.1).with("ended", false);

        assertContainsInOrder(
                headerText(run),
                "Writes stalled for at least 4.0 s when 1 node was down or unresponsive.",
                "1 kill node 3 at least 4.0 s",
                "4.0 s and still stalled");
    }

    @Test
    void showsWorstFiveOfFortyFaults() throws Exception {
        PlantedRun run = new PlantedRun();
        double[] stalls = new double[80];
        for (int i = 0; i < 40; i++) {
            run.fault(10 + 5 * i, 1, "kill").with("confirmed", true);
            stalls[2 * i] = 10 + 5 * i;
            stalls[2 * i + 1] = i % 8 == 3 ? 3 + i / 1e3 : 1;
        }
        String header = headerText(run.writesWithStalls(220, stalls));

        assertContainsInOrder(
                header,
                "40 faults on 1 node",
                "4 kill",
                "12 kill",
                "20 kill",
                "28 kill",
                "36 kill",
                "The run had 40 faults, and only the 5 with the longest stalls are shown.");
        assertTrue(header.endsWith("No other fault caused a stall longer than 1.0 s."), header);
    }

    @Test
    void reportsNodeAsDownAfterSecondKill() throws Exception {
        PlantedRun run = new PlantedRun().fault(10, 1, "kill").restored(12, 1).fault(20, 1, "kill");

        assertContainsInOrder(headerText(run), "2 faults on 1 node, not restored");
        assertContainsInOrder(headerText(run.restored(22, 1)), "2 faults on 1 node, later restored");
    }

    /** A producer doesn't report a stall that its send rate could explain, so shorter stalls can't be ruled out. */
    @Test
    void comparesAStallAsUnknownIfNoWriterCoveredTheFault() throws Exception {
        PlantedRun run = new PlantedRun().writesWithStalls(12);
        assertLongestGap("no stall", run);
        assertLongestGap("unknown", run.fault(20, 1, "kill"));
    }

    @Test
    void showsAStallOfLessThanASecond() throws Exception {
        PlantedRun run =
                new PlantedRun().experiment("classic", "rate", 100).ack(0, 1, 1).stall(-1, 1, 1.4);

        assertLongestGap("0.40 s", run.ack(0, 1, 1.4));
    }

    private void assertLongestGap(String expected, PlantedRun run) throws Exception {
        ReportRun report = run.writeAndRead(directory.resolve("run"));
        assertContainsInOrder(headerText(report, report), "Longest write stall: " + expected + " in run");
    }

    @Test
    void mergesSimultaneousPowerCutsIntoOneIncident() throws Exception {
        PlantedRun run = new PlantedRun();
        for (int node = 1; node <= 3; node++) {
            run.powerCut(10 + node * 0.1, node);
        }
        run.writesWithStalls(20, 10.1, 7);

        assertContainsInOrder(
                headerText(run), "3 nodes lost power, not restored", "1 power cut of nodes 1, 2, 3 7.0 s");
    }

    @Test
    void reportsKilledConsumers() throws Exception {
        assertContainsInOrder(
                headerText(new PlantedRun().memberKilled()),
                "Consumers stalled for up to 4.0 s when 1 consumer was killed.",
                "1 consumer killed",
                "1 kill m-");
    }

    /** Two members are killed together, but the events report it 2 s after their records started to wait. */
    @Test
    void includesStallBeforeConsumerDeathWasDetected() throws Exception {
        PlantedRun run = new PlantedRun().assignment(1, "m-1", "assigned", 0).assignment(1, "m-2", "assigned", 1);
        run.processed(10, 9.9, 0, 1).processed(10, 9.9, 1, 1);
        run.member(12, "m-1", "member", "state", "killed").member(12.1, "m-2", "member", "state", "killed");

        assertContainsInOrder(
                headerText(run),
                "On some partitions, no records were processed after the fault.",
                "2 consumers killed");

        run.processed(21.1, 10, 0, 100).processed(21.1, 10, 1, 100);

        assertContainsInOrder(
                headerText(run),
                "1 kill m-1 and m-2 11.0 s",
                "2.0 s before the fault",
                "9.0 s until processing resumed");
    }

    /** The stall starts just before the second kill, so it must not be attributed to the first kill. */
    @Test
    void attributesStallToNearestFault() throws Exception {
        PlantedRun run = new PlantedRun().assignment(1, "m-1", "assigned", 0).assignment(1, "m-2", "assigned", 1);
        for (double at = 2; at < 20; at += 0.5) {
            run.processed(at, at - 0.1, 0, 1).processed(at, at - 0.1, 1, 1);
        }
        run.member(10, "m-1", "member", "state", "killed").member(20, "m-2", "member", "state", "killed");
        run.processed(31.1, 19.6, 0, 100).processed(31.1, 19.6, 1, 100);
        String header = headerText(run);

        assertContainsInOrder(header, "1 kill m-1", "no consumer stall lasted a second or longer", "2 kill m-2 11.");
        assertContainsInOrder(header, "Consumers stalled for up to 11.");
    }

    @Test
    void placesLostRecordsOnTimeline() throws Exception {
        PlantedRun withExample =
                new PlantedRun().phase(0, "Boot the cluster", "start").fault(12, 1, "kill");
        Map<String, Object> example = Map.of("anomaly", "lost", "timestamp", withExample.ts(11.5));
        Map<?, ?> lost = lostRecords(withExample.delivery("fail", 982, 160).with("examples", List.of(example)));

        assertEquals(160L, lost.get("n"));
        assertArrayEquals(new double[] {11.5}, (double[]) lost.get("x"), "only the example record has a known time");
        assertEquals(false, lost.get("areAll"));

        PlantedRun withTimeRange =
                new PlantedRun().phase(0, "Boot the cluster", "start").delivery("fail", 982, 160);
        lost = lostRecords(withTimeRange.with("lostFrom", withTimeRange.ts(10.5), "lostTo", withTimeRange.ts(11.75)));

        assertArrayEquals(new double[] {10.5, 11.75}, (double[]) lost.get("x"));
        assertEquals(true, lost.get("areAll"));
    }

    private Map<?, ?> lostRecords(PlantedRun run) throws IOException {
        ReportRun report = run.writeAndRead(directory.resolve("run"));
        return (Map<?, ?>) report.forPage(ReportTranslator.ENGLISH).data().get("lostRecords");
    }

    @Test
    void namesAcksSettingThatCausedLoss() throws Exception {
        PlantedRun run =
                new PlantedRun().producer(1, "start", "p").with("acks", "1").delivery("fail", 982, 160);

        assertContainsInOrder(
                headerText(run),
                "160 acknowledged records were lost.",
                "The producer used acks=1, so the leader acknowledged each record without waiting for it to be"
                        + " replicated. Set acks=all.");

        Files.writeString(
                directory.resolve("run/verdict.json"),
                "{\"verdict\":\"fail\",\"text\":\"\",\"acks\":\"all\",\"load\":{\"acks\":\"1\"}}");

        String header = headerText(new PlantedRun().delivery("fail", 982, 160).load("fail", 1_000, 20));
        assertContainsInOrder(
                header,
                "20 acknowledged records were lost. With acks=1, the leader acknowledges a record without waiting for"
                        + " it to be replicated.",
                "160 records were lost even though they were acknowledged with acks=all. The client's configuration"
                        + " isn't the cause.");
        assertFalse(header.contains("Set acks=all"), header);
    }

    /** With min.insync.replicas=2, acks=all protects against a power cut of one node, but not of two. */
    @Test
    void recommendsAcksAllOnlyIfItWouldHavePreventedLoss() throws Exception {
        for (int nodes = 1; nodes <= 2; nodes++) {
            PlantedRun run = new PlantedRun()
                    .experiment("power-cut")
                    .producer(1, "start", "p")
                    .with("acks", "1");
            for (int node = 1; node <= nodes; node++) {
                run.powerCut(10, node);
            }
            String header = headerText(run.delivery("fail", 982, 160));
            assertEquals(nodes == 1, header.contains("Set acks=all."), header);
            assertEquals(
                    nodes == 2,
                    header.contains(
                            "With acks=all, the leader waits for replication but not for a flush, so this setting"
                                    + " doesn't protect against a simultaneous power loss. Set flush.messages=1"),
                    header);
        }
    }

    /** Adjacent nodes must be distinguishable in grayscale. */
    @Test
    void adjacentNodeColoursDifferInLightness() throws Exception {
        String colours = Files.readString(Repository.ROOT.resolve("scripts/lib/analysis/report/web/colours.css"));
        List<Integer> lightness = Pattern.compile("--o\\d+: #(..)(..)(..);")
                .matcher(colours)
                .results()
                .map(rgb -> (30 * channel(rgb, 1) + 59 * channel(rgb, 2) + 11 * channel(rgb, 3)) / 100)
                .toList();

        assertEquals(2 * NODE_COLOURS, lightness.size(), "twelve node colours in both the light and the dark palette");

        for (int i = 1; i < lightness.size(); i++) {
            int difference = Math.abs(lightness.get(i) - lightness.get(i - 1));
            assertTrue(
                    i % NODE_COLOURS == 0 || difference >= MIN_LIGHTNESS_DIFFERENCE,
                    "node " + (i % NODE_COLOURS + 1) + " is too similar to the previous node");
        }
    }

    private static int channel(MatchResult colour, int group) {
        return Integer.parseInt(colour.group(group), 16);
    }

    @Test
    void comparesSettingsBeforeResults() throws Exception {
        PlantedRun slow = new PlantedRun().experiment("classic", "timeouts", "default");
        ReportRun first =
                slow.delivery("pass", 10, 0).load("pass", 1_000, 0).writeAndRead(directory.resolve("default"));
        PlantedRun fast = new PlantedRun().experiment("classic", "timeouts", "fast");
        fast.delivery("pass", 10, 0).load("pass", 500, 0);

        assertContainsInOrder(
                headerText(first, fast.writeAndRead(directory.resolve("fast"))),
                "These runs differ in timeouts (default; fast) and load test size (1,000 records; 500 records).",
                "Records lost: 0 in default, 0 in fast.");

        fast.aborted("Interrupted in step 7: nothing is proved.");
        String header = headerText(first, fast.writeAndRead(directory.resolve("fast")));

        assertContainsInOrder(header, "Run fast was aborted, so its results aren't comparable with the others.");
        assertFalse(header.contains("0 in fast"), header);
    }

    private ReportRun runWith(String name, Map<String, String> broker, Map<String, String> topics) throws IOException {
        PlantedRun run = new PlantedRun().experiment("classic", "brokerSettings", broker);
        if (topics != null) {
            run.topicSettings(topics);
        }
        return run.delivery("pass", 10, 0).writeAndRead(directory.resolve(name));
    }

    @Test
    void comparesTheSettingsOfTheClients() throws Exception {
        PlantedRun plain =
                new PlantedRun().experiment("failover", "producerSettings", Map.of(), "consumerSettings", Map.of());
        PlantedRun tuned = new PlantedRun().experiment("failover", "producerSettings", Map.of());
        tuned.with("consumerSettings", Map.of("request.timeout.ms", "1000"));

        assertContainsInOrder(
                headerText(
                        plain.writeAndRead(directory.resolve("plain")), tuned.writeAndRead(directory.resolve("tuned"))),
                "These runs differ in the consumers' request.timeout.ms (30000; 1000).");
    }

    @Test
    void comparesAllRecordedBrokerAndTopicSettings() throws Exception {
        Map<String, String> usual = Map.of("num.partitions", "8");
        Map<String, String> batched = Map.of("num.partitions", "8", "replica.fetch.min.bytes", "1048576");
        ReportRun plain = runWith("plain", usual, Map.of());

        assertContainsInOrder(
                headerText(plain, runWith("batched", batched, Map.of())),
                "These runs differ in batched replication (off; on) and 1 broker setting.",
                "replica.fetch.min.bytes (default; 1048576)");
        assertContainsInOrder(
                headerText(plain, runWith("flushed", usual, Map.of("flush.messages", "1"))),
                "These runs differ in flush.messages (default; 1).");
        assertContainsInOrder(
                headerText(plain, runWith("same", usual, Map.of())), "These runs used the same settings and workload.");
        assertContainsInOrder(headerText(plain, runWith("older", usual, null)), "as far as their events show.");
    }

    @Test
    void comparesSingularAndPluralCountsInOneSentence() throws Exception {
        ReportRun lossy = new PlantedRun().delivery("fail", 10, 1).writeAndRead(directory.resolve("lossy"));
        ReportRun clean = new PlantedRun().delivery("pass", 10, 0).writeAndRead(directory.resolve("clean"));

        assertContainsInOrder(headerText(lossy, clean), "Records lost: 1 in lossy, 0 in clean.");
    }

    /** The end event must carry the final state, because the browser can't fetch it after the server stops. */
    @Test
    void sendsFinalStateWhenDashboardCloses() throws Exception {
        ReportRun run = new PlantedRun().delivery("pass", 982, 0).writeAndRead(directory);
        LivePage page = new LivePage(List.of(run), 0);
        HttpRequest changes =
                HttpRequest.newBuilder(URI.create(page.address() + "changes")).build();
        CompletableFuture<HttpResponse<Stream<String>>> reader =
                HttpClient.newHttpClient().sendAsync(changes, HttpResponse.BodyHandlers.ofLines());
        Stream<String> events = reader.get(60, TimeUnit.SECONDS).body();

        page.close();
        List<String> finalLines =
                events.dropWhile(line -> !line.equals("event: end")).toList();

        assertTrue(
                finalLines.size() > 1 && finalLines.get(1).contains("All 982 acknowledged records are in the log."),
                finalLines.toString());
    }

    @Test
    void showsMysteryAnswersWithSolutions() throws Exception {
        ReportRun run = new PlantedRun().delivery("pass", 982, 0).writeAndRead(directory.resolve("run"));
        Files.writeString(directory.resolve("run/verdict.json"), """
            {"verdict": "fail", "sentence": "1 of 3 answers is right.", "answers": [
              {"question": "What happened?", "answer": "A node died", "right": true, "reason": "It is gone."},
              {"question": "Which node?", "answer": "1", "right": false, "solution": "2"},
              {"question": "When?", "answer": "", "right": false, "solution": "12:00:05"}]}\
            """);

        assertContainsInOrder(
                headerText(run),
                "1 of 3 answers is right.",
                "What happened? A node died:\nright\nIt is gone.",
                "Which node? 1:\nwrong\nCorrect answer: 2.",
                "When?\nnot answered\nCorrect answer: 12:00:05.");
    }
}
