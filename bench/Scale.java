///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 25+
//SOURCES ../tests/AllTests.java
//DESCRIPTION Measures the checks, the analyses, the HTML report and the dashboard on large inputs

package bench;

import java.io.BufferedWriter;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import org.opentest4j.TestAbortedException;
import scripts.Outages;
import scripts.Report;
import scripts.lib.checks.delivery.ScaleTest;
import scripts.lib.cluster.logs.LogExplainer;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.util.Daemons;
import support.Browser;
import support.PlantedEvents;
import support.TestCluster;

/**
 * Prints how long kraft-lab takes for large synthetic inputs. It needs no cluster, and it skips the browser's figures
 * if Chromium isn't installed.
 *
 * <pre>./jbang bench/Scale.java</pre>
 */
class Scale {
    private static final Instant START = Instant.parse("2026-11-23T12:00:00Z");
    private static final int LEDGER_RECORDS = 10_000_000;
    private static final int LOG_LINES = 60_000;
    private static final int ACK_INTERVAL_MS = 100;
    private static final int ACKS_PER_DAY = 864_000;
    private static final int ACKS_PER_FAULT = 2_880;
    private static final int DASHBOARD_ACKS = 3_000;
    private static final int DASHBOARD_READERS = 50;
    private static final int DASHBOARD_CHANGES = 20;

    public static void main(String... args) throws Exception {
        Path day = writeEvents("day.jsonl", ACKS_PER_DAY);
        Path report = TestCluster.HOME.resolve("day.html");

        System.out.println("check-delivery, 10,000,000 records with planted anomalies:");
        ScaleTest.main(String.valueOf(LEDGER_RECORDS));
        time("explanation of 60,000 log lines", Scale::explainLog);
        time("outages, 864,000 acks and 300 faults", () -> run(Outages::run, day.toString()));
        time("report, the same events", () -> run(Report::run, day.toString(), "--out", report.toString()));

        measureDashboard(writeEvents("live.jsonl", DASHBOARD_ACKS));
        measureBrowser(report);
    }

    private static TestCluster.Run run(TestCluster.Script script, String... args) {
        return TestCluster.run(script, args).exits(0);
    }

    private static void time(String label, Callable<?> work) throws Exception {
        long startNanos = System.nanoTime();
        work.call();
        print(label, millisSince(startNanos), "ms");
    }

    private static double millisSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e6;
    }

    private static void print(String label, double value, String unit) {
        System.out.printf(Locale.ROOT, "%-48s %,7.0f %s%n", label, value, unit);
    }

    private static Path writeEvents(String fileName, int ackCount) throws IOException {
        Path file = TestCluster.HOME.resolve(fileName);
        try (BufferedWriter out = Files.newBufferedWriter(file)) {
            for (int seq = 1; seq <= ackCount; seq++) {
                out.write(ack(seq));
                if (seq % ACKS_PER_FAULT == ACKS_PER_FAULT / 2) {
                    out.write(event(seq, "'type':'fault','node':1,'mode':'kill'"));
                } else if (seq % ACKS_PER_FAULT == 0) {
                    out.write(event(seq, "'type':'restored','node':1"));
                }
            }
        }
        return file;
    }

    private static String ack(int seq) {
        return event(seq, "'type':'ack','topic':'t','latencyUs':5000,'seq':" + seq + ",'partition':" + seq % 8);
    }

    private static String event(int seq, String fields) {
        String time = PlantedEvents.UTC.format(START.plusMillis((long) seq * ACK_INTERVAL_MS));
        return ("{'ts':'" + time + "','source':'bench'," + fields + "}\n").replace('\'', '"');
    }

    /** Each line changes the in-sync replicas of one of 50 partitions. */
    private static int explainLog() {
        LogExplainer explainer = new LogExplainer(Messages.of("en", LogExplainer.BUNDLE));
        for (int i = 0; i < LOG_LINES; i++) {
            String time = START.plusSeconds(i).toString().replace("Z", ".000Z");
            String isr = i / 50 % 2 == 0 ? "1, 2" : "1, 2, 3";
            explainer.read(time + " x INFO state.change.logger - [Broker id=1] Skipped the become-leader state change"
                    + " for orders-" + i % 50 + " with topic id Some(x), partition registration PartitionRegistration("
                    + "replicas=[1, 2, 3], directories=[x], isr=[" + isr + "], removingReplicas=[], leader=1) since it"
                    + " is already the leader");
        }
        return explainer.sentences().size();
    }

    private static void measureDashboard(Path events) throws Exception {
        TestCluster.Child dashboard = TestCluster.child(Report.class, events.toString(), "--serve", "--port", "0");
        try {
            TestCluster.await("the dashboard", () -> dashboard.text().contains("The dashboard is running."));
            String address = dashboard.text().lines().findFirst().orElseThrow();
            HttpClient client = HttpClient.newHttpClient();
            Semaphore notifications = connectReaders(client, address);

            Duration cpuBefore = cpuTime(dashboard);
            long startNanos = System.nanoTime();
            double slowestMs = 0;
            for (int change = 1; change <= DASHBOARD_CHANGES; change++) {
                long changeNanos = System.nanoTime();
                Files.writeString(events, ack(DASHBOARD_ACKS + change), StandardOpenOption.APPEND);
                notifications.acquire(DASHBOARD_READERS);
                client.send(get(address + "data"), BodyHandlers.discarding());
                slowestMs = Math.max(slowestMs, millisSince(changeNanos));
            }

            double cpuShare = cpuTime(dashboard).minus(cpuBefore).toMillis() / millisSince(startNanos);
            print("dashboard with 50 readers, slowest update", slowestMs, "ms");
            print("dashboard with 50 readers, CPU", 100 * cpuShare, "% of a core");
        } finally {
            dashboard.interrupt();
        }
    }

    /** Returns a semaphore that gains a permit whenever one of the readers learns of a new version. */
    private static Semaphore connectReaders(HttpClient client, String address) throws InterruptedException {
        Semaphore notifications = new Semaphore(0);
        for (int i = 0; i < DASHBOARD_READERS; i++) {
            client.sendAsync(get(address + "changes"), BodyHandlers.ofLines())
                    .thenAcceptAsync(
                            response -> response.body()
                                    .filter(line -> line.startsWith("data: "))
                                    .distinct()
                                    .forEach(version -> notifications.release()),
                            task -> Daemons.start("reader", task));
        }

        notifications.acquire(DASHBOARD_READERS);
        return notifications;
    }

    private static HttpRequest get(String url) {
        return HttpRequest.newBuilder(URI.create(url)).build();
    }

    private static Duration cpuTime(TestCluster.Child child) {
        return child.process().info().totalCpuDuration().orElse(Duration.ZERO);
    }

    private static void measureBrowser(Path report) throws Exception {
        try {
            Browser.required();
        } catch (TestAbortedException missing) {
            System.out.println(missing.getMessage());
            return;
        }

        try (Browser browser = new Browser()) {
            browser.viewport(1440, 900, false);
            // The first page also pays for the start of the browser.
            browser.open(report.toUri().toString());
            browser.open(report.toUri().toString());

            double drawMs = browser.number("return +document.documentElement.dataset.ready");
            print("browser, drawing the report", drawMs, "ms");

            double zoomMs = browser.number("""
                const start = performance.now();
                zoom(3600, 7200);
                return new Promise(done => requestAnimationFrame(() => setTimeout(done)))
                    .then(() => performance.now() - start);
                """);
            print("browser, zooming to one hour", zoomMs, "ms");
        }
    }
}
