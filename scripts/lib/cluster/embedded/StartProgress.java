package scripts.lib.cluster.embedded;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import scripts.lib.core.cli.MaskedStream;
import scripts.lib.core.cli.StatusArea;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.util.Daemons;
import scripts.lib.core.util.Reporter;

/** Shows how many nodes are up while a cluster starts. It writes nothing unless stderr is a terminal. */
final class StartProgress implements AutoCloseable {
    private static final long REDRAW_INTERVAL_MS = 250;

    private final Reporter reporter;
    private final PrintWriter originalErr;
    private final StatusArea area;
    private final long startNanos = System.nanoTime();
    private volatile List<Integer> ports = List.of();
    private volatile boolean isClosed;

    private StartProgress(Reporter reporter, StatusArea area) {
        this.reporter = reporter;
        this.area = area;
        originalErr = reporter.err();
    }

    /** Starts drawing. Until the progress is closed, the command's warnings appear above it. */
    static StartProgress show(Reporter reporter) {
        boolean mayDraw = MaskedStream.isStandardError(reporter.err()) && !reporter.isJson();
        StatusArea area = mayDraw ? StatusArea.on(StatusArea.ERR) : StatusArea.none();
        StartProgress progress = new StartProgress(reporter, area);

        if (area.isOn()) {
            reporter.redirectNotices(area.writerAbove(StatusArea.ERR, line -> TerminalWidth.wrap(line, area.width())));
            Daemons.start("start-progress", progress::drawUntilClosed);
        }
        return progress;
    }

    /** Sets the ports to watch. A node counts as up when its port accepts connections. */
    void watch(List<Integer> nodePorts) {
        ports = nodePorts;
    }

    private void drawUntilClosed() {
        try {
            while (!isClosed) {
                area.draw(List.of(line()));
                Thread.sleep(REDRAW_INTERVAL_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private String line() {
        String elapsed = " (" + Duration.ofNanos(System.nanoTime() - startNanos).toSeconds() + " s)";
        List<Integer> watched = ports;
        if (watched.isEmpty()) {
            return "Preparing the cluster" + elapsed;
        }

        long upCount = watched.stream().filter(LocalNode::isOpen).count();
        String verb = upCount == 1 ? " is up" : " are up";
        return "Starting the nodes: " + upCount + " of " + watched.size() + verb + elapsed;
    }

    /** Erases the progress line. */
    @Override
    public void close() {
        isClosed = true;
        area.close();
        reporter.redirectNotices(originalErr);
    }
}
