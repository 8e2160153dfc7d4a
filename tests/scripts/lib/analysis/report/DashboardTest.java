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
import support.Ports;
import support.TestCluster;

/**
 * Checks the live page: who may read it, that it follows its files, and that it serves many readers and drops slow
 * ones; in a browser, that it survives a restart of its server.
 */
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
        return ack(Instant.now(), seq);
    }

    private static String ack(Instant at, int seq) throws IOException {
        return text(new PlantedRun(at, "en").ack(0, -0.001234, 0).with("seq", seq));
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
                    .write((method + " " + uri.getPath() + path.substring(1) + " HTTP/1.1\r\nHost: " + host
                                    + "\r\nConnection: close\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
        }
    }

    @Test
    void itAnswersOnlyOnLoopbackUnderItsOwnName() throws Exception {
        String address = serve(folder.resolve("e.jsonl"), 0).address();
        String port = String.valueOf(URI.create(address).getPort());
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
    @Tag("slow")
    @Test
    void verdictAppearsWhenNoFurtherStepStarts() throws Exception {
        String liveHeadline = "data-now";
        assertTrue(json(serveCheckedLab("recent.jsonl", Instant.now())).contains(liveHeadline));

        // This lab has ten seconds left, so the dashboard must notice its end without a new event.
        String address = serveCheckedLab("ending.jsonl", Instant.now().minusSeconds(60));

        TestCluster.await("the end of the run", () -> !json(address).contains(liveHeadline));
    }

    /** Serves a lab whose only step takes ten seconds, and returns the dashboard's address. */
    private String serveCheckedLab(String fileName, Instant start) throws IOException {
        PlantedRun lab = new PlantedRun(start, "en")
                .phase(0, "Check the delivery", "start")
                .delivery("pass", 100, 0)
                .phase(10, "Check the delivery", "end");
        return serve(Files.writeString(folder.resolve(fileName), text(lab)), 0).address();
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

    @Tag("slow")
    @Test
    void followsAGrowingFile() throws Exception {
        Path events = folder.resolve("e.jsonl"); // does not exist yet
        String address = serve(events, 0).address();
        BlockingQueue<String> told = new LinkedBlockingQueue<>();
        HTTP.sendAsync(
                        HttpRequest.newBuilder(URI.create(address + "changes")).build(),
                        HttpResponse.BodyHandlers.ofLines())
                .thenAccept(r -> r.body().filter(l -> l.startsWith("data: ")).forEach(told::add));
        String before = told.take();
        String line = now(1);
        append(events, line.substring(0, 30)); // half a line is ignored
        Thread.sleep(400); // longer than the poll interval
        assertEquals(0L, ((Number) data(address).get("events")).longValue());
        append(events, line.substring(30));
        TestCluster.await("a new version", () -> told.stream().anyMatch(version -> !version.equals(before)));
        Map<?, ?> one = data(address);
        assertEquals(
                List.of(1, 0.0),
                List.of(one.get("acks"), ((Number) one.get("end")).doubleValue()),
                "time begins with the first event");
        Files.writeString(events, now(7)); // the file starts over
        append(events, now(8));
        TestCluster.await(
                "what is in the file that began anew",
                () -> ((Number) data(address).get("acks")).intValue() >= 2);
    }

    @Tag("slow")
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
            for (int i = 0; i < 20; i++) {
                long before = Collections.max(heard.values());
                append(events, now(i));
                TestCluster.await(
                        "each is told of each change",
                        () -> heard.values().stream().allMatch(version -> version > before));
                assertEquals(3_001 + i, data(address).get("events"));
            }
            for (Socket socket : slow) TestCluster.await("a slow reader is dropped", () -> isDropped(socket));
        } finally {
            child.interrupt();
        }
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

    @Tag("slow")
    @Test
    void thePageFollowsAndSurvivesItsServer() throws Exception {
        Browser.required();
        Path events = folder.resolve("e.jsonl");
        // The events lie in the future, so the page's clock stays at the last one however slow the test is.
        Instant start = Instant.now().plusSeconds(3600);
        append(events, ack(start, 1));
        int port = Ports.reserve();
        LivePage first = serve(events, port);
        try (Browser browser = new Browser()) {
            browser.viewport(1440, 900, false);
            browser.open(first.address());
            TestCluster.await("the connection", () -> browser.text("#state").equals("Live"));
            append(events, ack(start.plusMillis(100), 2));
            awaitOnPage(
                    browser,
                    "the second acknowledgement",
                    "return data.runs[0].acks === 2 &&"
                            + " document.querySelector('.checks').textContent === '2 records acknowledged'");
            assertEquals(List.of(), browser.complaints(), "on the console");
            first.close();
            TestCluster.await(
                    "it says that it has ended", () -> browser.text("#state").startsWith("The dashboard stopped at "));
            append(events, ack(start.plusMillis(200), 3));
            serve(events, port);
            awaitOnPage(browser, "what came meanwhile", "return data.runs[0].acks === 3");
            TestCluster.await("the connection", () -> browser.text("#state").equals("Live"));

            // An open gap is shown too: nothing is acknowledged for three seconds after the fault.
            PlantedRun stalled = new PlantedRun(start.plusMillis(300), "en")
                    .fault(0, 1, "kill")
                    .controller(3, -1, -1);
            append(events, text(PlantedStall.lasting(stalled, "resilient-producer", 0, 3)));
            awaitOnPage(
                    browser,
                    "the open gap",
                    "const g = data.runs[0].gaps; return g.length === 1 && g[0][1] - g[0][0] > 2.9 &&"
                            + " document.querySelector('.faults td[data-label=\"First partition writable\"]')"
                            + "?.textContent === 'not yet'");
        }
    }

    /** Silence after a producer has ended is no outage; a stall that the next one reports is. */
    @Tag("slow")
    @Test
    void aProducersEndIsNoGap() throws Exception {
        Browser.required();
        Path events = folder.resolve("e.jsonl");
        Instant begin = Instant.now().minusSeconds(60);
        PlantedRun run = new PlantedRun(begin, "en").producer(0, "start", "p1").producer(0, "start", "p2");
        run.ack(0, 1, 1).producer(9, "end", "p1").producer(10, "start", "p3");
        append(events, text(PlantedStall.lasting(run, "resilient-producer", 1, 10)));
        LivePage live = serve(events, 0);
        try (Browser browser = new Browser()) {
            browser.viewport(1440, 900, false);
            browser.open(live.address());
            assertEquals("[[1,10]]", browser.js("return JSON.stringify(data.runs[0].gaps)"), "a producer waits");
            run = new PlantedRun(begin, "en").producer(11, "end", "p2").producer(12, "end", "p3");
            PlantedStall.lasting(run, "resilient-producer", 1, 12).with("number", 2, "last", true);
            run.with("from", run.ts(10), "ms", 2000, "acknowledged", List.of());
            append(events, text(run.controller(30, 1, 1)));
            awaitOnPage(
                    browser,
                    "a gap that ends with the last producer",
                    "return data.runs[0].end > 20 && JSON.stringify(data.runs[0].gaps) === '[[1,12]]'");
            run = new PlantedRun(begin, "en").producer(40, "start", "p4");
            PlantedStall.lasting(run, "resilient-producer", 40, 45).with("writer", "w2");
            append(events, text(run.with("from", run.ts(40), "ms", 5000, "acknowledged", List.of())));
            awaitOnPage(
                    browser,
                    "a gap since the next one began",
                    "return JSON.stringify(data.runs[0].gaps) === '[[1,12],[40,45]]'");
            assertEquals(List.of(), browser.complaints(), "on the console");
        }
    }

    private static void awaitOnPage(Browser browser, String what, String condition) throws Exception {
        TestCluster.await(
                what + "; the page says " + browser.text("#top"),
                () -> browser.js(condition).equals(true));
    }
}
