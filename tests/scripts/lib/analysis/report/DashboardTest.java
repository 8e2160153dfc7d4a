package scripts.lib.analysis.report;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.*;
import java.net.*;
import java.net.http.*;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.time.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.LongConsumer;
import java.util.stream.*;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import scripts.Dashboard;
import scripts.Report;
import support.Browser;
import support.PlantedRun;
import support.TestCluster;

/**
 * Checks the live page: who may read it, how soon it changes, and that many or slow readers do not slow it down; in a
 * browser, that it survives a restart of its server and follows a cluster that loses its quorum.
 */
@Order(55)
public class DashboardTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @TempDir
    Path folder;

    private final List<LivePage> open = new ArrayList<>();

    @AfterEach
    void close() {
        open.forEach(LivePage::close);
    }

    private LivePage serve(Path events, int port) throws IOException {
        ReportRun run = new ReportRun("run");
        run.files.add(events);
        LivePage live = new LivePage(List.of(run), port);
        open.add(live);
        return live;
    }

    private static HttpResponse<byte[]> get(String url) throws Exception {
        return HTTP.send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofByteArray());
    }

    private static String json(String address) throws Exception {
        return new String(
                new GZIPInputStream(
                                new ByteArrayInputStream(get(address + "data").body()))
                        .readAllBytes(),
                UTF_8);
    }

    public static Map<?, ?> data(String address) throws Exception {
        return (Map<?, ?>) ((List<?>) JSON.std.mapFrom(json(address)).get("runs")).get(0);
    }

    private static String now(int seq) throws IOException {
        return text(new PlantedRun(Instant.now(), "en").ack(0, -0.001234, 0).with("seq", seq));
    }

    private static String text(PlantedRun run) throws IOException {
        return String.join("\n", run.lines()) + "\n";
    }

    private static void append(Path file, String text) throws IOException {
        Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** Returns the status line of the response to a raw HTTP request. */
    private static String status(String address, String method, String path, String host) throws IOException {
        URI uri = URI.create(address);
        try (Socket socket = new Socket(uri.getHost(), uri.getPort())) {
            socket.getOutputStream()
                    .write((method + " " + path + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
        }
    }

    @Test
    void itAnswersOnlyOnLoopbackUnderItsOwnName() throws Exception {
        String address = serve(folder.resolve("e.jsonl"), 0).address(),
                port = address.replaceAll("\\D+$", "").replaceAll(".*:", "");
        assertEquals("127.0.0.1", URI.create(address).getHost());
        for (String host : List.of("127.0.0.1:" + port, "localhost:" + port))
            assertTrue(status(address, "GET", "/", host).contains(" 200 "), host);
        for (String host :
                List.of("evil.example:" + port, "127.0.0.1", "127.0.0.1.evil.example:" + port, "localhost:1"))
            assertTrue(status(address, "GET", "/data", host).contains(" 403 "), host);
        assertTrue(LivePage.isOurName("localhost", 80), "as browsers name the port that they leave out");
        for (String path : List.of("/nothing", "/data/x", "/../etc/passwd", "/%3Cb%3E"))
            assertTrue(status(address, "GET", path, "localhost:" + port).contains(" 404 "), path);
        assertTrue(status(address, "POST", "/data", "localhost:" + port).contains(" 405 "));
        List<InetAddress> others = NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(a -> !a.isLoopbackAddress())
                .toList();
        for (InetAddress other : others)
            assertThrows(
                    IOException.class,
                    () -> new Socket().connect(new InetSocketAddress(other, Integer.parseInt(port)), 500),
                    "answers at " + other);
    }

    @Test
    void reloadedPageContainsNewEvents() throws Exception {
        Path events = folder.resolve("e.jsonl");
        append(events, now(1));
        String address = serve(events, 0).address();
        assertTrue(new String(get(address).body(), UTF_8).contains("\"acks\":1,"));

        append(events, now(2));

        TestCluster.await("the new event", () -> new String(get(address).body(), UTF_8).contains("\"acks\":2,"));
    }

    /** A lab counts as ended a minute after its last step, although no event says so. */
    @Test
    void verdictAppearsWhenNoFurtherStepStarts() throws Exception {
        PlantedRun lab = new PlantedRun(Instant.now().minusSeconds(60), "en")
                .phase(0, "Check the delivery", "start")
                .delivery("pass", 100, 0)
                .phase(10, "Check the delivery", "end");
        Path events = Files.writeString(folder.resolve("e.jsonl"), text(lab));
        String address = serve(events, 0).address();
        String liveHeadline = "data-now";
        assertTrue(json(address).contains(liveHeadline), "the run has ten seconds left");

        TestCluster.await("the end of the run", () -> !json(address).contains(liveHeadline));
    }

    @Test
    void aTakenPortIsOneSentence() throws Exception {
        String port = serve(folder.resolve("e.jsonl"), 0)
                .address()
                .replaceAll("\\D+$", "")
                .replaceAll(".*:", "");
        TestCluster.Run run =
                TestCluster.run(Report::run, folder.resolve("e.jsonl").toString(), "--serve", "--port", port);
        assertEquals(1, run.code(), run.toString());
        assertEquals(
                "Port " + port + " is already in use. Choose another port with --port, or use 0 for any free port.",
                run.err().strip());
        assertEquals(
                2,
                TestCluster.run(Report::run, folder.resolve("e.jsonl").toString(), "--serve", "--port", "70000")
                        .code());
    }

    @Test
    void ctrlCEndsIt() throws Exception {
        append(folder.resolve("e.jsonl"), now(1));
        TestCluster.Child child =
                TestCluster.child(Report.class, folder.resolve("e.jsonl").toString(), "--serve", "--port", "0");
        TestCluster.await("its address", () -> child.text().contains("The dashboard is running."));
        String address = child.text().lines().findFirst().orElseThrow();
        assertEquals(1, data(address).get("acks"));
        assertEquals(130, child.interrupt(), child.text());
        assertTrue(child.text().contains("The dashboard stopped after reading 1 event from 1 run."), child.text());
    }

    @Tag("timed")
    @Test
    void aGrowingFileIsSeenWithinASecond() throws Exception {
        Path events = folder.resolve("e.jsonl"); // does not exist yet
        String address = serve(events, 0).address();
        BlockingQueue<String> told = new LinkedBlockingQueue<>();
        HTTP.sendAsync(
                        HttpRequest.newBuilder(URI.create(address + "changes")).build(),
                        HttpResponse.BodyHandlers.ofLines())
                .thenAccept(r -> r.body().filter(l -> l.startsWith("data: ")).forEach(told::add));
        String before = told.poll(5, TimeUnit.SECONDS);
        String line = now(1);
        append(events, line.substring(0, 30)); // half a line is ignored
        Thread.sleep(400); // longer than the poll interval
        assertEquals(0L, ((Number) data(address).get("events")).longValue());
        append(events, line.substring(30));
        long began = System.nanoTime();
        String after = before;
        while (after.equals(before)) after = told.poll(5, TimeUnit.SECONDS);
        Map<?, ?> one = data(address);
        assertEquals(
                List.of(1, 0.0),
                List.of(one.get("acks"), ((Number) one.get("end")).doubleValue()),
                "time begins with the first event");
        assertTrue(
                System.nanoTime() - began < 1_000_000_000L, "after " + (System.nanoTime() - began) / 1_000_000 + " ms");
        Files.writeString(events, now(7)); // the file starts over
        append(events, now(8));
        TestCluster.await(
                "what is in the file that began anew",
                () -> ((Number) data(address).get("acks")).intValue() >= 2);
    }

    @Tag("timed")
    @Test
    void fiftyReadersAndSlowOnesDoNotMatter() throws Exception {
        Path events = folder.resolve("e.jsonl");
        for (int i = 0; i < 3_000; i++) append(events, now(i));
        TestCluster.Child child = TestCluster.child(Report.class, events.toString(), "--serve", "--port", "0");
        try {
            TestCluster.await("its address", () -> child.text().contains("The dashboard is running."));
            String address = child.text().lines().findFirst().orElseThrow();
            URI uri = URI.create(address);
            List<Socket> slow = new ArrayList<>();
            for (int i = 0; i < 5; i++) slow.add(slowReader(uri));
            Map<Integer, Long> heard = new ConcurrentHashMap<>();
            HttpClient client = HttpClient.newHttpClient();
            for (int i = 0; i < 50; i++) {
                int tab = i;
                listen(client, address, version -> heard.put(tab, version));
            }
            TestCluster.await("all fifty hear something", () -> heard.size() == 50);
            Duration cpu = child.process().info().totalCpuDuration().orElse(Duration.ZERO);
            long began = System.nanoTime(), slowest = 0;
            for (int i = 0; i < 20; i++) {
                long before = Collections.max(heard.values());
                append(events, now(i));
                slowest = Math.max(slowest, answerNanos(address));
                TestCluster.await(
                        "each is told of each change",
                        () -> heard.values().stream().allMatch(version -> version > before));
            }
            double seconds = (System.nanoTime() - began) / 1e9,
                    busy =
                            child.process()
                                            .info()
                                            .totalCpuDuration()
                                            .orElse(Duration.ZERO)
                                            .minus(cpu)
                                            .toMillis()
                                    / 1e3
                                    / seconds;
            assertTrue(slowest < 1_000_000_000L, "an answer took " + slowest / 1_000_000 + " ms");
            assertTrue(busy < 0.5, "took " + busy + " of a core");
            for (Socket socket : slow) TestCluster.await("a slow reader is dropped", () -> isDropped(socket));
        } finally {
            child.interrupt();
        }
    }

    /** Returns how long the data takes, the best of three if it is over a second, because the machine may stall. */
    private static long answerNanos(String address) throws Exception {
        long best = Long.MAX_VALUE;
        for (int i = 0; i < 3 && best >= 1_000_000_000L; i++) {
            long asked = System.nanoTime();
            data(address);
            best = Math.min(best, System.nanoTime() - asked);
        }
        return best;
    }

    /** Opens a connection that requests the page a hundred times and reads nothing. */
    private static Socket slowReader(URI uri) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(1024);
        socket.connect(new InetSocketAddress(uri.getHost(), uri.getPort()));
        socket.getOutputStream()
                .write("GET / HTTP/1.1\r\nHost: 127.0.0.1:%d\r\n\r\n"
                        .formatted(uri.getPort())
                        .repeat(100)
                        .getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private static boolean isDropped(Socket socket) {
        try {
            socket.getOutputStream().write("GET / HTTP/1.1\r\n".getBytes(StandardCharsets.US_ASCII));
            return false;
        } catch (IOException dropped) {
            return true;
        }
    }

    /** @param onChange gets the version of the data that there is now */
    private static void listen(HttpClient client, String address, LongConsumer onChange) {
        client.sendAsync(
                        HttpRequest.newBuilder(URI.create(address + "changes")).build(),
                        HttpResponse.BodyHandlers.ofLines())
                .thenAccept(r -> r.body()
                        .filter(l -> l.matches("data: \\d+"))
                        .forEach(l -> onChange.accept(Long.parseLong(l.substring(6)))));
    }

    @Test
    void nothingListensThereIsExit10AtOnce() {
        TestCluster.run(Dashboard::run, "-b", "localhost:1", "--port", "0").exits(10);
    }

    // ---- In a browser ----

    @Tag("timed")
    @Test
    void thePageFollowsAndSurvivesItsServer() throws Exception {
        Browser.required();
        Path events = folder.resolve("e.jsonl");
        append(events, now(1));
        LivePage first = serve(events, 0);
        int port = URI.create(first.address()).getPort();
        try (Browser browser = new Browser()) {
            browser.viewport(1440, 900, false);
            browser.open(first.address());
            assertEquals("Live", browser.text("#state"));
            append(events, now(2));
            within(
                    browser,
                    Duration.ofSeconds(1),
                    "the second acknowledgement",
                    "return data.runs[0].acks === 2 &&"
                            + " document.querySelector('.checks').textContent === '2 records acknowledged'");
            assertEquals(List.of(), browser.complaints(), "on the console");
            first.close();
            TestCluster.await(
                    "it says that it has ended", () -> browser.text("#state").startsWith("The dashboard stopped at "));
            append(events, now(3));
            serve(events, port);
            within(browser, Duration.ofSeconds(5), "what came meanwhile", "return data.runs[0].acks === 3");
            assertEquals("Live", browser.text("#state"));

            // An open gap is shown too: nothing is acknowledged for three seconds after the fault.
            append(
                    events,
                    text(new PlantedRun(Instant.now(), "en").fault(0, 1, "kill").controller(3, -1, -1)));
            within(
                    browser,
                    Duration.ofSeconds(2),
                    "the open gap",
                    "const g = data.runs[0].gaps; return g.length === 1 && g[0][1] - g[0][0] > 2.9 &&"
                            + " document.querySelector('.faults td[data-label=\"First partition writable\"]')"
                            + "?.textContent === 'not yet'");
        }
    }

    /** Silence after a producer has ended is no outage; silence after the next one has started is. */
    @Tag("timed")
    @Test
    void aProducersEndIsNoGap() throws Exception {
        Browser.required();
        Path events = folder.resolve("e.jsonl");
        Instant begin = Instant.now().minusSeconds(60);
        PlantedRun run = new PlantedRun(begin, "en").producer(0, "start", "p1").producer(0, "start", "p2");
        run.ack(0, 1, 1).producer(9, "end", "p1").producer(10, "start", "p3");
        append(events, text(run));
        LivePage live = serve(events, 0);
        try (Browser browser = new Browser()) {
            browser.viewport(1440, 900, false);
            browser.open(live.address());
            assertEquals(
                    "[[1,10]]", browser.js("return JSON.stringify(data.runs[0].gaps)"), "two of three producers wait");
            run = new PlantedRun(begin, "en").producer(11, "end", "p2").producer(12, "end", "p3");
            append(events, text(run.controller(30, 1, 1)));
            within(
                    browser,
                    Duration.ofSeconds(1),
                    "no gap when all have ended",
                    "return data.runs[0].end > 20 && JSON.stringify(data.runs[0].gaps) === '[]' && !data.runs[0].open");
            append(
                    events,
                    text(new PlantedRun(begin, "en").producer(40, "start", "p4").controller(45, 1, 1)));
            within(
                    browser,
                    Duration.ofSeconds(1),
                    "a gap since the next one began",
                    "return JSON.stringify(data.runs[0].gaps) === '[[40,45]]'");
            assertEquals(List.of(), browser.complaints(), "on the console");
        }
    }

    private static Duration within(Browser browser, Duration limit, String what, String condition) throws Exception {
        long began = System.nanoTime();
        TestCluster.await(
                what + "; the page says " + browser.text("#top"),
                () -> browser.js(condition).equals(true));
        Duration took = Duration.ofNanos(System.nanoTime() - began);
        assertTrue(took.compareTo(limit) <= 0, what + " took " + took.toMillis() + " ms");
        return took;
    }

    @Tag("screen")
    @Test
    void thePageFollowsAClusterThatLosesItsQuorum() throws Exception {
        Browser.required();
        TestCluster.healthy();
        TestCluster.createTopic("followed", "--if-not-exists");
        TestCluster.Child child = TestCluster.child(Dashboard.class, "--port", "0", "--data-dir", TestCluster.DATA);
        try (Browser browser = new Browser()) {
            TestCluster.await("its address", () -> child.text().contains("The dashboard is running."));
            browser.viewport(1440, 900, false);
            browser.open(child.text().lines().findFirst().orElseThrow());
            int first = TestCluster.controller();
            TestCluster.await(
                    "the cluster",
                    () -> browser.text("h1").startsWith("Node " + first + " is the active controller")
                            && browser.text(".nodes").contains("leader"));
            TestCluster.await(
                    "leaders and lag",
                    () -> browser.js("return data.runs[0].partitions.some(p => p.topic === 'followed' &&"
                                    + " p.leader.some(l => l > 0)) && data.runs[0].cluster.nodes.every(n => n.lag"
                                    + " >= 0 && n.state === 'running')")
                            .equals(true));

            assertEquals(0, TestCluster.killNode("controller").code());
            within(
                    browser,
                    Duration.ofSeconds(2),
                    "the dead node",
                    "const n = data.runs[0].cluster.nodes.find(n => n.id === " + first
                            + "); return n.port === 'refuses' && n.state === 'down' &&"
                            + " document.querySelector('.nodes').textContent.includes('refusing connections')");
            TestCluster.await(
                    "the new controller",
                    () -> browser.js("const m = /^Node (.) is the"
                                    + " active/.exec(document.querySelector('h1').textContent); return m != null"
                                    + " && +m[1] !== "
                                    + first)
                            .equals(true));

            int second = TestCluster.controller();
            assertEquals(0, TestCluster.killNode("controller", "--force").code());
            within(
                    browser,
                    Duration.ofSeconds(2),
                    "the loss of the quorum",
                    "return document.querySelector('h1').textContent ==="
                            + " 'The quorum is lost. 1 of 3 voters is responding.'");
            TestCluster.await(
                    "what is frozen",
                    () -> browser.text(".verdict").contains("frozen since ")
                            && browser.text(".nodes").contains("(as of "));

            assertEquals(0, TestCluster.startNode("all").code());
            TestCluster.await("a controller", () -> browser.text("h1").contains("is the active controller"));
            TestCluster.await(
                    "all in sync",
                    () -> browser.text(".verdict").matches("(?s).*(\\d+) of \\1 replicas are in sync.*"));
            assertEquals(Set.of(first, second).size() + 1, browser.number("return data.runs[0].cluster.nodes.length"));
            assertEquals(List.of(), browser.complaints(), "on the console");
        } finally {
            child.interrupt();
        }
    }
}
