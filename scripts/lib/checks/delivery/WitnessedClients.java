package scripts.lib.checks.delivery;

import java.util.*;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.EventFields;

/**
 * What is known of those who wrote to a topic. How they are set up is known only of the clients of a witness.
 *
 * @param madeTopic the topic, if a question for it has made it
 */
record WitnessedClients(List<Evidence> producers, Optional<String> madeTopic) {
    static WitnessedClients of(String topic, List<ProducerCheck> producers) {
        boolean isMade = producers.stream().anyMatch(producer -> producer.ledger.isTopicMadeByAsking);
        return new WitnessedClients(
                producers.stream().map(WitnessedClients::evidence).toList(),
                Optional.of(topic).filter(name -> isMade));
    }

    private static Evidence evidence(ProducerCheck producer) {
        ProducerLedger.Counts sent = producer.counts();
        WitnessedRecords witnessed = producer.ledger.witnessed;
        long atEnd = witnessed == null ? 0 : witnessed.unansweredAtEnd;
        long aborted = witnessed == null ? 0 : producer.ledger.onlyFailed(witnessed.aborted);
        return new Evidence(
                producer.ledger.acks,
                producer.ledger.client,
                Map.copyOf(producer.found),
                new Evidence.Unacknowledged(
                        sent.failed() - aborted + producer.refusedAndAbsent(), sent.absent(), atEnd),
                producer.withReusedNumber,
                false);
    }

    /** Returns the same where as many nodes lost their power as have to have a record. */
    WitnessedClients afterPowerCut() {
        return new WitnessedClients(
                producers.stream().map(Evidence::afterPowerCut).toList(), madeTopic);
    }

    List<Diagnosis> reasons() {
        return Diagnosis.of(producers);
    }

    private static Stream<ClientSettings> settings(Stream<Evidence> producers) {
        return producers.map(Evidence::client).filter(Objects::nonNull).distinct();
    }

    List<ClientSettings> all() {
        return settings(producers.stream()).toList();
    }

    /** Returns the fewest acknowledgements that a client asks for: of those that lost records, if any did. */
    Optional<String> acks() {
        return settings(producers.stream().filter(producer -> producer.has(Anomaly.LOST)))
                .map(ClientSettings::acks)
                .min(String::compareTo)
                .or(() -> all().stream().map(ClientSettings::acks).min(String::compareTo));
    }

    /** Returns what was promised to nobody, and may be missed all the same, each with a question or its reason. */
    List<String> warnings(Messages words) {
        Map<String, Long> records = new LinkedHashMap<>();
        for (Evidence producer : producers) {
            if (producer.client() == null) {
                continue;
            }
            if (producer.isAnswered()) {
                records.merge("refused", producer.inVain().refused(), Long::sum);
                records.merge("unanswered", producer.inVain().atEnd(), Long::sum);
            } else {
                records.merge("unheard", producer.inVain().absent(), Long::sum);
            }
        }
        return records.entrySet().stream()
                .filter(kind -> kind.getValue() > 0)
                .map(kind -> words.text("warning." + kind.getKey(), kind.getValue()))
                .toList();
    }

    boolean writeWithAcks1() {
        return all().stream().anyMatch(client -> client.acks().equals("1"));
    }

    List<EventFields> fields() {
        return all().stream().map(ClientSettings::fields).toList();
    }

    /** Returns how they are set up; nothing if that is not known. */
    Optional<String> inWords() {
        List<ClientSettings> all = all();
        if (all.isEmpty()) {
            return Optional.empty();
        }
        String clients = all.size() == 1 ? "The client writes" : all.size() + " kinds of clients write";
        String settings = all.stream().map(ClientSettings::toString).collect(Collectors.joining("; "));
        return Optional.of(clients + " with " + settings + ".");
    }
}
