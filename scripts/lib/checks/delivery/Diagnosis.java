//RESOURCES delivery-messages*.properties

package scripts.lib.checks.delivery;

import java.util.*;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventFields;

/** Why so many records are lost, or there twice, and what helps. Its texts are in the reader's language. */
public record Diagnosis(AnomalyCause cause, long records) {
    /** The texts, for those who speak several languages. */
    public static final String MESSAGES = "delivery-messages";

    static final Messages ENGLISH = Messages.of("en", MESSAGES);

    /** Returns why the records of these producers are lost, or there twice, with how many of them each cause has. */
    static List<Diagnosis> of(List<Evidence> producers) {
        Map<AnomalyCause, Long> records = new EnumMap<>(AnomalyCause.class);
        for (Evidence producer : producers) {
            Map<Anomaly, Long> unexplained = new HashMap<>(producer.found());
            for (AnomalyCause cause : AnomalyCause.values()) {
                long found = unexplained.getOrDefault(cause.of, 0L);
                long explained = Math.min(found, cause.explained(producer));
                if (explained == 0) {
                    continue;
                }
                records.merge(cause, explained, Long::sum);
                unexplained.put(cause.of, found - explained);
            }
        }
        return reasons(records);
    }

    /**
     * Returns why records are lost of whose producer only this is known.
     *
     * @param acks who had to have them; null: unknown
     * @param mayAllHaveLostPower whether as many nodes lost their power as have to have a record
     */
    public static List<Diagnosis> ofLoss(long lost, String acks, boolean mayAllHaveLostPower) {
        Map<Anomaly, Long> found = Map.of(Anomaly.LOST, lost);
        return of(List.of(new Evidence(acks, null, found, Evidence.Unacknowledged.NONE, 0, mayAllHaveLostPower)));
    }

    /** Reads what {@link #fields} writes; nothing if a later release has written another cause. */
    public static Optional<Diagnosis> of(Event fields) {
        return Stream.of(AnomalyCause.values())
                .filter(cause -> cause.name.equals(fields.value("cause")))
                .map(cause -> new Diagnosis(cause, fields.whole("records", 0)))
                .findFirst();
    }

    /** Returns each cause once, with the records of all. */
    public static List<Diagnosis> sum(Stream<Diagnosis> reasons) {
        Map<AnomalyCause, Long> records = new EnumMap<>(AnomalyCause.class);
        reasons.forEach(reason -> records.merge(reason.cause, reason.records, Long::sum));
        return reasons(records);
    }

    /** Returns whether it explains a loss, and not that records are there twice. */
    public boolean isOfLoss() {
        return cause.of == Anomaly.LOST;
    }

    /** Returns why. */
    public String text(Messages words) {
        return words.text("reason." + cause.name, records);
    }

    /** Returns what helps. */
    public String advice(Messages words) {
        return words.text("advice." + cause.name);
    }

    /** Returns both, as sentences. */
    public String sentences(Messages words) {
        return text(words) + " " + advice(words);
    }

    /** Returns both for who has just said how many records it is about. */
    public String sentencesOfThose(Messages words) {
        return words.text("those." + cause.name) + " " + advice(words);
    }

    private static List<Diagnosis> reasons(Map<AnomalyCause, Long> records) {
        return records.entrySet().stream()
                .map(cause -> new Diagnosis(cause.getKey(), cause.getValue()))
                .toList();
    }

    public static String sentences(List<Diagnosis> reasons, Messages words) {
        return reasons.stream().map(reason -> reason.sentences(words)).collect(Collectors.joining(" "));
    }

    /** Returns reasons for JSON. */
    public static List<EventFields> fields(List<Diagnosis> reasons, Messages words) {
        return reasons.stream().map(reason -> reason.fields(words)).toList();
    }

    private EventFields fields(Messages words) {
        return new EventFields()
                .with("cause", cause.name)
                .with("of", cause.of.field())
                .with("records", records)
                .with("reason", text(words))
                .with("advice", advice(words));
    }
}
