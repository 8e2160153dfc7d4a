package scripts.lib.experiments.lab;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import scripts.lib.checks.delivery.Anomaly;
import scripts.lib.checks.delivery.DeliveryCheck;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.checks.stored.ResultWriter;
import scripts.lib.checks.transactions.TransactionAnomaly;
import scripts.lib.checks.transactions.TransactionCheck;
import scripts.lib.checks.transactions.TransactionVerdict;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Session;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.ScenarioWireFaults;
import scripts.lib.experiments.engine.StepListener;
import scripts.lib.experiments.engine.Transacting;
import scripts.lib.experiments.engine.Workload;
import scripts.lib.experiments.workload.TransactionalProducer;
import scripts.lib.faults.model.RequestFault;
import scripts.lib.faults.wire.WireFault;

/** Runs a scenario's "transaction" actions with the built-in transactional producer, and checks their results. */
public final class LabTransactions implements Workload, Transacting, RequestFault.Proxied, StepListener {
    static final String LEDGER = "transactions.jsonl";

    private static final String WRITE = "write ";

    private final ExperimentCluster cluster;
    private final LabJournal journal;
    private final Path ledger;
    final ScenarioWireFaults wireFaults;

    final TransactionHistory history;

    /** Is null until the scenario first needs it. */
    private TransactionalProducer producer;

    public LabTransactions(ExperimentCluster cluster, LabJournal journal, LabFolder folder) {
        this.cluster = cluster;
        this.journal = journal;
        wireFaults = new ScenarioWireFaults(journal);
        history = new TransactionHistory(journal);
        ledger = folder.file(LEDGER);
    }

    private TransactionalProducer producer() throws Exception {
        if (producer == null) {
            producer = new TransactionalProducer(cluster, journal.identity.runId(), ledger);
            producer.initialize();
        }
        return producer;
    }

    /** The producer starts only when the scenario first needs it. */
    @Override
    public void start() {}

    @Override
    public void injectWireFault(WireFault fault) throws Exception {
        wireFaults.add(producer().inject(fault));
        journal.say("transaction.fault", fault.text());
        history.addProxyStep(journal.text("evidence.fault", fault.text()));
    }

    @Override
    public void awaitLateRequest() throws InterruptedException {
        wireFaults.awaitLateRequest();
        history.addProxyStep(journal.text("evidence.late"));
    }

    @Override
    public void onLastStep() {
        wireFaults.evaluate();
    }

    /** An operation that Kafka rejects is a result of the experiment, so it doesn't fail the step. */
    @Override
    public void runTransaction(String operation) throws Exception {
        TransactionalProducer client = producer();
        long startNanos = System.nanoTime();
        boolean isWrite = operation.startsWith(WRITE);
        int partition = isWrite ? Integer.parseInt(operation.substring(WRITE.length())) : -1;
        String response;
        boolean hasEnded = false;
        try {
            if (isWrite) {
                long offset = client.write(partition);
                journal.say("transaction.written", partition, offset);
                response = journal.text("evidence.stored", offset);
            } else {
                response = end(client, operation.equals("commit"), startNanos);
                hasEnded = true;
            }
        } catch (InterruptException e) {
            throw e;
        } catch (ExecutionException | KafkaException | IllegalStateException e) {
            Throwable cause = e instanceof ExecutionException ? e.getCause() : e;
            response = cause.getClass().getSimpleName();
            journal.say("transaction.failed", "transaction " + operation, secondsSince(startNanos), response);
        }

        if (isWrite) {
            history.addWrite(partition, client.latestKey(), response);
        } else {
            history.addEnd(journal.text(operation.equals("commit") ? "evidence.commit" : "evidence.abort"), response);
        }
        if (hasEnded) {
            history.endTransaction(operation.equals("commit"));
        }
    }

    /** Returns Kafka's response in words. */
    private String end(TransactionalProducer client, boolean commits, long startNanos) {
        if (commits) {
            client.commit();
        } else {
            client.abort();
        }
        journal.say(commits ? "transaction.committed" : "transaction.aborted", secondsSince(startNanos));
        return journal.text("evidence.confirmed", secondsSince(startNanos));
    }

    private static double secondsSince(long startNanos) {
        return LabJournal.seconds(Duration.ofNanos(System.nanoTime() - startNanos));
    }

    /** Stops the producer and adds the verdicts on its ledger to the run's verdict. */
    void check(Session common, LabVerdict verdict) throws Exception {
        if (producer == null) {
            return;
        }

        journal.begin(journal.text("check-transactions.title"), "check-delivery " + LEDGER);
        journal.ask("check-transactions.question");
        abort();
        wireFaults.reportHits();

        Optional<TransactionVerdict> checked = checkLedger(common, journal, ledger, verdict);
        String lossCauses = checkForLoss(common, verdict);

        boolean hasPassed = lossCauses.isEmpty() && checked.stream().allMatch(result -> result.exitCode() == Cli.OK);
        if (hasPassed) {
            wireFaults.requireEffect();
        }

        String causes =
                checked.map(result -> result.describeCauses(journal.words)).orElse("") + " " + lossCauses;
        journal.end(hasPassed ? journal.text("check-transactions.pass") : causes.strip());
    }

    /**
     * The transaction check ignores records that are missing from the log, for example after a power cut. This adds
     * such a loss to the producer's results, and returns its causes. All other findings would repeat that check's.
     */
    private String checkForLoss(Session common, LabVerdict verdict) throws Exception {
        Session silent = cluster.connection("check-delivery", common.err(), event -> {});
        for (DeliveryVerdict topic : DeliveryCheck.checkWitnessed(
                ResultWriter.recordingIn(silent), List.of(ledger.toFile()), journal.powerCuts.worst())) {
            topic.requireNotInterrupted();
            if (topic.count(Anomaly.LOST) > 0 && verdict.delivery != null) {
                ResultWriter.emit(topic, common);
                verdict.delivery = new LabDelivery(Stream.concat(Stream.of(topic), verdict.delivery.verdicts().stream())
                        .toList());
                return verdict.describeCauses(topic.reasons(), journal.words);
            }
        }
        return "";
    }

    /** Checks the transactions in any witness ledger of the run, and adds the counts to the current step. */
    static Optional<TransactionVerdict> checkLedger(Session common, LabJournal journal, Path ledger, LabVerdict verdict)
            throws Exception {
        Optional<TransactionVerdict> checked =
                TransactionCheck.run(ResultWriter.recordingIn(common), List.of(ledger.toFile()), topic -> true);
        if (checked.isPresent()) {
            TransactionVerdict result = checked.get();
            result.requireNotInterrupted();
            verdict.transactions.add(result);
            journal.say(
                    "check-transactions.counts",
                    result.transactions(),
                    result.committed(),
                    result.count(TransactionAnomaly.LOST_COMMIT),
                    result.count(TransactionAnomaly.EXPOSED),
                    result.count(TransactionAnomaly.TORN),
                    result.count(TransactionAnomaly.HANGING));
        }
        return checked;
    }

    @Override
    public void abort() throws Exception {
        wireFaults.stop();
        if (producer != null) {
            producer.close();
        }
    }
}
