package scripts.lib.cluster.health;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.peers.BrokerSettings;

/** Finds the settings that decide which records are kept, and about which the running brokers disagree. */
final class Disagreements {
    /** The names of one setting are listed in the order of their precedence. */
    private static final List<List<String>> SETTINGS = List.of(
            List.of("log.retention.ms", "log.retention.minutes", "log.retention.hours"),
            List.of("log.retention.bytes"),
            List.of("log.local.retention.ms"),
            List.of("log.local.retention.bytes"),
            List.of("log.cleanup.policy"),
            List.of("log.cleaner.delete.retention.ms"),
            List.of("log.cleaner.min.compaction.lag.ms"),
            List.of("log.message.timestamp.type"),
            List.of("offsets.retention.minutes"),
            List.of("default.replication.factor"),
            List.of("min.insync.replicas"),
            List.of("unclean.leader.election.enable"));

    private Disagreements() {}

    /** A setting as a broker reports it. */
    private record Value(String name, String text) {
        /** Two brokers agree if they have the same time in different units, or the same policies in another order. */
        String meaning() {
            if (!text.matches("-?\\d{1,18}")) {
                return Stream.of(text.split("\\s*,\\s*")).sorted().collect(Collectors.joining(","));
            }

            TimeUnit unit = switch (name) {
                case "log.retention.hours" -> TimeUnit.HOURS;
                case "log.retention.minutes" -> TimeUnit.MINUTES;
                default -> TimeUnit.MILLISECONDS;
            };
            return text.startsWith("-") && unit != TimeUnit.MILLISECONDS
                    ? "-1"
                    : String.valueOf(unit.toMillis(Long.parseLong(text)));
        }
    }

    /** Returns one note for each such setting. A broker that doesn't report a setting isn't compared. */
    static List<String> among(Map<Integer, BrokerSettings> brokers) {
        List<String> notes = new ArrayList<>();
        for (List<String> names : SETTINGS) {
            Map<Value, List<Integer>> brokersByValue = new LinkedHashMap<>();
            new TreeMap<>(brokers)
                    .forEach((id, settings) -> valueOf(names, settings)
                            .ifPresent(value -> brokersByValue
                                    .computeIfAbsent(value, _ -> new ArrayList<>())
                                    .add(id)));

            if (brokersByValue.keySet().stream().map(Value::meaning).distinct().count() > 1) {
                notes.add(describe(brokersByValue));
            }
        }
        return notes;
    }

    private static Optional<Value> valueOf(List<String> names, BrokerSettings settings) {
        return names.stream()
                .map(name ->
                        new Value(name, settings.values().getOrDefault(name, "").strip()))
                .filter(value -> !value.text.isEmpty())
                .findFirst();
    }

    private static String describe(Map<Value, List<Integer>> brokersByValue) {
        String values = brokersByValue.entrySet().stream()
                .map(each -> each.getKey().name + "=" + Cli.printable(each.getKey().text) + " on "
                        + HealthText.nodes("broker", each.getValue()))
                .collect(Collectors.joining(", but "));
        return "The brokers disagree about a setting that decides which records are kept: " + values
                + ". Check which value you intend before you restart another node.";
    }
}
