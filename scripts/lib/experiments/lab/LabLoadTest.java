package scripts.lib.experiments.lab;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.ClientHints;
import scripts.lib.core.cli.Session;
import scripts.lib.core.connection.Clients;
import scripts.lib.experiments.drill.ShippedFile;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.workload.ProducerFile;
import scripts.lib.steps.perftest.Connector;
import scripts.lib.steps.perftest.Formats;
import scripts.lib.steps.perftest.LoadEvents;
import scripts.lib.steps.perftest.LoadSettings;
import scripts.lib.steps.perftest.LoadSummary;
import scripts.lib.steps.perftest.LoadTest;

/** Runs the lab's load test step, with the options of the original lab. */
public final class LabLoadTest {
    static final String TOPIC = "test_topic";

    static final String DEFAULT_ACKS = "1";

    private static final int UNTHROTTLED = -1;
    private static final int RECORD_BYTES = 1000;
    private static final List<String> DEFAULT_PROPERTIES =
            List.of("batch.size=16384", "acks=" + DEFAULT_ACKS, "linger.ms=50");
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

    /** Returns the lab's own properties that leave the user's file in effect. Idempotence needs acks=all. */
    static List<String> propertiesBeside(Properties file) {
        return DEFAULT_PROPERTIES.stream()
                .filter(pair -> !file.containsKey(pair.split("=")[0]))
                .filter(pair ->
                        !pair.startsWith("acks=") || ProducerFile.acksIn(file).isEmpty())
                .toList();
    }

    void run(long records, ShippedFile shipped) throws Exception {
        List<String> properties = new ArrayList<>(propertiesBeside(shipped.over(cluster.session.client())));
        properties.addAll(shipped.pairs());
        String options = "--topic " + TOPIC + " --num-records " + records + " --throughput " + UNTHROTTLED
                + " --record-size " + RECORD_BYTES
                + (properties.isEmpty() ? "" : " --command-property " + String.join(" ", properties));
        journal.begin(
                journal.text("load.title"), "perf " + options + " --hdr-log " + LATENCY_LOG + " --ledger " + LEDGER);
        journal.ask("load.question");

        LoadSummary summary = send(records, properties);
        journal.line(Formats.summaryLine(summary, ""));
        if (summary.failed() > 0) {
            journal.say("load.failed", summary.failed());
        }

        try (Admin admin = cluster.session.admin()) {
            boolean isReplicated = LoadReplication.await(admin, folder.file(LEDGER), REPLICATION_TIMEOUT);
            journal.say(isReplicated ? "load.replicated" : "load.not-replicated");
        }
        journal.end(journal.text("load.means", summary.recordsPerSec(), summary.mbPerSec()));
    }

    private LoadSummary send(long records, List<String> properties) throws Exception {
        Session connection = cluster.connection("perf", cluster.session.err(), journal::record);
        Clients clients = connection.clients();
        clients.properties().putAll(ClientHints.parse(properties));
        ClientHints.checkSpelling(clients.properties(), connection::say);

        LoadSettings settings = settings(records);
        var events = new LoadEvents(clients, connection.clientFile().orElse(null), settings.pace(), connection::say) {
            @Override
            protected void emit(String type, Map<String, Object> fields) {
                connection.emit(type, fields);
            }
        };

        LoadSummary summary = new LoadTest(new Connector(), clients, settings, events)
                .measure()
                .summary();
        if (summary.interrupted()) {
            throw new InterruptedException();
        }
        if (summary.records() == 0) {
            throw new Cli.Exit(Cli.ALL_FAILED, journal.text("load.nothing"));
        }
        return summary;
    }

    private LoadSettings settings(long records) {
        var recording = new LoadSettings.Recording(
                LoadSettings.Recording.DEFAULT.interval(),
                Optional.of(folder.file(LATENCY_LOG)),
                Optional.of(folder.file(LEDGER)));
        var pace = new LoadSettings.Pace(UNTHROTTLED, records, LoadSettings.Pace.FOREVER, 0, Optional.empty());
        return new LoadSettings(LoadSettings.Workload.of(TOPIC, RECORD_BYTES), pace, recording);
    }
}
