package scripts.lib.checks.delivery;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.EventFields;

/**
 * The evidence about all producers that wrote to a topic. Client settings are known only for producers that connected
 * through the witness proxy.
 *
 * @param wasAutoCreated whether a client's Metadata request created the topic
 */
record WitnessedClients(List<Evidence> producers, boolean wasAutoCreated) {
    static WitnessedClients of(List<ProducerCheck> producers, WrittenContents contents, PowerLoss powerLoss) {
        boolean wasAutoCreated = producers.stream().anyMatch(producer -> producer.ledger.isTopicMadeByAsking);
        return new WitnessedClients(
                producers.stream()
                        .map(producer -> collectEvidence(producer, contents, powerLoss))
                        .toList(),
                wasAutoCreated);
    }

    private static Evidence collectEvidence(ProducerCheck producer, WrittenContents contents, PowerLoss powerLoss) {
        WitnessedRecords witnessed = producer.ledger.witnessed;
        Evidence.Unacknowledged unacknowledged = Evidence.Unacknowledged.NONE;
        if (witnessed != null) {
            BitSet abandoned = contents.abandonedBy(producer);
            unacknowledged = new Evidence.Unacknowledged(
                    abandoned.cardinality(),
                    producer.counts().absent(),
                    witnessed.pendingAtExit,
                    witnessed.commitsAfter(abandoned));
        }

        return new Evidence(
                producer.ledger.acks,
                producer.ledger.client,
                Map.copyOf(producer.found),
                unacknowledged,
                producer.withReusedNumber,
                powerLoss);
    }

    List<Diagnosis> diagnoses() {
        return Diagnosis.diagnose(producers);
    }

    /** Returns the known client settings, without duplicates. */
    List<ClientSettings> settings() {
        return distinctSettings(producers.stream()).toList();
    }

    /** Returns the weakest acks setting among the clients that lost records, or among all clients if none did. */
    Optional<String> acks() {
        Stream<Evidence> producersWithLoss = producers.stream().filter(producer -> producer.has(Anomaly.LOST));
        return weakestAcks(distinctSettings(producersWithLoss)).or(() -> weakestAcks(settings().stream()));
    }

    /** Returns warnings about unacknowledged records. They don't fail the check, but the user may still need them. */
    List<String> warnings(Messages messages) {
        Map<String, Long> recordsByWarning = new LinkedHashMap<>();
        for (Evidence producer : producers) {
            if (producer.client() == null) {
                continue;
            }
            Evidence.Unacknowledged unacknowledged = producer.unacknowledged();
            if (producer.receivesResponses()) {
                recordsByWarning.merge("refused", unacknowledged.rejected(), Long::sum);
                recordsByWarning.merge("unanswered", unacknowledged.pendingAtExit(), Long::sum);
            } else {
                recordsByWarning.merge("unheard", unacknowledged.absent(), Long::sum);
            }
        }

        List<String> warnings = new ArrayList<>();
        recordsByWarning.forEach((key, records) -> {
            if (records > 0) {
                warnings.add(messages.text("warning." + key, records));
            }
        });
        return warnings;
    }

    /** Counts the records that a broker rejected, and that the program never wrote again. */
    long rejected() {
        return producers.stream()
                .mapToLong(producer -> producer.unacknowledged().rejected())
                .sum();
    }

    /** Counts the offsets that the program committed after the first of the rejected records. */
    long commitsAfterRejection() {
        return producers.stream()
                .mapToLong(producer -> producer.unacknowledged().laterCommits())
                .max()
                .orElse(0);
    }

    boolean anyUsesAcks1() {
        return settings().stream().anyMatch(client -> client.acks().equals("1"));
    }

    List<EventFields> fields() {
        return settings().stream().map(ClientSettings::fields).toList();
    }

    /** Describes the clients' settings in one sentence. Returns empty if no settings are known. */
    Optional<String> describe() {
        List<ClientSettings> clients = settings();
        if (clients.isEmpty()) {
            return Optional.empty();
        }

        String opening = clients.size() == 1
                ? "The client uses this configuration: "
                : "The clients use " + clients.size() + " configurations: ";
        String descriptions = clients.stream().map(ClientSettings::toString).collect(Collectors.joining("; "));
        return Optional.of(opening + descriptions + ".");
    }

    private static Stream<ClientSettings> distinctSettings(Stream<Evidence> producers) {
        return producers.map(Evidence::client).filter(Objects::nonNull).distinct();
    }

    /** The values "0", "1" and "all" sort from weakest to strongest. */
    private static Optional<String> weakestAcks(Stream<ClientSettings> clients) {
        return clients.map(ClientSettings::acks).min(String::compareTo);
    }
}
