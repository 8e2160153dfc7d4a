package scripts.lib.experiments.lab;

import java.io.IOException;
import java.nio.file.Path;
import java.util.*;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.*;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.parsed.RunEvent;
import scripts.lib.core.writes.Stall;
import scripts.lib.experiments.drill.ShippedFile;
import scripts.lib.experiments.drill.ShippedFileReader;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.Rig;
import scripts.lib.experiments.engine.ScenarioWireFaults;
import scripts.lib.experiments.engine.Workload;
import scripts.lib.experiments.engine.Writing;
import scripts.lib.experiments.workload.AckHistory;
import scripts.lib.experiments.workload.BuiltInProducer;
import scripts.lib.experiments.workload.ProducerFile;
import scripts.lib.experiments.workload.ProducingClient;
import scripts.lib.experiments.workload.ProgramCommand;
import scripts.lib.experiments.workload.ProgramReport;
import scripts.lib.experiments.workload.UserProducer;
import scripts.lib.faults.model.RequestFault;
import scripts.lib.faults.wire.WireFault;
import scripts.lib.steps.resilientproducer.SendSummary;

/** The steps of the producer that runs while nodes are broken, and what its acknowledgements say about an outage. */
public final class LabProducer implements Workload, Writing, RequestFault.Proxied {
    static final String TOPIC = "critical_data";

    /**
     * @param program the user's producer, or null for the built-in one
     * @param isWitnessed whether the scenario injects wire faults into the producer's traffic
     */
    record Config(ProgramCommand program, double rate, String acks, boolean isWitnessed) {}

    private final ExperimentCluster cluster;
    private final LabJournal journal;
    private final Config config;
    private final Path ledger;
    private final ExecutorService background;
    private final AckHistory ackHistory = new AckHistory(TOPIC);
    final ScenarioWireFaults wireFaults;
    private volatile int sendErrors;
    private boolean isEndSaid;
    ShippedFile shipped = ShippedFile.NONE;

    /** Is there as soon as its step begins. */
    ProducingClient client;

    /** Receives the producer's summary once it has stopped. */
    Consumer<SendSummary> onStop = summary -> {};

    LabProducer(Rig rig, Config config, Path ledger, ExecutorService background) {
        cluster = rig.cluster();
        journal = rig.journal();
        this.config = config;
        this.ledger = ledger;
        this.background = background;
        wireFaults = new ScenarioWireFaults(journal);
        journal.follow(ackHistory::accept);
        journal.follow(this::seen);
    }

    private synchronized void seen(RunEvent event) {
        if (event instanceof RunEvent.SendError) {
            sendErrors++;
        }
    }

    @Override
    public void start() throws Exception {
        if (config.program == null) {
            beginOwn();
        } else {
            beginProgram();
        }
    }

    /** Returns nothing for the user's program. */
    Optional<Map<String, String>> tuning() throws IOException {
        if (config.program != null) {
            return Optional.empty();
        }

        Properties effective = shipped.over(cluster.session.client());
        effective.put("enable.idempotence", String.valueOf(ProducerFile.isIdempotent(effective, config.acks)));
        effective.put("acks", config.acks);
        return Optional.of(ShippedFileReader.tuningIn(ShippedFile.Kind.PRODUCER, effective));
    }

    private void beginOwn() throws Exception {
        double rate = config.rate;
        Properties file = shipped.over(cluster.session.client());
        boolean isIdempotent = ProducerFile.isIdempotent(file, config.acks);
        boolean isDefault = config.acks.equals(ProducerFile.acksIn(file).orElse("all"));
        String options = "--rate " + LabJournal.plain(rate) + (isDefault ? "" : " --acks " + config.acks);
        String command = "resilient-producer " + options + " --ledger ledger.jsonl" + shipped.asOptions();
        journal.begin(journal.text("producer.title"), command);
        journal.ask("producer.question");
        BuiltInProducer own = new BuiltInProducer(
                cluster, new BuiltInProducer.Load(TOPIC, rate, ledger, config.acks, isIdempotent, config.isWitnessed));
        own.runId = journal.identity.runId();
        own.properties = shipped.applied();
        client = own;
        client.start(background);
        String withoutIdempotence = config.acks.equals("all") ? "producer.each-acks-all" : "producer.each-acks-1";
        journal.say(
                isIdempotent ? "producer.each" : withoutIdempotence,
                LabJournal.plain(1000 / rate),
                client.partitions());
        journal.end(journal.text("producer.means"));
    }

    private void beginProgram() throws Exception {
        journal.begin(journal.text("program.title"), config.program.line());
        journal.ask("program.question");
        client = new UserProducer(cluster, config.program, TOPIC, ledger, ledger.resolveSibling("producer.log"));
        client.start(background);
        journal.say("program.writes", client.partitions(), TOPIC, client.acknowledged());
        journal.line(report().orElseThrow().describeSettings());
        journal.end(journal.text("program.means"));
    }

    @Override
    public void injectWireFault(WireFault fault) {
        wireFaults.add(client.hurt(fault));
        journal.say("wire.begins", fault.text());
    }

    @Override
    public void awaitLateRequest() throws InterruptedException {
        wireFaults.awaitLateRequest();
    }

    @Override
    public void stop() throws Exception {
        String command = config.program == null ? "Ctrl-C" : "kill -TERM";
        journal.begin(journal.text("stop.title"), command);
        journal.ask("stop.question");
        sayEnd();
        wireFaults.reportHits();
        wireFaults.stop();
        SendSummary sent = client.stop();
        wireFaults.evaluate();
        if (client instanceof UserProducer own) {
            journal.producerSoftware = own.software();
        }
        if (config.program == null) {
            journal.say("stop.sent", sent.sent(), sent.acknowledged(), sent.failed(), sent.indeterminate());
        } else {
            journal.say("program.stopped", sent.acknowledged(), sent.errors());
        }
        Stall gap = sent.longestGap();
        journal.detail(journal.text("stop.gap", LabJournal.seconds(gap.length()), gap.from()));
        journal.end(journal.text("stop.means"));
        onStop.accept(sent);
    }

    @Override
    public long acknowledged() {
        return client.acknowledged();
    }

    @Override
    public void awaitWrites(long nanoTime, LabJournal.Since since) throws Exception {
        int written = client.awaitWritesAfter(nanoTime);
        int all = client.partitions();
        if (written == all) {
            journal.waited(since.until(ackHistory.sinceResumed(nanoTime, all)), "seen.writes", all);
        } else {
            journal.waited(since, "seen.writes-some", written, all);
        }
        sayEnd();
        reportLongestStall();
    }

    /** Says that a program of the user's own has ended by itself, once. */
    private void sayEnd() {
        if (isEndSaid) return;
        report().flatMap(ProgramReport::exit).ifPresent(end -> {
            journal.say("program.ended", end.at(), end.code(), end.output());
            String lastLine = end.lastLine(cluster.session.secrets());
            if (!lastLine.isEmpty()) {
                journal.line(lastLine);
            }
            isEndSaid = true;
        });
    }

    /** Returns why a producer of the user's own did not get through, if so. */
    public Optional<String> failure() {
        return report().flatMap(ProgramReport::failure)
                .map(end -> journal.text("program.ended", end.at(), end.code(), end.output()));
    }

    /** Returns what is known of the user's own producer, if it is one. */
    public Optional<ProgramReport> report() {
        return client.report();
    }

    @Override
    public void abort() throws Exception {
        if (client != null) client.abort();
    }

    @Override
    public void reportLongestStall() {
        String key = config.program == null ? "producer.gap" : "program.gap";
        journal.detail(journal.text(key, LabJournal.seconds(client.longestGap()), sendErrors));
    }
}
