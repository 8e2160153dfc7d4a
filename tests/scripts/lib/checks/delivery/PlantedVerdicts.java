package scripts.lib.checks.delivery;

import java.util.EnumSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.Verdict;

/** Builds verdicts with given results, for tests of the code that reports them. */
public final class PlantedVerdicts {
    private static final FaultWindow FAULT = new FaultWindow(1, "kill", 1_800_000_000_000L, 1_800_000_009_000L);

    private PlantedVerdicts() {}

    /** Returns a verdict for ten acknowledged records, of which the given number were lost. */
    public static DeliveryVerdict lost(String topic, long lost) {
        return lost(topic, lost, 10);
    }

    public static DeliveryVerdict lost(String topic, long lost, long acknowledged) {
        return deliveryVerdict(topic, acknowledged, evidence(null, lost));
    }

    public static DeliveryVerdict afterPowerCut(String topic, long lost, long acknowledged) {
        Map<Anomaly, Long> counts = Map.of(Anomaly.LOST, lost);
        Evidence producer = new Evidence(null, null, counts, Evidence.Unacknowledged.NONE, 0, PowerLoss.ALL_REPLICAS);
        return deliveryVerdict(topic, acknowledged, producer);
    }

    /** Returns a verdict for 1,000 records that passed through the witness proxy, with one client per acks value. */
    public static DeliveryVerdict witnessed(String topic, Map<String, Long> lostByAcks) {
        Evidence[] producers = lostByAcks.entrySet().stream()
                .map(entry -> evidence(new ClientSettings("librdkafka 2.3", entry.getKey(), false), entry.getValue()))
                .toArray(Evidence[]::new);
        return deliveryVerdict(topic, 1000, producers);
    }

    private static Evidence evidence(ClientSettings client, long lost) {
        return new Evidence(
                client == null ? null : client.acks(),
                client,
                Map.of(Anomaly.LOST, lost),
                Evidence.Unacknowledged.NONE,
                0,
                PowerLoss.HARMLESS);
    }

    private static DeliveryVerdict deliveryVerdict(String topic, long acknowledged, Evidence... producers) {
        long lost = Stream.of(producers)
                .mapToLong(producer -> producer.anomalyCounts().get(Anomaly.LOST))
                .sum();

        return new DeliveryVerdict(
                outcome(lost),
                new DeliveryVerdict.Scope(topic, List.of("r/p"), new WitnessedClients(List.of(producers), false)),
                new ProducerLedger.Counts(acknowledged, 0, 0, 0),
                new DeliveryVerdict.LogCounts(acknowledged - lost, 0, 0, 0, 0, 0),
                new LongSummaryStatistics(),
                Map.of());
    }

    /** Returns a verdict with the given outcome, for the built-in producer or for a client behind the witness proxy. */
    public static DeliveryVerdict of(
            Verdict.Outcome<Anomaly> outcome, String topic, long acknowledged, boolean isWitnessed) {
        ClientSettings client = isWitnessed ? new ClientSettings("librdkafka 2.3", "1", false) : null;
        Evidence producer = new Evidence(
                "1", client, outcome.findings().counts(), Evidence.Unacknowledged.NONE, 0, PowerLoss.HARMLESS);
        long lost = outcome.findings().of(Anomaly.LOST);
        long read = acknowledged - lost;

        return new DeliveryVerdict(
                outcome,
                new DeliveryVerdict.Scope(topic, List.of("r/p"), new WitnessedClients(List.of(producer), false)),
                new ProducerLedger.Counts(acknowledged, 1, 2, 3),
                new DeliveryVerdict.LogCounts(read, 4, 5, 0, 0, 0),
                lost == 0
                        ? new LongSummaryStatistics()
                        : LongStream.of(FAULT.at(), FAULT.at() + lost).summaryStatistics(),
                lost == 0 ? Map.of() : Map.of(FAULT, lost));
    }

    /** Returns a verdict for a load test that lost no records. */
    public static LoadVerdict load(String topic) {
        return load(topic, 0, 5);
    }

    public static LoadVerdict load(String topic, long lost, long acknowledged) {
        return load(topic, lost, acknowledged, false);
    }

    public static LoadVerdict load(String topic, long lost, long acknowledged, boolean mayAllHaveLostPower) {
        long found = acknowledged - lost;
        LoadVerdict.Counts counts = new LoadVerdict.Counts(acknowledged, found, 0, 0, found, 0);
        return new LoadVerdict(
                outcome(lost),
                topic,
                List.of("r"),
                counts,
                Diagnosis.diagnoseLoss(lost, "1", mayAllHaveLostPower ? PowerLoss.ALL_REPLICAS : PowerLoss.HARMLESS));
    }

    private static Verdict.Outcome<Anomaly> outcome(long lost) {
        Findings<Anomaly> findings = new Findings<>(EnumSet.allOf(Anomaly.class));
        findings.count(Anomaly.LOST, lost);
        return new Verdict.Outcome<>(
                Result.of(lost > 0, true), findings, findings.found(kind -> true), List.of(), false);
    }

    /** Returns a verdict for a group that skipped the given number out of 1,000 records. */
    public static ConsumerVerdict skipped(String group, String topic, long skipped) {
        Findings<ConsumerAnomaly> findings = new Findings<>(EnumSet.allOf(ConsumerAnomaly.class));
        findings.count(ConsumerAnomaly.SKIPPED, skipped);
        Set<ConsumerAnomaly> failed = EnumSet.of(ConsumerAnomaly.SKIPPED);

        return new ConsumerVerdict(
                new Verdict.Outcome<>(Result.FAIL, findings, failed, List.of(), false),
                group,
                topic,
                List.of("c"),
                1000,
                0);
    }
}
