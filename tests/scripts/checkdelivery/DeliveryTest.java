package scripts.checkdelivery;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.*;
import java.nio.file.*;
import java.time.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.*;
import scripts.CheckDelivery;
import scripts.CheckProcessing;
import scripts.CheckTopic;
import scripts.CreateTopic;
import scripts.PerfTest;
import scripts.ResilientConsumer;
import scripts.ResilientProducer;
import scripts.lib.checks.delivery.Anomaly;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.writes.Coverage;
import scripts.lib.core.writes.Stall;
import scripts.lib.steps.resilientproducer.SendListener;
import scripts.lib.steps.resilientproducer.SendResult;
import scripts.lib.steps.resilientproducer.SendSummary;
import scripts.lib.steps.resilientproducer.Sender;
import scripts.lib.steps.resilientproducer.TestSenders;
import support.Golden;
import support.Terminal;
import support.TestCluster;

/** Runs resilient-producer and check-delivery through real faults, and kills them: a correct run passes. */
@Tag("records")
class DeliveryTest extends DeliveryFixture {
    @Test
    @Order(1)
    void noSendFailsAndNothingIsLostWhenTheControllerIsKilled() throws Exception {
        List<Stall> stalls = new CopyOnWriteArrayList<>();
        List<Stall> reportedWhileLasting = new CopyOnWriteArrayList<>();
        var listener = new SendListener() {
            @Override
            public void onCoverage(Coverage coverage, int partitions) {
                stalls.addAll(coverage.stalls());
                reportedWhileLasting.addAll(coverage.waiting());
            }
        };
        Sender producer = TestSenders.observed(settings -> listener, withLedger("--rate", "250"));
        int count;
        ExecutorService pool = Executors.newSingleThreadExecutor();
        try {
            Future<SendSummary> producing = pool.submit(producer::produce);
            TestCluster.await("acknowledgements", () -> producing.isDone() || producer.acknowledged() > 200);
            TestCluster.Run kill = TestCluster.killNode("controller");
            assertEquals(0, kill.code(), kill.toString());
            TestCluster.await(
                    "the end of the stall",
                    () -> stalls.stream().anyMatch(stall -> stall.length().toSeconds() >= 2));
            stopAfterRecovery(producer);
            SendSummary sent = producing.get();
            count = (int) sent.messages();
            assertEquals(
                    List.of(sent.messages(), sent.messages(), 0L, 0L, 0L),
                    List.of(sent.sent(), sent.acknowledged(), sent.failed(), sent.indeterminate(), sent.errors()));
            assertTrue(
                    sent.longestGap().length().toMillis() > 500,
                    "a dead ISR member holds up acks=all: " + sent.longestGap());
        } finally {
            pool.shutdownNow();
        }
        Map<String, Object> verdict = check(0);
        assertEquals(
                List.of("pass", count, count),
                List.of(verdict.get("verdict"), verdict.get("acknowledged"), verdict.get("read")));

        assertTrue(
                reportedWhileLasting.stream().anyMatch(stall -> stall.length().toSeconds() >= 1),
                reportedWhileLasting.toString());
        assertTrue(stalls.stream().allMatch(Stall::hasEnded), stalls.toString());
    }

    /** The producer has no record limit, so that it is still running however late the fault comes. */
    private static void stopAfterRecovery(Sender producer) throws Exception {
        long faultNanos = System.nanoTime();
        for (int p = 0; p < producer.partitions(); p++) {
            assertTrue(producer.awaitAckAfter(p, faultNanos, TestCluster.PATIENCE), "partition " + p);
        }

        producer.stop();
    }

    @Test
    @Order(2)
    void theNaiveProducersDuplicatesAreReportedAndDoNotFail() throws Exception {
        NaiveRun naive = new NaiveRun();
        Sender producer = naive.producer;
        int count;
        long duplicates;
        int id = TestCluster.follower();
        ExecutorService pool = Executors.newSingleThreadExecutor();
        try {
            Future<SendSummary> producing = pool.submit(producer::produce);
            TestCluster.await("acknowledgements", () -> producing.isDone() || producer.acknowledged() > 5);
            assertEquals(0, TestCluster.killNode("" + id, "--mode", "pause").code());
            TestCluster.await("a number sent twice", () -> producing.isDone() || naive.hasFailedTwice);
            assertEquals(0, TestCluster.startNode("" + id).code());

            naive.lastSequence = producer.acknowledged() + 20;
            TestCluster.await("more writes", producing::isDone);

            SendSummary sent = producing.get();
            count = (int) sent.messages();
            duplicates = sent.duplicates();
            assertTrue(sent.sent() > count, sent.toString());
        } finally {
            pool.shutdownNow();
        }
        Map<String, Object> verdict = check(0);
        assertEquals("pass", verdict.get("verdict"));
        assertTrue(duplicates > 0 && (int) verdict.get("duplicates") >= duplicates, duplicates + ": " + verdict);
        assertEquals(count, verdict.get("acknowledged"));
    }

    /**
     * Stops a naive producer at the first acknowledgement of a record, once it has reached the given sequence number.
     * The producer reports that acknowledgement before it starts the next record, so no record is left unacknowledged.
     */
    private final class NaiveRun implements SendListener {
        final Sender producer = TestSenders.observed(
                settings -> this, withLedger("--mode", "naive", "--send-timeout", "1s", "--rate", "20"));
        final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
        volatile long lastSequence = Long.MAX_VALUE;
        volatile boolean hasFailedTwice;

        @Override
        public void onResult(SendResult result) {
            if (result.error() != null && result.attempt() >= 2) {
                hasFailedTwice = true;
            } else if (result.error() == null && acknowledged.add(result.seq()) && result.seq() >= lastSequence) {
                producer.stop();
            }
        }
    }

    @Test
    void onlyATerminalShowsThePartitions() throws Exception {
        String[] args = {"--topic", TOPIC, "--count", "1"};
        assertEquals(
                "Sent: 1\n",
                TestCluster.run(ResilientProducer::run, args).exits(0).out());

        try (Terminal terminal = Terminal.of(200, "NO_COLOR=", "", ResilientProducer.class, args)) {
            terminal.await("the exit code", TestCluster.PATIENCE, text -> text.contains("EXIT "));
            assertTrue(terminal.history().contains("Sent: 1 (partition 0)"), terminal.history());
        }
    }

    @Test
    @Order(3)
    void aKilledProducersLedgerIsReadableAndIncomplete() throws Exception {
        TestCluster.Child child = TestCluster.child(
                ResilientProducer.class, "--topic", TOPIC, "--ledger", ledger.toString(), "--rate", "200");
        TestCluster.await(
                "a hundred outcomes",
                () -> !child.process().isAlive()
                        || Files.exists(ledger) && Files.readAllLines(ledger).size() > 100);
        assertTrue(child.process().isAlive(), child.text());
        child.process().destroyForcibly().waitFor();
        Map<String, Object> verdict = check(14);
        assertEquals(
                List.of("incomplete", 0, 0),
                List.of(verdict.get("verdict"), verdict.get("lost"), verdict.get("phantoms")),
                verdict.toString());
        assertTrue((int) verdict.get("acknowledged") >= 99, verdict.toString());
    }

    @Test
    @Order(4)
    void ctrlCEndsTheLedger() throws Exception {
        TestCluster.Child child = TestCluster.child(
                ResilientProducer.class, "--topic", TOPIC, "--ledger", ledger.toString(), "--rate", "50");
        TestCluster.await(
                "Sent: 3", () -> !child.process().isAlive() || child.text().contains("Sent: 3\n"));
        assertEquals(130, child.interrupt(), child.text());
        assertTrue(child.text().contains("The longest wait in which no partition"), child.text());
        List<String> lines = Files.readAllLines(ledger);
        assertEquals(true, JSON.std.mapFrom(lines.get(lines.size() - 1)).get("end"));
        check(0);
    }

    // ---- Many producers, and high rates ----

    @Tag("nightly")
    @Test
    @Order(12)
    void fourProducersAt20000ASecondThroughAKillHaveOneLedgerAndNoFalseAlarm() throws Exception {
        Sender producer = producer("--producers", "4", "--rate", "20000");
        int count;
        ExecutorService pool = Executors.newSingleThreadExecutor();
        try {
            Future<SendSummary> producing = pool.submit(producer::produce);
            TestCluster.await("acknowledgements", () -> producing.isDone() || producer.acknowledged() > 20_000);
            assertEquals(0, TestCluster.killNode("" + TestCluster.follower()).code());
            stopAfterRecovery(producer);
            SendSummary sent = producing.get();
            count = (int) sent.messages();
            assertEquals(
                    List.of(sent.messages(), sent.messages(), 0L),
                    List.of(sent.sent(), sent.acknowledged(), sent.errors()),
                    sent.toString());
        } finally {
            pool.shutdownNow();
        }
        assertEquals(
                4,
                Files.readAllLines(ledger).stream()
                        .filter(l -> l.startsWith("{\"ledger\":"))
                        .count());
        Map<String, Object> verdict = check(0);
        assertEquals(
                List.of("pass", count, count),
                List.of(verdict.get("verdict"), verdict.get("acknowledged"), verdict.get("read")),
                verdict.toString());
        for (Anomaly a : Anomaly.values()) assertEquals(0, verdict.get(a.field()), a.field());
    }

    @Test
    @Order(12)
    void fourProducersShareACountThatIsNoMultipleOfFour() throws Exception {
        SendSummary sent = producer("--producers", "4", "--rate", "20000", "--count", "101")
                .produce();

        assertEquals(List.of(101L, 101L), List.of(sent.messages(), sent.acknowledged()), sent.toString());
    }

    @Tag("nightly")
    @Test
    @Order(13)
    void atAHighRateALineASecondIsPrintedAndEventsAreAllThereWhenAskedFor() throws Exception {
        long startNanos = System.nanoTime();
        TestCluster.Run run =
                TestCluster.run(ResilientProducer::run, "--topic", TOPIC, "--rate", "5000", "--count", "10000");
        long elapsedSeconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
        assertEquals(0, run.code(), run.toString());
        assertTrue(
                run.out().lines().count() <= elapsedSeconds + 1,
                "at most one line per second and a final line, in " + elapsedSeconds + " s: " + run);
        assertTrue(run.out().lines().allMatch(l -> l.matches("Sent: \\d+ \\(\\d+ a second\\)")), run.toString());
        assertTrue(run.out().contains("Sent: 10000 ("), run.toString());
        TestCluster.Run json = TestCluster.run(
                ResilientProducer::run,
                "--topic",
                TOPIC,
                "--rate",
                "5000",
                "--count",
                "5000",
                "--producers",
                "2",
                "--json");
        assertEquals(5000, TestCluster.ofType(json.events(), "ack").size(), json.err());
    }

    // ---- SIGKILL of producer and check ----

    @Test
    @Order(15)
    void aProducerThatIsKilledLeavesALedgerThatCanBeReadOrNone() throws Exception {
        killProducers(-600, 0);
    }

    @Tag("soak") // Repeats the kill at 61 moments.
    @Test
    void producersKilledAtAnyMomentLeaveALedgerThatCanBeReadOrNone() throws Exception {
        killProducers(
                IntStream.range(0, 61).map(i -> i % 3 == 2 ? -i * 15 : i * 37).toArray());
    }

    /** Kills producers this many milliseconds after their ledger appears or, if negative, after they start. */
    private void killProducers(int... moments) throws Exception {
        int ledgers = 0;
        for (int ms : moments) {
            Files.deleteIfExists(ledger);
            TestCluster.Child child = TestCluster.child(
                    ResilientProducer.class,
                    "--topic",
                    TOPIC,
                    "--ledger",
                    ledger.toString(),
                    "--rate",
                    "4000",
                    "--producers",
                    "2");
            if (ms >= 0)
                TestCluster.await(
                        "the ledger",
                        () -> Files.exists(ledger) || !child.process().isAlive());
            assertFalse(child.process().waitFor(Math.abs(ms), TimeUnit.MILLISECONDS), child.text());
            child.process().destroyForcibly().waitFor();
            if (!Files.exists(ledger)) continue;
            ledgers++;
            assertIncompleteWithoutAnomaly();
        }
        long late = IntStream.of(moments).filter(ms -> ms >= 0).count();
        assertTrue(ledgers >= late, "only " + ledgers + " were killed late enough");
        assertNextRunKeepsTheLedger();
    }

    private void assertIncompleteWithoutAnomaly() throws Exception {
        TestCluster.Run run = TestCluster.run(CheckDelivery::run, ledger.toString(), "--json");
        Map<String, Object> verdict =
                TestCluster.ofType(run.events(), "verdict").get(0);
        assertEquals(14, run.code(), run.toString());
        assertTrue(verdict.get("incomplete").toString().contains("the producer was killed"), run.toString());
        for (Anomaly a : Anomaly.values()) assertEquals(0, verdict.get(a.field()), a.field() + ": " + run);
    }

    /** The output is blocked until the ledger ends. The test checks that order, because a busy broker does stall. */
    @Test
    void anUnreadOutputIsNoOutage() throws Exception {
        Path written = Files.createTempDirectory(TestCluster.HOME, "unread").resolve("ledger.jsonl");
        Path events = written.resolveSibling("events.jsonl");
        String line = "--topic " + TOPIC + " --rate 200 --count 400 --ledger " + written + " --events " + events;
        StringWriter err = new StringWriter();
        List<Object> acknowledgedWhileBlocked = new CopyOnWriteArrayList<>();
        StringWriter out = new StringWriter() {
            @Override
            public void write(String text, int start, int length) {
                if (getBuffer().isEmpty()) {
                    assertDoesNotThrow(() -> {
                        TestCluster.await(
                                "the end of the ledger",
                                () -> Files.readString(written).contains("\"end\":true"));
                        acknowledgedWhileBlocked.addAll(latencies(written, "\"offset\""));
                    });
                }
                super.write(text, start, length);
            }
        };
        PrintWriter unread = new PrintWriter(out);
        int code = assertTimeoutPreemptively(
                Duration.ofSeconds(60), () -> ResilientProducer.run(unread, new PrintWriter(err), line.split(" ")));
        assertEquals(0, code, "" + err);
        assertTrue(err.toString().contains("400 acknowledged, 0 failed, 0 indeterminate"), "" + err);
        assertEquals(400, out.toString().lines().count());
        assertEquals(400, acknowledgedWhileBlocked.size());
        assertEquals(acknowledgedWhileBlocked, latencies(events, "\"type\":\"ack\""));
    }

    private static List<Object> latencies(Path file, String of) throws IOException {
        List<Object> latencies = new ArrayList<>();
        for (String line : Files.readAllLines(file))
            if (line.contains(of)) latencies.add(JSON.std.mapFrom(line).get("latencyUs"));
        return latencies;
    }

    @Test
    void somebodyElsesFileIsNotTakenForALedger() throws Exception {
        Path theirs = Files.writeString(Files.createTempFile(TestCluster.HOME, "theirs", ".md"), "# Notes\n");
        TestCluster.Run run = TestCluster.run(
                ResilientProducer::run, "--topic", TOPIC, "--ledger", theirs.toString(), "--count", "1");
        assertEquals(2, run.code(), run.toString());
        String refusal = "Cannot write --ledger " + theirs
                + ": the existing file isn't a producer ledger. Choose another file.\n";
        assertEquals(refusal, run.err());
        assertEquals("# Notes\n", Files.readString(theirs));
    }

    @Test
    void aFullDiskIsNamedWithTheFile() throws Exception {
        TestCluster.Run run =
                TestCluster.run(ResilientProducer::run, "--topic", TOPIC, "--ledger", "/dev/full", "--count", "1");
        String full = "Cannot write --ledger /dev/full: No space left on device. Choose another file.\n";
        assertEquals("1 " + full, run.code() + " " + run.err());
        Path pipe = TestCluster.HOME.resolve("pipe"); // whose reader ends during the run
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
        new ProcessBuilder("head", "-n", "1", pipe.toString()).start();
        String line = "--topic " + TOPIC + " --rate 50 --duration 30s --ledger " + pipe;
        run = TestCluster.run(ResilientProducer::run, line.split(" "));
        String broken = "Cannot write --ledger " + pipe + ": Broken pipe. Choose another file.\n";
        assertEquals("1 " + broken, run.code() + " " + run.err());
    }

    @Test
    void aLedgerWithoutAVerdictNeitherPassesNorHidesAnothersFailure() throws Exception {
        quietRun();
        Path idle = Files.writeString(
                TestCluster.HOME.resolve("idle.jsonl"),
                "{\"ledger\":4,\"run\":\"w\",\"consumer\":1,\"client\":\"c\"}\n");
        TestCluster.run(CheckDelivery::run, ledger.toString(), idle.toString()).exits(14);

        plant(0, "run" + runs + "/p/1");
        TestCluster.run(CheckDelivery::run, idle.toString(), ledger.toString()).exits(13);
    }

    private void assertNextRunKeepsTheLedger() throws Exception {
        String[] again = ("--topic " + TOPIC + " --ledger " + ledger + " --rate 1000 --count 100").split(" ");
        TestCluster.Run next =
                TestCluster.run(ResilientProducer::run, TestCluster.with(again, "--run-id", "next" + runs));
        assertEquals(0, next.code(), next.toString());
        Path kept = keptLedger(next);
        assertEquals(14, TestCluster.run(CheckDelivery::run, kept.toString()).code());
        check(0);
        String finished = Files.readString(Path.of("" + ledger));
        assertEquals(finished, Files.readString(keptLedger(TestCluster.run(ResilientProducer::run, again))));
    }

    private static Path keptLedger(TestCluster.Run run) {
        Matcher name = Pattern.compile("it was kept as (.+)\\.").matcher(run.err());
        assertTrue(name.find(), run.err());
        return Path.of(name.group(1));
    }

    @Test
    @Order(16)
    void aCheckKilledWhileItReadsLeavesNothingBehind() throws Exception {
        killChecks(700, 1100);
    }

    @Tag("soak") // Repeats the kill at 30 moments.
    @Test
    void checksKilledAtAnyMomentLeaveNothingBehind() throws Exception {
        killChecks(IntStream.range(0, 30).map(i -> 100 + i * 50).toArray());
    }

    private void killChecks(int... moments) throws Exception {
        Set<String> groupsBefore = TestCluster.groups();
        producer("--producers", "2", "--rate", "20000", "--count", "40000").produce();
        for (int ms : moments) {
            TestCluster.Child child = TestCluster.child(CheckDelivery.class, ledger.toString());
            child.process().waitFor(ms, TimeUnit.MILLISECONDS);
            child.process().destroyForcibly().waitFor();
        }
        Set<String> newGroups = TestCluster.groups();
        newGroups.removeAll(groupsBefore);
        assertEquals(Set.of(), newGroups, "no group is left");
        assertEquals(40_000, check(0).get("acknowledged"));
    }

    // ---- Without a ledger ----

    @Test
    @Order(17)
    void aTopicWithoutALedgerIsCheckedAsFarAsThatGoes() throws Exception {
        TestCluster.createTopic("alone");
        SendSummary sent = TestSenders.quiet(
                        "--topic",
                        "alone",
                        "--rate",
                        "5000",
                        "--count",
                        "3000",
                        "--producers",
                        "2",
                        "--run-id",
                        "r",
                        "--producer-id",
                        "p")
                .produce();
        assertEquals(3000, sent.acknowledged());
        TestCluster.Run clean = TestCluster.run(CheckTopic::run, "--topic", "alone");
        assertEquals(0, clean.code(), clean.toString());
        assertTrue(
                clean.out().contains(": the check read 3000 records from alone (3000 with a sequence number")
                        && clean.out().matches("(?s).*\nPASS: [^\n]* in alone \\(3,000 records\\)[^\n]*\n")
                        && clean.out().contains("Without the producers' ledgers, the check can't detect"),
                clean.out());
        Golden.compare("check-topic", TestCluster.run(CheckTopic::run, "--topic", "alone", "--json"));

        sendAlone("r/p-1/1505", "an update", "an update"); // 1501 to 1504 are missing
        TestCluster.Run open = TestCluster.run(CheckTopic::run, "--topic", "alone", "--json");
        assertEquals(14, open.code(), open.toString());
        Map<String, Object> verdict = open.events().get(0);
        assertEquals(
                List.of("incomplete", 4, 1, 0),
                List.of(
                        verdict.get("verdict"),
                        verdict.get("missing"),
                        verdict.get("repeatedKeys"),
                        verdict.get("duplicates")),
                open.toString());

        sendAlone("r/p-1/1", "r/p-1/1503");
        TestCluster.Run wrong = TestCluster.run(CheckTopic::run, "--topic", "alone", "--json");
        assertEquals(13, wrong.code(), wrong.toString());
        Golden.compare("check-topic", open);
        Golden.compare("check-topic", wrong);
        verdict = wrong.events().get(0);
        assertEquals(
                List.of("fail", 1, 1, 3),
                List.of(
                        verdict.get("verdict"),
                        verdict.get("duplicates"),
                        verdict.get("reordered"),
                        verdict.get("missing")),
                wrong.toString());
        TestCluster.Run unknown = TestCluster.run(CheckTopic::run, "--topic", "none-such, alone,nor:this");
        assertEquals(14, unknown.code(), unknown.toString());
        assertTrue(
                unknown.err().startsWith("The cluster at ")
                        && unknown.err().contains(" has no topic named none-such or nor:this, so "),
                unknown.err());
        TestCluster.Run both = TestCluster.run(CheckTopic::run, "--topic", "alone," + TOPIC, "--json");
        assertEquals(
                List.of("alone", TOPIC),
                both.events().stream().map(event -> event.get("topic")).toList(),
                both.toString());
    }

    private static void sendAlone(String... keys) throws Exception {
        try (var plain = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", Cli.Common.LAB_NODES),
                new StringSerializer(),
                new StringSerializer())) {
            for (int i = 0; i < keys.length; i++)
                plain.send(new ProducerRecord<>("alone", 0, keys[i], "planted " + i))
                        .get();
        }
    }

    // ---- Of a topic that is gone ----

    /** What was acknowledged is not in the topic of that name: somebody deleted it, and nothing is lost. */
    @Test
    void aTopicThatWasMadeAgainIsNotWhatTheLedgersAreOf() throws Exception {
        String topic = "made-again";
        TestCluster.createTopic(topic, "--partitions", "1");
        Path load = TestCluster.HOME.resolve("made-again-load.jsonl");
        Path group = TestCluster.HOME.resolve("made-again-group.jsonl");
        run(ResilientProducer::run, "--topic " + topic + " --count 10 --rate 1000 --ledger " + ledger);
        run(PerfTest::run, "--topic " + topic + " --num-records 10 --record-size 10 --throughput -1 --ledger " + load);
        run(ResilientConsumer::run, "--topic " + topic + " --group again --until-caught-up --ledger " + group);
        TestCluster.deleteTopics(List.of(topic));
        TestCluster.await(
                "the same name again",
                () -> TestCluster.run(CreateTopic::run, topic, "--partitions", "1")
                                .code()
                        == 0);
        for (Path each : List.of(ledger, load, group)) {
            TestCluster.Script check = each == group ? CheckProcessing::run : CheckDelivery::run;
            TestCluster.Run run = TestCluster.run(check, each.toString());
            assertEquals(14, run.code(), run.toString());
            assertTrue(run.err().contains("Topic made-again has been recreated"), run.toString());
        }
    }

    private static void run(TestCluster.Script script, String args) {
        TestCluster.Run run = TestCluster.run(script, args.split(" "));
        assertEquals(0, run.code(), run.toString());
    }
}
