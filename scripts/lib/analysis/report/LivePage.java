package scripts.lib.analysis.report;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.GZIPOutputStream;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.core.util.Daemons;

/**
 * Serves the page over HTTP on loopback. One thread looks for new events four times a second, however many readers
 * there are; a reader only hears that there is something new, and asks for it when it is ready, so that none has a
 * queue; the answer is made once for all. A reader that takes nothing for five seconds is dropped.
 */
public final class LivePage implements Closeable {
    private static final int MOST_READERS = 200;
    private static final long PATIENCE_MS = 5_000;
    private static final long POLL_INTERVAL_MS = 250;
    private static final long GOODBYE_MS = 1_000;
    private static final byte[] LOOPBACK = {127, 0, 0, 1};

    private final List<ReportRun> runs;
    private final PageAccess access;
    private final HttpServer server;
    private final Thread poll;
    private final AtomicInteger readers = new AtomicInteger();
    private final Map<HttpExchange, Long> writingSince = new ConcurrentHashMap<>();
    private long version = 1;
    private long versionOfRuns = -1;
    private long versionOfJson;
    private byte[] zippedJson;
    /** The page as of the latest poll, or null if no reader has requested it since. */
    private byte[] html;

    private String finalJson;
    /** When the runs were last read, by System.nanoTime(): on a busy machine, later than was meant. */
    private volatile long readAt;

    private volatile boolean isClosing;

    public LivePage(List<ReportRun> runs, int port) throws IOException {
        this(runs, port, "--port");
    }

    /** Throws an Exit when the port is taken or is not a port. @param option by which the user names another */
    public LivePage(List<ReportRun> runs, int port, String option) throws IOException {
        this(runs, port, option, PageAccess.ofThisSystem());
    }

    LivePage(List<ReportRun> runs, int port, String option, PageAccess access) throws IOException {
        this.runs = runs;
        this.access = access;
        server = bind(port, option);
        server.createContext("/", this::answer);
        server.setExecutor(Executors.newCachedThreadPool(Daemons.named("page")));
        update();
        server.start();
        poll = Daemons.start("poll", this::poll);
    }

    private static HttpServer bind(int port, String option) throws IOException {
        try {
            return HttpServer.create(new InetSocketAddress(InetAddress.getByAddress("localhost", LOOPBACK), port), 50);
        } catch (BindException e) {
            throw new Cli.Exit(
                    1,
                    "Port " + port + " is already in use. Choose another port with " + option
                            + ", or use 0 for any free port.");
        } catch (IllegalArgumentException e) {
            throw new Cli.Exit(2, "Port " + port + " isn't valid. Choose a port from 0 to 65535.");
        }
    }

    public String address() {
        return "http://127.0.0.1:" + port() + access.rootPath();
    }

    private int port() {
        return server.getAddress().getPort();
    }

    /** Ends it. Readers get the last state first, and hear that it is the last. */
    @Override
    public void close() {
        poll.interrupt();
        update();
        sayGoodbye();
        server.stop(0);
    }

    private synchronized void sayGoodbye() {
        isClosing = true;
        notifyAll();
        long end = System.currentTimeMillis() + GOODBYE_MS;
        try {
            for (long left = GOODBYE_MS; left > 0 && readers.get() > 0; left = end - System.currentTimeMillis()) {
                wait(left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void readerLeft() {
        readers.decrementAndGet();
        notifyAll();
    }

    private void poll() {
        try {
            while (true) {
                Thread.sleep(POLL_INTERVAL_MS);
                update();
            }
        } catch (InterruptedException closed) {
            // the end
        }
    }

    /** Reads what is new, which makes another version, and drops readers that are too slow. */
    private void update() {
        long began = System.nanoTime();
        long sum = 0;
        for (ReportRun run : runs) {
            try {
                run.readNew();
            } catch (IOException e) {
                run.note("note.unreadable", OwnFiles.reason(e));
            }
            sum += run.version();
        }
        announce(sum);
        readAt = began;
        writingSince.forEach((exchange, since) -> {
            if (System.currentTimeMillis() - since > PATIENCE_MS) {
                writingSince.remove(exchange);
                exchange.close();
            }
        });
    }

    private synchronized void announce(long newVersionOfRuns) {
        // The page expires with every poll, because the version doesn't cover the runs' notes.
        html = null;
        if (newVersionOfRuns != versionOfRuns) {
            versionOfRuns = newVersionOfRuns;
            version++;
            notifyAll();
        }
    }

    /** Waits for another version, or a second. */
    @SuppressWarnings("WaitNotInLoop") // woken early, it returns the version that the page knows
    private synchronized long nextVersion(long known) throws InterruptedException {
        if (known == version && !isClosing) wait(1_000);
        return version;
    }

    private synchronized byte[] zippedJson() throws IOException {
        if (versionOfJson != version) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (OutputStream gzip = new GZIPOutputStream(bytes)) {
                gzip.write(ReportPage.liveJson(runs).getBytes(StandardCharsets.UTF_8));
            }
            zippedJson = bytes.toByteArray();
            versionOfJson = version;
        }
        return zippedJson;
    }

    /** Builds the page at most once per poll, however many readers request it. */
    private synchronized byte[] html() throws IOException {
        if (html == null) {
            html = ReportPage.liveHtml(runs).getBytes(StandardCharsets.UTF_8);
        }
        return html;
    }

    /** Builds the last state once, because all readers must receive it before the server stops. */
    private synchronized String finalJson() throws IOException {
        if (finalJson == null) {
            finalJson = ReportPage.liveJson(runs);
        }
        return finalJson;
    }

    // ---- Answers ----

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            exchange.getResponseHeaders().set("Cache-Control", "no-store");
            exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
            exchange.getResponseHeaders().set("Referrer-Policy", "no-referrer");
            // A foreign page whose host name resolves to 127.0.0.1 still sends that name.
            if (!isOurName(String.valueOf(exchange.getRequestHeaders().getFirst("Host")), port())) {
                text(exchange, 403, "The Host header doesn't match this server. Open the URL shown in the terminal.");
                return;
            }

            Optional<String> path = access.admit(exchange, runs);
            if (path.isEmpty()) {
                text(exchange, 403, access.refusal());
                return;
            }

            switch (path.get()) {
                case "/" -> get(exchange, this::page);
                case "/data" -> get(exchange, this::data);
                case "/changes" -> get(exchange, this::changes);
                default -> text(exchange, 404, "This page doesn't exist.");
            }
        } finally {
            writingSince.remove(exchange);
        }
    }

    /** Browsers leave out HTTP's own port. */
    static boolean isOurName(String host, int port) {
        String address = host.contains(":") ? host : host + ":80";
        return List.of("127.0.0.1:" + port, "localhost:" + port).contains(address);
    }

    private void get(HttpExchange exchange, HttpHandler answer) throws IOException {
        if (exchange.getRequestMethod().equals("GET")) {
            answer.handle(exchange);
        } else {
            text(exchange, 405, "This server accepts only GET requests.");
        }
    }

    private void page(HttpExchange exchange) throws IOException {
        send(exchange, 200, "text/html; charset=utf-8", html());
    }

    private void data(HttpExchange exchange) throws IOException {
        long ago = Duration.ofNanos(System.nanoTime() - readAt).toMillis();
        exchange.getResponseHeaders().set("Content-Encoding", "gzip");
        exchange.getResponseHeaders().set("Read-Ago", "" + ago); // milliseconds
        send(exchange, 200, "application/json", zippedJson());
    }

    private void text(HttpExchange exchange, int code, String text) throws IOException {
        send(exchange, code, "text/plain; charset=utf-8", (text + "\n").getBytes(StandardCharsets.UTF_8));
    }

    private void send(HttpExchange exchange, int code, String type, byte[] body) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", type);
        writingSince.put(exchange, System.currentTimeMillis());
        exchange.sendResponseHeaders(code, body.length);
        exchange.getResponseBody().write(body);
    }

    private void changes(HttpExchange exchange) throws IOException {
        if (readers.incrementAndGet() > MOST_READERS) {
            readers.decrementAndGet();
            text(exchange, 503, "The dashboard has too many open connections. Close other tabs and try again.");
            return;
        }
        try {
            sendVersions(exchange);
        } catch (InterruptedException closed) {
            // the end
        } finally {
            readerLeft();
        }
    }

    /**
     * Sends server-sent events: the version, when there is another, or every second as a sign of life; and the last
     * data, which nobody could fetch any more.
     */
    private void sendVersions(HttpExchange exchange) throws IOException, InterruptedException {
        exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
        exchange.sendResponseHeaders(200, 0);
        long known = 0;
        boolean isLast = false;
        try (OutputStream out = exchange.getResponseBody()) {
            while (!isLast) {
                known = nextVersion(known);
                writingSince.put(exchange, System.currentTimeMillis());
                isLast = isClosing;
                String event = isLast ? "event: end\ndata: " + finalJson() : "data: " + known;
                out.write(("retry: 500\n" + event + "\n\n").getBytes(StandardCharsets.UTF_8));
                out.flush();
                writingSince.remove(exchange);
            }
        }
    }
}
