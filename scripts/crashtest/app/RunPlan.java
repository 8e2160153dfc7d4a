package scripts.crashtest.app;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import scripts.crashtest.history.Entry;
import scripts.crashtest.input.InputPlan;
import scripts.crashtest.input.InputRecords;
import scripts.lib.core.cli.Secrets;

/**
 * The options of a run that don't depend on how the application is started.
 *
 * @param header what the checks need to know, which starts each history
 * @param isKeyedTable true if the user has declared that the sink keeps one row for each key
 */
public record RunPlan(
        Entry.Header header,
        InputPlan input,
        boolean isKeyedTable,
        int instances,
        Limits limits,
        Servers servers,
        Secrets secrets) {
    public static final int MAX_INSTANCES = 9;

    /** @param outputDelay how long the output may follow its commit */
    public record Limits(
            Duration timeout,
            Duration startupTimeout,
            Optional<Duration> maxStall,
            Duration outputDelay,
            boolean failsFast) {}

    /** @param registryProxy the name under which a fault can hit the schema registry */
    public record Servers(
            List<String> dependencies, boolean hasRegistry, Optional<String> registryProxy, boolean hasCompanions) {
        /** Returns the names that a scenario can use in a fault on a dependency. */
        public List<String> faultTargets() {
            return Stream.concat(dependencies.stream(), registryProxy.stream()).toList();
        }
    }

    public InputRecords records() {
        return input.records();
    }

    public List<String> topics() {
        return input.topicsWith(header.outputs());
    }
}
