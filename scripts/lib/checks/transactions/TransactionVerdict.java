//RESOURCES transaction-messages*.properties

package scripts.lib.checks.transactions;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import scripts.lib.checks.verdict.Check;
import scripts.lib.checks.verdict.CheckResult;
import scripts.lib.checks.verdict.Count;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.StoredFields;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.EventFields;

/** The result of checking all transactions in a set of witness ledgers. */
public record TransactionVerdict(
        Verdict.Outcome<TransactionAnomaly> outcome, List<String> topics, long transactions, long committed)
        implements Verdict<TransactionAnomaly> {
    /** The name of the message bundle, for callers that load it in the user's language. */
    public static final String MESSAGES = "transaction-messages";

    private static final Messages ENGLISH = Messages.of("en", MESSAGES);

    @Override
    public CheckResult checkResult() {
        Map<Count, Long> counts = Map.of(Count.TRANSACTIONS, transactions, Count.COMMITTED, committed);
        return outcome.toResult(Check.TRANSACTIONS, CheckResult.Subject.ofTopic("", topics), counts);
    }

    @Override
    public EventFields storedFields() {
        return new StoredFields(this)
                .parts()
                .counts(Count.TRANSACTIONS, Count.COMMITTED)
                .findings()
                .doubts()
                .examples()
                .toEvent();
    }

    @Override
    public String subject() {
        return "transactions";
    }

    @Override
    public List<String> tables() {
        EventFields columns = Findings.columns().with("TOPIC", "topic").with("TRANSACTIONAL ID", "transactionalId");
        return List.of(Verdict.table(outcome.findings().rows(), columns));
    }

    @Override
    public String headline() {
        return outcome.result() == Result.FAIL
                ? describeFailure(ENGLISH) + " in " + String.join(", ", topics)
                : describeScope();
    }

    private String describeScope() {
        return "the check examined " + Quantity.of(transactions, "transaction") + " in " + String.join(", ", topics)
                + " (" + Quantity.of(committed) + " committed)";
    }

    @Override
    public String sentence() {
        String passed = outcome.result() == Result.PASS ? "; no transaction is torn or hanging" : "";
        return withFindings(describeScope() + passed);
    }

    /** Names the most serious anomaly as a clause. Call this only if the check failed. */
    public String describeFailure(Messages messages) {
        TransactionAnomaly worst = Collections.min(outcome.failed());
        return messages.text("transactions.found." + worst.field(), count(worst));
    }

    /** Explains how the anomalies can occur, and what prevents them. The text is empty if there are none. */
    public String describeCauses(Messages messages) {
        return outcome.failed().stream()
                .sorted()
                .map(anomaly -> explain(anomaly, messages))
                .distinct()
                .collect(Collectors.joining(" "));
    }

    public static String explain(TransactionAnomaly anomaly, Messages messages) {
        return messages.text(
                anomaly == TransactionAnomaly.HANGING ? "transactions.late-write" : "transactions.late-end");
    }

    @Override
    public String explanation(TransactionAnomaly anomaly) {
        return count(anomaly) == 0 ? "" : explain(anomaly, ENGLISH);
    }

    @Override
    public String limits() {
        return describeCauses(ENGLISH);
    }
}
