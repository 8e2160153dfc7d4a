package scripts.lib.experiments.lab;

import java.nio.file.Path;
import java.util.*;
import java.util.concurrent.*;
import scripts.ResilientProducer;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.experiments.workload.BuiltInProducer;
import scripts.lib.experiments.workload.ProducingClient;
import scripts.lib.experiments.workload.ProgramCommand;
import scripts.lib.experiments.workload.ProgramExit;
import scripts.lib.experiments.workload.ProgramReport;
import scripts.lib.experiments.workload.UserProducer;
import scripts.lib.faults.wire.WireFaultParser;

/** The steps of the producer that runs while nodes are broken, and what its acknowledgements say about an outage. */
public final class LabProducer {
    private final LabJournal journal;
    private final String topic;
    private final ProgramCommand program;
    private final boolean isWitnessed;
    final ScenarioWireFaults wireFaults;
    private volatile int sendErrors;
    private boolean isEndSaid;
    private List<Long> latencies = new ArrayList<>();
    /** Of the lab's own. */
    public String acks = "all";
    /** Is there as soon as its step begins. */
    ProducingClient client;

    /**
     * @param program the user's own, or null
     * @param isWitnessed whether a scenario hurts what passes between it and the brokers
     */
    public LabProducer(LabJournal journal, String topic, ProgramCommand program, boolean isWitnessed) {
        this.journal = journal;
        this.topic = topic;
        this.program = program;
        this.isWitnessed = isWitnessed;
        wireFaults = new ScenarioWireFaults(journal);
        journal.listen(this::seen);
    }

    private synchronized void seen(Map<String, Object> event) {
        if ("ack".equals(event.get("type"))) latencies.add(((Number) event.get("latencyUs")).longValue());
        if ("send-error".equals(event.get("type"))) sendErrors++;
    }

    /** The step that starts it, and waits until its writes flow. */
    public void begin(ExperimentCluster cluster, double rate, Path ledger, ExecutorService background)
            throws Exception {
        if (program == null) beginOwn(cluster, rate, ledger, background);
        else beginProgram(cluster, ledger, background);
    }

    private void beginOwn(ExperimentCluster cluster, double rate, Path ledger, ExecutorService background)
            throws Exception {
        boolean isSafe = acks.equals("all");
        String options = "--rate " + LabJournal.plain(rate) + (isSafe ? "" : " --acks " + acks);
        String command = "resilient-producer " + options + " --ledger ledger.jsonl";
        journal.begin(journal.text("producer.title"), command);
        journal.ask("producer.question");
        BuiltInProducer own =
                new BuiltInProducer(cluster, new BuiltInProducer.Load(topic, rate, ledger, acks, isSafe, isWitnessed));
        own.runId = journal.identity.runId();
        client = own;
        client.start(background);
        String each = isSafe ? "producer.each" : "producer.each-acks-1";
        journal.say(each, LabJournal.plain(1000 / rate), client.partitions());
        journal.end(journal.text("producer.means"));
    }

    private void beginProgram(ExperimentCluster cluster, Path ledger, ExecutorService background) throws Exception {
        journal.begin(journal.text("program.title"), program.line());
        journal.ask("program.question");
        client = new UserProducer(cluster, program, topic, ledger, ledger.resolveSibling("producer.log"));
        client.start(background);
        journal.say("program.writes", client.partitions(), topic, client.acknowledged());
        journal.line(report().orElseThrow().describeSettings());
        journal.end(journal.text("program.means"));
    }

    /** Applies a fault on the wire, which lasts as it says, at the longest as long as the producer works. */
    void hurt(String fault) {
        wireFaults.add(client.hurt(WireFaultParser.parse(fault)));
        journal.say("wire.begins", fault);
    }

    /** The step that stops it. */
    public ResilientProducer.Summary end() throws Exception {
        String command = program == null ? "Ctrl-C" : "kill -TERM";
        journal.begin(journal.text("stop.title"), command);
        journal.ask("stop.question");
        sayEnd();
        wireFaults.reportHits();
        wireFaults.stop();
        ResilientProducer.Summary sent = client.stop();
        wireFaults.evaluate();
        if (program == null) {
            journal.say("stop.sent", sent.sent(), sent.acknowledged(), sent.failed(), sent.indeterminate());
        } else {
            journal.say("program.stopped", sent.acknowledged(), sent.errors());
        }
        ResilientProducer.Gap gap = sent.longestGap();
        journal.say("stop.gap", LabJournal.seconds(gap.length()), gap.from());
        journal.end(journal.text("stop.means"));
        return sent;
    }

    /** Waits until it can write again after a fault, and says how long that took. */
    void awaitWrites(long nanoTime, LabJournal.Since since) throws Exception {
        int written = client.awaitWritesAfter(nanoTime);
        int all = client.partitions();
        if (written == all) journal.waited(since, "seen.writes", all);
        else journal.waited(since, "seen.writes-some", written, all);
        sayEnd();
        sayGap();
    }

    /** Says that a program of the user's own has ended by itself, once. */
    private void sayEnd() {
        if (isEndSaid) return;
        report().flatMap(ProgramReport::exit).ifPresent(end -> {
            journal.say("program.ended", end.at(), end.code(), end.output());
            if (!end.lastLine().isEmpty()) journal.line(end.lastLine());
            isEndSaid = true;
        });
    }

    /** Returns why a producer of the user's own did not get through, if so. */
    public Optional<String> failure() {
        return report().flatMap(ProgramReport::exit)
                .filter(ProgramExit::isFailure)
                .map(end -> journal.text("program.ended", end.at(), end.code(), end.output()));
    }

    /** Returns what is known of the user's own producer, if it is one. */
    public Optional<ProgramReport> report() {
        return client.report();
    }

    /** Returns the writes that are waiting for an acknowledgement. */
    public ResilientProducer.Backlog backlog() {
        return client.backlog();
    }

    public void abort() throws Exception {
        if (client != null) client.abort();
    }

    /** Returns the latencies, in microseconds, of the acknowledgements since the last call. */
    synchronized List<Long> takeLatencies() {
        List<Long> taken = latencies;
        latencies = new ArrayList<>();
        return taken;
    }

    /** Says the longest time so far without any acknowledgement. */
    void sayGap() {
        String key = program == null ? "producer.gap" : "program.gap";
        journal.say(key, LabJournal.seconds(client.longestGap()), sendErrors);
    }
}
