package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.*;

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
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import support.PlantedRun;
import support.Repository;

/** Tests what the top of the page says of a run. It is in the markup, so that no browser is needed to read it. */
@Order(14)
class ReportHeaderTest {
    @TempDir
    Path folder;

    private String top(PlantedRun run) throws IOException {
        return top(run.in(folder.resolve("run")));
    }

    /** Returns the page's text before its first script, one line for each element. */
    private static String top(ReportRun... runs) throws IOException {
        String html = ReportPage.html(List.of(runs));
        String body = html.substring(html.indexOf("<main>"), html.indexOf("<noscript>"));
        return body.replaceAll("</(b|a|span)>", "")
                .replaceAll("<(b|a|span)[^>]*>", "")
                .replaceAll("\\s*<[^>]+>\\s*", "\n")
                .replaceAll("\n+", "\n")
                .strip();
    }

    private static void assertBegins(String top, String... parts) {
        int from = 0;
        for (String part : parts) {
            int at = top.indexOf(part, from);
            assertTrue(at >= 0, part + " is not there, or not in this order:\n" + top);
            from = at + part.length();
        }
    }

    // ---- The main thing ----

    @Test
    void aSlowLinkIsNamedWithItsDelay() throws Exception {
        PlantedRun run = new PlantedRun().begin("fast", "all", 0).writes(3).links(12, "slow", 800, "1->2");
        run.ack(0, 12.1, 14.1).ack(0, 14.2, 14.3).links(15, "up", 0, "1->2").stall(0, 12, 14.1);
        assertBegins(top(run.checked(0, 0)), "Writes waited up to ", "when links between nodes were slow by 800 ms");
    }

    @Test
    void aRunThatPassedSaysTheSumThatMatters() throws Exception {
        PlantedRun run = new PlantedRun().experiment("classic").delivery("pass", 982, 0);
        run.load("pass", 1_000_000, 0).processing("pass", "at-least-once");
        assertBegins(
                top(run),
                "Nothing was lost. All 1,000,982 acknowledged records are in the log.",
                "982 of 982 records found in critical_data",
                "load: 1,000,000 of 1,000,000 records found in load",
                "The consumers skipped none, and processed none twice",
                "scenario classic \u00b7 3 nodes \u00b7 Kafka 4.4.0 \u00b7 min ISR 2 \u00b7 2026-11-23 12:00 UTC");
    }

    /** What follows from the loss is not said beside it: other records at the offsets, and what a group had seen. */
    @Test
    void aLossIsOneSumAndSaidOnce() throws Exception {
        PlantedRun run = new PlantedRun().delivery("fail", 982, 160).with("inconsistent", 160);
        run.load("fail", 1_000_000, 20_000).processing("fail", "at-least-once", "phantoms", 160, "backwards", 10);
        String top = top(run);
        assertBegins(
                top,
                "20,160 acknowledged records are lost.",
                "160 of 982 records lost in critical_data",
                "load: 20,000 of 1,000,000 records lost in load");
        for (String consequence : List.of("phantom", "backwards", "acknowledged offset")) {
            assertFalse(top.contains(consequence), top);
        }
    }

    @Test
    void whatElseFailsIsNamed() throws Exception {
        PlantedRun skipped = new PlantedRun().delivery("pass", 5, 0).processing("fail", "at-least-once", "skipped", 2);
        assertBegins(top(skipped), "The consumers skipped 2 records.", "5 of 5 records found in critical_data");
        PlantedRun twice = new PlantedRun().delivery("fail", 5, 0).with("duplicates", 1);
        assertBegins(top(twice), "1 extra copy of a record is in the log.", "5 of 5 records found in critical_data");
        PlantedRun replicas = new PlantedRun().delivery("pass", 5, 0).replicas("fail", 48, 46);
        assertBegins(top(replicas), "Replicas differ: only 46 of 48 are known to be the same.");
    }

    @Test
    void whatIsNotProvedIsNotCalledGood() throws Exception {
        PlantedRun unseen = new PlantedRun().delivery("incomplete", 982, 0);
        unseen.with("unseen", 12, "incomplete", List.of("a replica does not answer"));
        assertBegins(
                top(unseen),
                "12 of 982 acknowledged records could not be checked.",
                "A replica does not answer. No record was found lost.");
        assertBegins(
                top(new PlantedRun().delivery("incomplete", 0, 0)), "Nothing was acknowledged, so nothing is proved.");
        PlantedRun open = new PlantedRun().phase(0, "Boot the cluster", "start");
        assertBegins(top(open), "The run broke off in step 1: nothing was checked.", "Step 1: Boot the cluster.");
    }

    @Test
    void aRunThatBrokeOffSaysWhy() throws Exception {
        PlantedRun interrupted = new PlantedRun().ack(0, 0.9995, 1);
        interrupted.brokeOff("Interrupted in step 7: nothing is proved.");
        assertBegins(top(interrupted), "Interrupted in step 7: nothing is proved.", "1 record acknowledged");
        PlantedRun died = new PlantedRun().ack(0, 0.9995, 1);
        died.brokeOff("Step 3 (Load test) did not end: kafka02 ended by itself.");
        assertBegins(top(died), "Step 3 (Load test) did not end: kafka02 ended by itself.");
        assertBegins(top(died.delivery("fail", 982, 160)), "160 acknowledged records are lost.");
    }

    /** Plants what both checks say, and expects the worse of it first. */
    @Test
    void aRunPassesOnlyIfItsProcessingDoes() throws Exception {
        assertConsumersAre("The processing was not checked.", run -> {});
        assertConsumersAre(
                "Nothing was lost. All 388 acknowledged records are in the log.\n"
                        + "The consumers skipped none, and processed 5 twice, as at-least-once permits",
                run -> run.processing("pass", "at-least-once", "processedTwice", 5));
        assertConsumersAre(
                "Nothing was lost. All 388 acknowledged records are in the log.\n"
                        + "The consumers skipped 5, and processed none twice, as at-most-once permits",
                run -> run.processing("pass", "at-most-once", "skipped", 5));
        assertConsumersAre(
                "The consumers skipped 2 records.",
                run -> run.processing("fail", "at-least-once", "skipped", 2, "processedTwice", 5));
    }

    private void assertConsumersAre(String said, Consumer<PlantedRun> check) throws Exception {
        PlantedRun run = PlantedRun.controllerKilled().memberKilled();
        check.accept(run);
        String[] sentences = said.split("\n");
        String top = top(run);
        assertTrue(top.startsWith(sentences[0]), top);
        assertBegins(top, sentences);
    }

    @Test
    void aMachineThatWasBusyIsNamed() throws Exception {
        PlantedRun run = new PlantedRun().delivery("pass", 5, 0).event(9, "lab", "busy", "ms", 7_300);
        assertBegins(top(run.validate()), "no free core for 7.3 s: what was measured then took longer");
    }

    // ---- Where the time went ----

    @Test
    void eachOutageIsItsPhasesInWords() throws Exception {
        PlantedRun run = new PlantedRun().fault(10, 3, "kill").fault(40, 2, "stop");
        run.outage(10, 3, "kill", "electMs", 1_700, "leadMs", 9_100, "ackMs", 200);
        run.outage(40, 2, "stop", "quorumMs", 14_500);
        assertBegins(
                top(run),
                "1 kill node 3 11.0 s",
                "1.7 s to elect a controller",
                "9.1 s until the dead broker was fenced",
                "0.20 s until the first acknowledgement",
                "2 stop node 2 14.5 s",
                "14.5 s without a quorum, until a node was back");
    }

    @Test
    void anOutageThatIsNotOverSaysSo() throws Exception {
        PlantedRun run =
                new PlantedRun().producer(1, "start", "p").ack(0, 10.1, 10.1).with("producer", "p");
        run.fault(10, 3, "kill").node(14.1, 3, "refuses");
        assertBegins(
                top(run),
                "Writes waited 4.0 s and more when 1 node was broken.",
                "1 kill node 3 4.0 s and more",
                "no write is acknowledged yet");
    }

    @Test
    void ofFortyFaultsTheWorstFiveAreShown() throws Exception {
        PlantedRun run = new PlantedRun();
        for (int i = 0; i < 40; i++) {
            run.fault(10 + 5 * i, 1, "kill");
            run.outage(10 + 5 * i, 1, "kill", "leadMs", i % 8 == 3 ? 3_000 + i : 1_000);
        }
        String top = top(run);
        assertBegins(
                top, "40 faults of 1 node", "4 kill", "12 kill", "20 kill", "28 kill", "36 kill", "5 of 40 faults");
        assertTrue(top.endsWith("Each of the others took 1.0 s at most."), top);
    }

    @Test
    void aNodeThatWasBackAndDiedAgainIsNotBack() throws Exception {
        PlantedRun run = new PlantedRun().fault(10, 1, "kill").restored(12, 1).fault(20, 1, "kill");
        assertBegins(top(run), "2 faults of 1 node, not back");
        assertBegins(top(run.restored(22, 1)), "2 faults of 1 node, back");
    }

    /** A producer does not report a gap that its schedule explains. */
    @Test
    void aGapThatNobodyReportsIsNotRuledOut() throws Exception {
        PlantedRun acknowledged = new PlantedRun();
        for (double at = 1; at < 5.5; at += 0.5) {
            acknowledged.ack(0, at, at);
        }
        assertLongestGap("under 1.5 s", acknowledged);
        for (int rate : List.of(1, 10)) {
            PlantedRun run =
                    new PlantedRun().experiment("classic", "rate", rate).ack(0, 1, 1);
            assertLongestGap("under " + (rate == 1 ? 3 : 1) + " s", run);
        }
    }

    private void assertLongestGap(String expected, PlantedRun run) throws Exception {
        ReportRun read = run.in(folder.resolve("run"));
        assertBegins(top(read, read), "Longest time without any acknowledgement: " + expected + " in run");
    }

    @Test
    void aPowerCutOfSeveralNodesIsOne() throws Exception {
        PlantedRun run = new PlantedRun();
        for (int node = 1; node <= 3; node++) {
            run.powerCut(10 + node * 0.1, node);
        }
        for (int node = 1; node <= 3; node++) {
            run.outage(10 + node * 0.1, node, "kill", "quorumMs", 7_000);
        }
        assertBegins(top(run), "3 nodes without power, not back", "1 power cut of nodes 1, 2, 3 7.0 s");
    }

    @Test
    void consumersThatWereKilledAreNamed() throws Exception {
        assertBegins(
                top(new PlantedRun().memberKilled()),
                "Records waited for a consumer up to 4.0 s when 1 consumer was killed.",
                "1 consumer killed",
                "1 kill m-");
    }

    /** Plants two members that are killed at once, which the stream says 2 s after their records began to wait. */
    @Test
    void recordsWaitAlsoIfADeathIsNoticedLate() throws Exception {
        PlantedRun run = new PlantedRun().assignment(1, "m-1", "assigned", 0).assignment(1, "m-2", "assigned", 1);
        run.processed(10, 9.9, 0, 1).processed(10, 9.9, 1, 1);
        run.member(12, "m-1", "member", "state", "killed").member(12.1, "m-2", "member", "state", "killed");
        assertBegins(top(run), "Not every partition had records processed after it.", "2 consumers killed");
        run.processed(21.1, 10, 0, 100).processed(21.1, 10, 1, 100);
        assertBegins(top(run), "1 kill m-1 and m-2 11.0 s", "2.0 s before the fault", "9.0 s until its records were");
    }

    /** Records begin to wait just before the second member is killed: they are not the cost of the first. */
    @Test
    void aWaitIsOfTheNearestFault() throws Exception {
        PlantedRun run = new PlantedRun().assignment(1, "m-1", "assigned", 0).assignment(1, "m-2", "assigned", 1);
        for (double at = 2; at < 20; at += 0.5) {
            run.processed(at, at - 0.1, 0, 1).processed(at, at - 0.1, 1, 1);
        }
        run.member(10, "m-1", "member", "state", "killed").member(20, "m-2", "member", "state", "killed");
        run.processed(31.1, 19.6, 0, 100).processed(31.1, 19.6, 1, 100);
        String top = top(run);
        assertBegins(top, "1 kill m-1", "no record waited for a second", "2 kill m-2 11.");
        assertBegins(top, "Records waited for a consumer up to 11.");
    }

    // ---- The timeline ----

    @Test
    void lostRecordsHaveTheirPlaceInTheTimeline() throws Exception {
        PlantedRun some = new PlantedRun().phase(0, "Boot the cluster", "start").fault(12, 1, "kill");
        Map<String, Object> example = Map.of("anomaly", "lost", "timestamp", some.ts(11.5));
        Map<?, ?> lost = lostRecords(some.delivery("fail", 982, 160).with("examples", List.of(example)));
        assertEquals(160L, lost.get("n"));
        assertArrayEquals(new double[] {11.5}, (double[]) lost.get("x"), "of one it is known when");
        assertEquals(false, lost.get("areAll"));

        PlantedRun all = new PlantedRun().phase(0, "Boot the cluster", "start").delivery("fail", 982, 160);
        lost = lostRecords(all.with("lostFrom", all.ts(10.5), "lostTo", all.ts(11.75)));
        assertArrayEquals(new double[] {10.5, 11.75}, (double[]) lost.get("x"));
        assertEquals(true, lost.get("areAll"));
    }

    private Map<?, ?> lostRecords(PlantedRun run) throws IOException {
        ReportRun read = run.in(folder.resolve("run"));
        return (Map<?, ?>) read.forPage(ReportTranslator.ENGLISH).data().get("lostRecords");
    }

    @Test
    void theSettingThatLostRecordsIsNamed() throws Exception {
        PlantedRun run =
                new PlantedRun().producer(1, "start", "p").with("acks", "1").delivery("fail", 982, 160);
        assertBegins(
                top(run),
                "160 acknowledged records are lost.",
                "With acks=1, only the leader had to have them. Set acks=all.");
        Files.writeString(
                folder.resolve("run/verdict.json"),
                "{\"verdict\":\"fail\",\"text\":\"\",\"acks\":\"all\",\"load\":{\"acks\":\"1\"}}");
        assertBegins(
                top(new PlantedRun().delivery("fail", 982, 160).load("fail", 1_000, 20)),
                "Acknowledged with acks=1, when only the leader had to have them, and lost: 20. Set acks=all.",
                "Acknowledged with acks=all, and lost: 160. No setting of the client explains that.");
    }

    /** Plants power cuts of one node and of two, where two have to have a record with acks=all. */
    @Test
    void noSettingIsAdvisedThatWouldHaveLostThemToo() throws Exception {
        for (int nodes = 1; nodes <= 2; nodes++) {
            PlantedRun run = new PlantedRun()
                    .experiment("power-cut")
                    .producer(1, "start", "p")
                    .with("acks", "1");
            for (int node = 1; node <= nodes; node++) {
                run.powerCut(10, node);
            }
            String top = top(run.delivery("fail", 982, 160));
            assertEquals(nodes == 1, top.contains("Set acks=all."), top);
            assertEquals(nodes == 2, top.contains("acks=all does not help against that; flush.messages=1 does"), top);
        }
    }

    /** In grey, too, a node can be told from the next one. */
    @Test
    void nodesDifferInLightness() throws Exception {
        String colours = Files.readString(Repository.ROOT.resolve("scripts/lib/analysis/report/web/colours.css"));
        List<Integer> lightness = Pattern.compile("--o\\d+: #(..)(..)(..);")
                .matcher(colours)
                .results()
                .map(rgb -> (30 * hex(rgb, 1) + 59 * hex(rgb, 2) + 11 * hex(rgb, 3)) / 100)
                .toList();
        assertEquals(3 * 12, lightness.size(), "twelve nodes: light, dark and on paper");
        for (int i = 1; i < lightness.size(); i++) {
            int difference = Math.abs(lightness.get(i) - lightness.get(i - 1));
            assertTrue(i % 12 == 0 || difference >= 40, "node " + (i % 12 + 1) + " is like the one before");
        }
    }

    private static int hex(MatchResult colour, int part) {
        return Integer.parseInt(colour.group(part), 16);
    }

    // ---- Several runs ----

    @Test
    void runsAreComparedByWhatTheyWereDoneWithFirst() throws Exception {
        PlantedRun slow = new PlantedRun().experiment("classic", "timeouts", "default");
        ReportRun first = slow.delivery("pass", 10, 0).load("pass", 1_000, 0).in(folder.resolve("default"));
        PlantedRun fast = new PlantedRun().experiment("classic", "timeouts", "fast");
        fast.delivery("pass", 10, 0).load("pass", 500, 0);
        assertBegins(
                top(first, fast.in(folder.resolve("fast"))),
                "These runs differ in timeouts (default; fast) and load (1,000 records; 500 records).",
                "Records lost: 0 in default, 0 in fast.");
        fast.brokeOff("Interrupted in step 7: nothing is proved.");
        String top = top(first, fast.in(folder.resolve("fast")));
        assertBegins(top, "fast broke off: its figures are no match for the others.");
        assertFalse(top.contains("0 in fast"), top);
    }

    // ---- Live ----

    /** Who reads a live page gets its last state, which could not be fetched any more. */
    @Test
    void aPageThatIsClosedSaysSoWithItsLastState() throws Exception {
        ReportRun run = new PlantedRun().delivery("pass", 982, 0).in(folder);
        LivePage page = new LivePage(List.of(run), 0);
        HttpRequest changes =
                HttpRequest.newBuilder(URI.create(page.address() + "changes")).build();
        CompletableFuture<HttpResponse<Stream<String>>> reader =
                HttpClient.newHttpClient().sendAsync(changes, HttpResponse.BodyHandlers.ofLines());
        Stream<String> events = reader.get(20, TimeUnit.SECONDS).body();
        page.close();
        List<String> last = events.dropWhile(line -> !line.equals("event: end")).toList();
        assertTrue(last.size() > 1 && last.get(1).contains("All 982 acknowledged records are in the log."), "" + last);
    }

    @Test
    void aMysteryHasItsAnswersAndWhatWasRight() throws Exception {
        ReportRun run = new PlantedRun().delivery("pass", 982, 0).in(folder.resolve("run"));
        Files.writeString(folder.resolve("run/verdict.json"), """
            {"verdict": "fail", "sentence": "1 of 3 answers is right.", "answers": [
              {"question": "What happened?", "answer": "A node died", "right": true, "reason": "It is gone."},
              {"question": "Which node?", "answer": "1", "right": false, "solution": "2"},
              {"question": "When?", "answer": "", "right": false, "solution": "12:00:05"}]}\
            """);
        assertBegins(
                top(run),
                "1 of 3 answers is right.",
                "What happened? A node died:\nright\nIt is gone.",
                "Which node? 1:\nwrong\nIt is: 2.",
                "When?\nnot answered\nIt is: 12:00:05.");
    }
}
