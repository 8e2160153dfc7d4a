package scripts.lib.checks.transactions;

import java.io.File;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.checks.log.TopicReader;
import scripts.lib.checks.transactions.RecordedTransaction.Batch;
import scripts.lib.checks.verdict.CheckContext;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.connection.Contact;
import scripts.lib.core.events.EventFields;

/** Compares the transactions in witness ledgers with what a read_committed consumer receives. */
public final class TransactionCheck {
    private final List<RecordedTransaction> transactions = new ArrayList<>();
    private final Set<String> incomplete = new LinkedHashSet<>();
    private final Map<String, BatchVisibility> logsByTopic = new TreeMap<>();
    private final Findings<TransactionAnomaly> findings = new Findings<>(EnumSet.allOf(TransactionAnomaly.class));
    private boolean isInterrupted;

    private TransactionCheck() {}

    /** Returns the verdict. There is none if the ledgers have no transactions in the selected topics. */
    public static Optional<TransactionVerdict> run(
            CheckContext context, List<File> ledgers, Predicate<String> isSelected) throws Exception {
        TransactionCheck check = new TransactionCheck();
        for (File ledger : ledgers) {
            check.transactions.addAll(RecordedTransaction.readAll(ledger, isSelected, check.incomplete));
        }
        if (check.transactions.isEmpty() && check.incomplete.isEmpty()) {
            return Optional.empty();
        }

        TransactionVerdict verdict = check.verdict(context);
        context.conclude(verdict);
        return Optional.of(verdict);
    }

    private TransactionVerdict verdict(CheckContext context) throws Exception {
        transactions.stream()
                .flatMap(transaction -> transaction.topics().stream())
                .forEach(topic -> logsByTopic.computeIfAbsent(topic, name -> new BatchVisibility(name, transactions)));
        for (BatchVisibility log : logsByTopic.values()) {
            if (!isInterrupted) {
                TopicReader.readTolerantly(context, log);
                log.incomplete.forEach(reason -> incomplete.add(log.topic + ": " + reason));
                isInterrupted = log.interrupted;
            }
        }

        transactions.forEach(this::checkAtomicity);
        if (!isInterrupted) {
            findHanging(context);
        }

        Set<TransactionAnomaly> failed = findings.found(anomaly -> true);
        Result result = Result.of(!failed.isEmpty(), incomplete.isEmpty());
        return new TransactionVerdict(
                new Verdict.Outcome<>(result, findings, failed, List.copyOf(incomplete), isInterrupted),
                List.copyOf(logsByTopic.keySet()),
                transactions.size(),
                transactions.stream().filter(RecordedTransaction::isCommitted).count());
    }

    private void checkAtomicity(RecordedTransaction transaction) {
        Optional<Batch> visible = findBatch(transaction, BatchVisibility::isVisible);
        Optional<Batch> aborted = findBatch(transaction, BatchVisibility::isAborted);

        if (transaction.isCommitted() && aborted.isPresent()) {
            add(TransactionAnomaly.LOST_COMMIT, transaction, aborted.get());
        }
        if (transaction.mustBeInvisible() && visible.isPresent()) {
            add(TransactionAnomaly.EXPOSED, transaction, visible.get());
        }
        if (visible.isPresent() && aborted.isPresent()) {
            add(TransactionAnomaly.TORN, transaction, transaction.batches().get(0));
        }
    }

    private Optional<Batch> findBatch(RecordedTransaction transaction, BiPredicate<BatchVisibility, Batch> condition) {
        return transaction.batches().stream()
                .filter(batch -> logsByTopic.containsKey(batch.topic()))
                .filter(batch -> condition.test(logsByTopic.get(batch.topic()), batch))
                .findFirst();
    }

    private void findHanging(CheckContext context) throws InterruptedException {
        Set<TopicPartition> blocked = new HashSet<>();
        logsByTopic.values().forEach(log -> blocked.addAll(log.blockedPartitions));
        if (blocked.isEmpty()) {
            return;
        }

        Map<Long, String> transactionalIds = new HashMap<>();
        transactions.forEach(
                transaction -> transactionalIds.put(transaction.producerId(), transaction.transactionalId()));
        try (Admin admin = context.connection().admin()) {
            for (var hanging : new HangingTransactions(admin, transactionalIds).findIn(blocked)) {
                add(TransactionAnomaly.HANGING, hanging.transactionalId(), hanging.partition(), hanging.firstOffset());
            }
        } catch (ExecutionException | Contact.Unreachable e) {
            incomplete.add(
                    "a transaction is still open, and the check couldn't ask whether it hangs (" + Cli.reason(e) + ")");
        }
    }

    private void add(TransactionAnomaly anomaly, RecordedTransaction transaction, Batch batch) {
        add(
                anomaly,
                transaction.transactionalId(),
                new TopicPartition(batch.topic(), batch.partition()),
                batch.offset());
    }

    private void add(TransactionAnomaly anomaly, String transactionalId, TopicPartition partition, long offset) {
        findings.add(
                anomaly,
                partition.partition(),
                1,
                () -> new EventFields()
                        .with("anomaly", anomaly.field())
                        .with("transactionalId", transactionalId)
                        .with("topic", partition.topic())
                        .with("partition", partition.partition())
                        .with("offset", offset));
    }
}
