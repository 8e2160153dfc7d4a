package scripts.lib.experiments.matrix;

import java.nio.file.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.InterruptException;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Terminal;
import scripts.lib.core.util.Daemons;

/** Does the runs of a matrix one after the other, with a progress bar, and keeps each in the folder. */
public final class MatrixRounds implements AutoCloseable {
    private final MatrixCluster cluster;
    private final MatrixFolder folder;
    private final Terminal screen;
    private final ExecutorService background = Executors.newCachedThreadPool(Daemons.named("matrix"));
    private int brokenOffInARow;

    public MatrixRounds(MatrixCluster cluster, MatrixFolder folder, Terminal screen) {
        this.cluster = cluster;
        this.folder = folder;
        this.screen = screen;
    }

    public void run(List<MatrixRun.Plan> plans, int repeat) throws Exception {
        if (plans.isEmpty()) return;
        deleteLeftovers();
        long began = System.nanoTime();
        for (MatrixRun.Plan plan : plans) {
            int done = plans.indexOf(plan);
            double share = (double) done / plans.size();
            String left = done == 0 ? "" : ", " + Terminal.left(share, (System.nanoTime() - began) / 1e9);
            cluster.say(
                    "[%d of %d%s] Testing %s (run %d of %d)",
                    done + 1, plans.size(), left, plan.cell(), plan.number(), repeat);
            Future<?> bar = background.submit(() -> drawBar(done, plans.size(), began));
            try {
                keep(runOrRestart(plan));
            } finally {
                bar.cancel(true);
            }
            cluster.requireRestarts();
        }
        screen.clear();
    }

    @Override
    public void close() {
        background.shutdownNow();
    }

    /** Draws until it is interrupted. The duration of a run is known only from those before it. */
    private Void drawBar(int done, int all, long began) throws InterruptedException {
        long start = System.nanoTime();
        double before = (start - began) / 1e9;
        double each = before / done;
        while (screen.isOn()) {
            double now = (System.nanoTime() - start) / 1e9;
            double share = (done + Math.min(0.99, now / each)) / all;
            String left = done == 0 ? "? left" : Terminal.left(share, before + Math.min(now, each));
            screen.bar(
                    (double) done / all,
                    String.format(Locale.ROOT, "%d of %d done, %.0f s into this run, %s", done, all, now, left));
            Thread.sleep(250);
        }
        return null;
    }

    /**
     * Does a run. When it breaks off, a cluster of its own is replaced by a new one for the next run. The second
     * failure in a row ends the matrix, as does the first on a cluster that was found.
     */
    private MatrixRun runOrRestart(MatrixRun.Plan plan) throws Exception {
        long began = System.nanoTime();
        try {
            MatrixRun run = new MatrixTrial(cluster, folder, plan, background).run();
            brokenOffInARow = 0;
            return run;
        } catch (Exception e) {
            if (!cluster.isOwn() || isInterrupt(e) || ++brokenOffInARow > 1) throw e;
            String why = Cli.reason(e);
            cluster.say("   Aborting this run and restarting the cluster after an error: %s", Cli.printable(why));
            cluster.restart(plan.cell().timeouts());
            return MatrixRun.brokenOff(plan, why, (System.nanoTime() - began) / 1_000_000);
        }
    }

    /** Returns whether Ctrl-C is the cause: it must not start anything. */
    private static boolean isInterrupt(Throwable e) {
        return Thread.currentThread().isInterrupted()
                || Stream.iterate(e, Objects::nonNull, Throwable::getCause)
                        .anyMatch(
                                cause -> cause instanceof InterruptedException || cause instanceof InterruptException);
    }

    private void keep(MatrixRun run) throws Exception {
        folder.add(run);
        cluster.emit(run);
        run.describe().forEach(line -> cluster.say("   %s", line));
    }

    /**
     * Deletes the topics of killed runs of this folder, whose ledgers name them. A topic of another folder may belong
     * to a matrix that is still running.
     */
    private void deleteLeftovers() throws Exception {
        try (Admin admin = cluster.admin()) {
            Set<String> topics = admin.listTopics().names().get();
            for (Map.Entry<String, Path> left : folder.leftLedgers().entrySet()) {
                String topic = left.getKey();
                if (topics.remove(topic))
                    admin.deleteTopics(List.of(topic)).all().get();
                Files.delete(left.getValue());
                cluster.say("Cleaned up the topic %s and its ledger, which an earlier run left behind.", topic);
            }
            topics.removeIf(topic -> !topic.matches(MatrixFolder.TOPIC + "[0-9a-z]{8,9}"));
            topics.forEach(topic -> cluster.say(
                    "Topic %s belongs to another failover-matrix process, which was killed or is still running. The"
                            + " topic won't be deleted.",
                    topic));
        }
    }
}
