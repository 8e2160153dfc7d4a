//RESOURCES delivery-messages*.properties

package scripts.lib.checks.delivery;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.checks.verdict.CheckResult;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventFields;

/** A cause of lost or duplicated records and the number of records that it explains, with translated advice. */
public record Diagnosis(AnomalyCause cause, long records) implements CheckResult.Cause {
    /** The name of the message bundle, for callers that load it in the user's language. */
    public static final String MESSAGES = "delivery-messages";

    public static final Messages ENGLISH = Messages.of("en", MESSAGES);

    /** Returns the causes in the result of a delivery check or a load check. */
    public static List<Diagnosis> of(CheckResult result) {
        return result.causes().orElse(List.of()).stream()
                .map(Diagnosis.class::cast)
                .toList();
    }

    /** Attributes the producers' lost and duplicated records to causes, and returns one diagnosis per cause. */
    static List<Diagnosis> diagnose(List<Evidence> producers) {
        List<Diagnosis> diagnoses = new ArrayList<>();
        for (Evidence producer : producers) {
            Map<Anomaly, Long> unexplained = new HashMap<>(producer.anomalyCounts());
            for (AnomalyCause cause : AnomalyCause.values()) {
                long remaining = unexplained.getOrDefault(cause.anomaly, 0L);
                long explained = Math.min(remaining, cause.maxExplainedRecords(producer));
                if (explained != 0) {
                    diagnoses.add(new Diagnosis(cause, explained));
                    unexplained.put(cause.anomaly, remaining - explained);
                }
            }
        }

        return sum(diagnoses.stream());
    }

    /**
     * Diagnoses lost records when nothing is known about the producer except its acks setting.
     *
     * @param acks the producer's acks setting, or null if it is unknown
     * @param powerLoss the run's power cuts, which may explain a loss
     */
    public static List<Diagnosis> diagnoseLoss(long lost, String acks, PowerLoss powerLoss) {
        Map<Anomaly, Long> anomalyCounts = Map.of(Anomaly.LOST, lost);
        Evidence producer = new Evidence(acks, null, anomalyCounts, Evidence.Unacknowledged.NONE, 0, powerLoss);
        return diagnose(List.of(producer));
    }

    /** Parses one entry that {@link #fields} wrote. Returns empty for an unknown cause from a later release. */
    public static Optional<Diagnosis> parse(Event fields) {
        return Stream.of(AnomalyCause.values())
                .filter(cause -> cause.key.equals(fields.value("cause")))
                .map(cause -> new Diagnosis(cause, fields.whole("records", 0)))
                .findFirst();
    }

    /** Merges diagnoses that have the same cause by adding up their records. */
    public static List<Diagnosis> sum(Stream<Diagnosis> diagnoses) {
        Map<AnomalyCause, Long> recordsByCause = new EnumMap<>(AnomalyCause.class);
        diagnoses.forEach(diagnosis -> recordsByCause.merge(diagnosis.cause, diagnosis.records, Long::sum));
        return recordsByCause.entrySet().stream()
                .map(entry -> new Diagnosis(entry.getKey(), entry.getValue()))
                .toList();
    }

    /** Returns true if the diagnosis explains lost records, and false if it explains duplicates. */
    public boolean explainsLoss() {
        return cause.anomaly == Anomaly.LOST;
    }

    /** Returns the cause and the number of records as text. */
    public String explanation(Messages messages) {
        return messages.text("reason." + cause.key, records);
    }

    public String advice(Messages messages) {
        return messages.text("advice." + cause.key);
    }

    /** Returns the explanation followed by the advice. */
    public String describe(Messages messages) {
        return explanation(messages) + " " + advice(messages);
    }

    /** Returns the cause and the advice, for callers that have just stated the number of lost records. */
    public String describeWithoutCount(Messages messages) {
        return messages.text("those." + cause.key) + " " + advice(messages);
    }

    public static String describe(List<Diagnosis> diagnoses, Messages messages) {
        return diagnoses.stream().map(diagnosis -> diagnosis.describe(messages)).collect(Collectors.joining(" "));
    }

    /** Returns the JSON fields of each diagnosis. */
    public static List<EventFields> fields(List<Diagnosis> diagnoses, Messages messages) {
        return diagnoses.stream().map(diagnosis -> diagnosis.fields(messages)).toList();
    }

    private EventFields fields(Messages messages) {
        return new EventFields()
                .with("cause", cause.key)
                .with("of", cause.anomaly.field())
                .with("records", records)
                .with("reason", explanation(messages))
                .with("advice", advice(messages));
    }
}
