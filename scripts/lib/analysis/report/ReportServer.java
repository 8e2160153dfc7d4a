package scripts.lib.analysis.report;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.PageEvent;
import scripts.lib.core.util.Daemons;

/** Serves runs until Ctrl-C, for {@code report --serve} and {@code dashboard}. */
public final class ReportServer {
    private ReportServer() {}

    /**
     * Follows the runs' files and stdin, and returns the command's exit code.
     *
     * @param onceServed runs when the page is reachable, and may start further sources of events
     */
    public static int serve(List<ReportRun> runs, int port, Cli.Common common, Runnable onceServed) throws IOException {
        try (LivePage page = new LivePage(runs, port)) {
            common.emitAs("report", new PageEvent(page.address(), runs.size(), 0, 0));
            if (!common.json) {
                common.out.println(page.address());
            }
            runs.forEach(run -> run.warn(common));
            runs.stream().filter(run -> run.stdin != null).forEach(ReportServer::followStdin);
            onceServed.run();

            common.say("The dashboard is running. Press Ctrl-C to stop it.");
            new CountDownLatch(1).await();
            return Cli.OK;
        } catch (InterruptedException e) {
            long events = runs.stream().mapToLong(ReportRun::events).sum();
            common.say(
                    "The dashboard stopped after reading %s from %s.",
                    Quantity.plain(events, "event"), Quantity.plain(runs.size(), "run"));
            return Cli.INTERRUPTED;
        }
    }

    private static void followStdin(ReportRun run) {
        Daemons.start("stdin", () -> {
            try {
                run.readStdin();
            } catch (IOException | Cli.Exit e) {
                run.note("note.stdin-failed", e.getMessage());
            }
        });
    }
}
