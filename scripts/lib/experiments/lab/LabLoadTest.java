package scripts.lib.experiments.lab;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import scripts.PerfTest;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;

/** Runs the lab's load test step, with the options of the original lab. */
public final class LabLoadTest {
    private static final String OPTIONS =
            " --throughput -1 --record-size 1000 --command-property batch.size=16384 acks=1 linger.ms=50";
    private static final String LATENCY_LOG = "perf.hlog";
    private static final String LEDGER = "load-ledger.jsonl";

    /** This exceeds the 45 s after which, by default, a follower that doesn't catch up has left the ISR. */
    private static final Duration REPLICATION_TIMEOUT = Duration.ofSeconds(60);

    private final ExperimentCluster cluster;
    private final LabJournal journal;
    private final LabFolder folder;

    public LabLoadTest(ExperimentCluster cluster, LabJournal journal, LabFolder folder) {
        this.cluster = cluster;
        this.journal = journal;
        this.folder = folder;
    }

    public void run(String topic, long records) throws Exception {
        String options = "--topic " + topic + " --num-records " + records + OPTIONS;
        journal.begin(
                journal.text("load.title"), "perf " + options + " --hdr-log " + LATENCY_LOG + " --ledger " + LEDGER);
        journal.ask("load.question");

        PerfTest.Summary summary = send(options);
        journal.line(summary.line(""));
        if (summary.failed() > 0) {
            journal.say("load.failed", summary.failed());
        }

        try (Admin admin = cluster.common.admin()) {
            boolean isReplicated = LoadReplication.await(admin, folder.file(LEDGER), REPLICATION_TIMEOUT);
            journal.say(isReplicated ? "load.replicated" : "load.not-replicated");
        }
        journal.end(journal.text("load.means", summary.recordsPerSec(), summary.mbPerSec()));
    }

    private PerfTest.Summary send(String options) throws Exception {
        List<String> args = new ArrayList<>(List.of(options.split(" ")));
        args.addAll(List.of(
                "--hdr-log",
                folder.file(LATENCY_LOG).toString(),
                "--ledger",
                folder.file(LEDGER).toString()));
        PerfTest perf = new PerfTest();
        perf.common.configure(perf, cluster.common.err, journal::record, cluster.reaching(args));

        PerfTest.Summary summary = perf.measure();
        if (summary.interrupted()) {
            throw new InterruptedException();
        }
        if (summary.records() == 0) {
            throw new Cli.Exit(Cli.ALL_FAILED, journal.text("load.nothing"));
        }
        return summary;
    }
}
