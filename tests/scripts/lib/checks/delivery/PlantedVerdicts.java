package scripts.lib.checks.delivery;

import java.util.*;
import java.util.stream.Stream;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Verdict;

/** Verdicts for tests of what is made of them. */
public final class PlantedVerdicts {
    private PlantedVerdicts() {}

    /** Returns a verdict on ten records that were acknowledged, of which some are lost. */
    public static DeliveryVerdict lost(String topic, long lost) {
        return lost(topic, lost, 10);
    }

    public static DeliveryVerdict lost(String topic, long lost, long acknowledged) {
        return lost(topic, acknowledged, evidence(null, lost));
    }

    public static DeliveryVerdict afterPowerCut(String topic, long lost, long acknowledged) {
        return lost(topic, lost, acknowledged).afterPowerCut();
    }

    /** Returns a verdict on a thousand records of clients of a witness. @param lost by their acks */
    public static DeliveryVerdict witnessed(String topic, Map<String, Long> lost) {
        return lost(
                topic,
                1000,
                lost.entrySet().stream()
                        .map(client -> evidence(
                                new ClientSettings("librdkafka 2.3", client.getKey(), false), client.getValue()))
                        .toArray(Evidence[]::new));
    }

    private static Evidence evidence(ClientSettings client, long lost) {
        return new Evidence(
                client == null ? null : client.acks(),
                client,
                Map.of(Anomaly.LOST, lost),
                Evidence.Unacknowledged.NONE,
                0,
                false);
    }

    private static DeliveryVerdict lost(String topic, long acknowledged, Evidence... producers) {
        long lost = Stream.of(producers)
                .mapToLong(producer -> producer.found().get(Anomaly.LOST))
                .sum();
        return new DeliveryVerdict(
                outcome(lost),
                new DeliveryVerdict.Scope(
                        topic, List.of("r/p"), new WitnessedClients(List.of(producers), Optional.empty())),
                new ProducerLedger.Counts(acknowledged, 0, 0, 0),
                new DeliveryVerdict.LogCounts(acknowledged - lost, 0, 0, 0, 0, 0),
                LossTimes.NONE,
                Map.of());
    }

    /** Returns a verdict on a load of which nothing is lost. */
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
                outcome(lost), topic, List.of("r"), counts, Diagnosis.ofLoss(lost, "1", mayAllHaveLostPower));
    }

    private static Verdict.Outcome<Anomaly> outcome(long lost) {
        Findings<Anomaly> findings = new Findings<>(EnumSet.allOf(Anomaly.class));
        findings.count(Anomaly.LOST, lost);
        return new Verdict.Outcome<>(
                Verdict.Result.of(lost > 0, true), findings, findings.found(kind -> true), List.of(), false);
    }

    /** Returns a verdict on a group that has skipped some of a thousand records. */
    public static ConsumerVerdict skipped(String group, String topic, long skipped) {
        Findings<ConsumerAnomaly> findings = new Findings<>(EnumSet.allOf(ConsumerAnomaly.class));
        findings.count(ConsumerAnomaly.SKIPPED, skipped);
        Set<ConsumerAnomaly> failed = EnumSet.of(ConsumerAnomaly.SKIPPED);
        return new ConsumerVerdict(
                new Verdict.Outcome<>(Verdict.Result.FAIL, findings, failed, List.of(), false),
                group,
                topic,
                List.of("c"),
                1000,
                0);
    }
}
