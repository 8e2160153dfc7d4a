package scripts.lib.experiments.scenario;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.cluster.runtime.ClusterRequest;
import scripts.lib.faults.model.ScenarioLine;
import scripts.lib.faults.model.Typos;

/** The topology and the settings that a scenario declares with "set" lines. Command-line options take precedence. */
public final class ScenarioSettings {
    private static final String NODE_COUNT = "[1-9]";

    /** The values that a setting accepts, and their description for error messages. */
    private record Syntax(String regex, String description) {}

    private static final Map<String, Syntax> SYNTAX = new TreeMap<>(Map.of(
            "nodes", new Syntax(NODE_COUNT, "a number from 1 to 9"),
            "brokers", new Syntax(NODE_COUNT, "a number from 1 to 9"),
            "controllers", new Syntax(NODE_COUNT, "a number from 1 to 9"),
            "timeouts", new Syntax("default|fast", "default or fast"),
            "records", new Syntax("0|[1-9]\\d{0,11}", "a whole number"),
            "rate", new Syntax("[1-9]\\d{0,5}", "a whole number from 1 to 999999"),
            "acks", new Syntax("1|all", "1 or all")));

    private final Map<String, String> values = new HashMap<>();

    /** Returns the settings of a scenario that a program writes. */
    public static ScenarioSettings of(Map<String, String> values) {
        ScenarioSettings settings = new ScenarioSettings();
        settings.values.putAll(values);
        return settings;
    }

    /** Returns the "set" lines that declare these settings. */
    public String toText() {
        return new TreeMap<>(values)
                .entrySet().stream()
                        .map(setting -> "set " + setting.getKey() + " " + setting.getValue() + "\n")
                        .collect(Collectors.joining());
    }

    void read(ScenarioLine line) {
        String names = String.join(", ", SYNTAX.keySet());
        String name = line.take("one of these settings: " + names);
        Syntax syntax = SYNTAX.get(name);
        if (syntax == null) {
            throw line.error("'" + name + "' isn't a setting." + Typos.suggest(name, SYNTAX.keySet())
                    + " Valid settings are " + names + ".");
        }

        String value = line.takeAfter(name, syntax.description);
        if (!value.matches(syntax.regex)) {
            throw line.error("'" + value + "' isn't valid for '" + name + "'. Use " + syntax.description + ".");
        }
        if (values.putIfAbsent(name, value) != null) {
            throw line.error("The scenario already sets '" + name + "'. Remove one of the lines.");
        }
        if (values.containsKey("nodes") && (values.containsKey("brokers") || values.containsKey("controllers"))) {
            values.remove(name);
            throw line.error("You can't combine 'nodes' with 'brokers' or 'controllers'. Remove one of the lines.");
        }
    }

    public Optional<String> get(String name) {
        return Optional.ofNullable(values.get(name));
    }

    public boolean hasTopology() {
        return Stream.of("nodes", "brokers", "controllers").anyMatch(values::containsKey);
    }

    /** @param kafka the version that the user asked for, or null */
    public ClusterRequest clusterRequest(String kafka) {
        return new ClusterRequest(count("nodes"), count("brokers"), count("controllers"), kafka);
    }

    private Integer count(String name) {
        return get(name).map(Integer::valueOf).orElse(null);
    }
}
