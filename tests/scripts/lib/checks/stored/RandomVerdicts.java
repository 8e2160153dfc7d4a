package scripts.lib.checks.stored;

import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import scripts.lib.checks.delivery.Anomaly;
import scripts.lib.checks.delivery.ConsumerAnomaly;
import scripts.lib.checks.delivery.ConsumerVerdict;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.checks.delivery.Diagnosis;
import scripts.lib.checks.delivery.LoadVerdict;
import scripts.lib.checks.delivery.PlantedVerdicts;
import scripts.lib.checks.delivery.PowerLoss;
import scripts.lib.checks.processing.GroupLedger;
import scripts.lib.checks.processing.ProcessingAnomaly;
import scripts.lib.checks.processing.ProcessingVerdict;
import scripts.lib.checks.replicas.PlantedReplicaVerdict;
import scripts.lib.checks.replicas.ReplicaVerdict;
import scripts.lib.checks.reported.ReportedAnomaly;
import scripts.lib.checks.reported.ReportedVerdict;
import scripts.lib.checks.topic.TopicVerdict;
import scripts.lib.checks.transactions.TransactionAnomaly;
import scripts.lib.checks.transactions.TransactionVerdict;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.clients.group.ProcessingMode;

/** Generates verdicts of every check from a seed. Their findings fail them by the rules of the real checks. */
public final class RandomVerdicts {
    private static final List<String> REASONS =
            List.of("partition 3 has no leader", "the \"ledger\" ends in <half> a line", "t\u00f3pico \\ expired");
    private static final int MAX_FINDINGS = 40;

    private final Random random;
    private final double troubleRate;

    /** @param troubleRate the probability that a check has findings, and also that it has a doubt */
    public RandomVerdicts(Random random, double troubleRate) {
        this.random = random;
        this.troubleRate = troubleRate;

        // The first value is nearly the same for all small seeds, so the first verdict would never vary with it.
        random.nextLong();
    }

    List<Verdict<?>> ofEachCheck() {
        return List.of(
                delivery("a"),
                load("b"),
                processing("c"),
                consumers("d"),
                reportedAsStored("e"),
                reportedAsProcessed("f"),
                topic("g"),
                transactions("h"));
    }

    public DeliveryVerdict delivery(String topic) {
        Findings<Anomaly> findings = findings(EnumSet.allOf(Anomaly.class));
        if (findings.of(Anomaly.LOST) > 0 && random.nextBoolean()) {
            // A producer without idempotence is permitted these, even if the loss fails the check.
            findings.count(Anomaly.DUPLICATE, 1);
        }
        boolean isComplete = findings.found(EnumSet.of(Anomaly.UNSEEN, Anomaly.EXPIRED, Anomaly.ABORTED)::contains)
                .isEmpty();

        boolean isIdempotent = random.nextBoolean();
        var outcome = outcome(findings, kind -> kind.fails(isIdempotent), reasons(), isComplete);
        return PlantedVerdicts.of(outcome, topic, records(), random.nextBoolean());
    }

    public LoadVerdict load(String topic) {
        Findings<Anomaly> findings =
                findings(EnumSet.of(Anomaly.LOST, Anomaly.UNSEEN, Anomaly.EXPIRED, Anomaly.INCONSISTENT));
        long acknowledged = records();
        long found = acknowledged
                - findings.counts().values().stream().mapToLong(Long::longValue).sum();
        long lost = findings.of(Anomaly.LOST) + findings.of(Anomaly.INCONSISTENT);

        return new LoadVerdict(
                outcome(findings, kind -> kind.fails(true), reasons(), found == acknowledged),
                topic,
                List.of("r1", "r2"),
                new LoadVerdict.Counts(acknowledged, found, 1, 2, found + 3, 0),
                Diagnosis.diagnoseLoss(lost, "1", PowerLoss.HARMLESS));
    }

    public ProcessingVerdict processing(String topic) {
        ProcessingMode mode = oneOf(List.of(ProcessingMode.values()));
        return new ProcessingVerdict(
                outcome(findings(EnumSet.allOf(ProcessingAnomaly.class)), kind -> kind.fails(mode), reasons(), true),
                new GroupLedger.Head("lab", topic, mode, false, "read_uncommitted", null),
                List.of("m-1", "m-2"),
                new ProcessingVerdict.Counts(records(), records(), random.nextInt(3)));
    }

    /** A ledger that lacks lines proves no anomaly. */
    public ConsumerVerdict consumers(String topic) {
        Findings<ConsumerAnomaly> findings = findings(EnumSet.allOf(ConsumerAnomaly.class));
        List<String> reasons = reasons();
        boolean isLedgerReliable = reasons.isEmpty() || random.nextBoolean();

        var outcome = outcome(
                findings, kind -> isLedgerReliable && kind.fails, reasons, findings.of(ConsumerAnomaly.EXPIRED) == 0);
        return new ConsumerVerdict(outcome, "orders", topic, List.of("c"), records(), random.nextInt(3));
    }

    public ReportedVerdict reportedAsStored(String topic) {
        var kinds = EnumSet.of(ReportedAnomaly.NOT_STORED, ReportedAnomaly.MORE_OFTEN);
        List<String> reasons = reasons();
        boolean isExactlyOnce = random.nextBoolean();
        Predicate<ReportedAnomaly> fails =
                kind -> reasons.isEmpty() && (kind == ReportedAnomaly.NOT_STORED || isExactlyOnce);

        return new ReportedVerdict(outcome(findings(kinds), fails, reasons, true), topic, null, records());
    }

    /** Repeats can fail even an inconclusive check, whereas missing records can't. */
    public ReportedVerdict reportedAsProcessed(String topic) {
        var kinds = EnumSet.of(ReportedAnomaly.NOT_PROCESSED, ReportedAnomaly.PROCESSED_TWICE);
        List<String> reasons = reasons();
        boolean isExactlyOnce = random.nextBoolean();
        Predicate<ReportedAnomaly> fails =
                kind -> kind == ReportedAnomaly.NOT_PROCESSED ? reasons.isEmpty() : isExactlyOnce;

        return new ReportedVerdict(outcome(findings(kinds), fails, reasons, true), topic, "orders", records());
    }

    public TopicVerdict topic(String topic) {
        var findings = findings(EnumSet.allOf(TopicVerdict.Finding.class));
        return new TopicVerdict(
                outcome(findings, TopicVerdict.Finding::isProved, reasons(), true),
                topic,
                new TopicVerdict.Counts(records(), records(), 1, 2, 3),
                random.nextBoolean());
    }

    public TransactionVerdict transactions(String topic) {
        var outcome = outcome(findings(EnumSet.allOf(TransactionAnomaly.class)), kind -> true, reasons(), true);
        return new TransactionVerdict(outcome, List.of(topic, "other"), records() + 1000, records());
    }

    public ReplicaVerdict replicas() {
        return PlantedReplicaVerdict.of(Result.of(hasTrouble(), !hasTrouble()), records());
    }

    public boolean hasTrouble() {
        return random.nextDouble() < troubleRate;
    }

    private <K extends Enum<K> & Findings.Kind> Findings<K> findings(Set<K> kinds) {
        Findings<K> findings = new Findings<>(kinds);
        int kindsFound = hasTrouble() ? 1 + random.nextInt(3) : 0;
        for (int i = 0; i < kindsFound; i++) {
            findings.count(oneOf(List.copyOf(kinds)), 0, 1 + random.nextInt(MAX_FINDINGS));
        }
        return findings;
    }

    private static <K extends Enum<K> & Findings.Kind> Verdict.Outcome<K> outcome(
            Findings<K> findings, Predicate<K> fails, List<String> reasons, boolean isComplete) {
        Set<K> failed = findings.found(fails);
        Result result = Result.of(!failed.isEmpty(), isComplete && reasons.isEmpty());
        return new Verdict.Outcome<>(result, findings, failed, reasons, false);
    }

    private List<String> reasons() {
        return hasTrouble() ? REASONS.subList(random.nextInt(REASONS.size()), REASONS.size()) : List.of();
    }

    private long records() {
        return 1000L + random.nextInt(1000);
    }

    private <T> T oneOf(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
