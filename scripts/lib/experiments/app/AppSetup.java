package scripts.lib.experiments.app;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import scripts.lib.checks.history.Entry;
import scripts.lib.checks.output.AlterableInput;
import scripts.lib.checks.output.IdFinder;
import scripts.lib.checks.output.IgnoredFields;
import scripts.lib.core.util.Secrets;
import scripts.lib.experiments.feed.InputPlan;

/**
 * Describes the application under test.
 *
 * @param outputCommand prints the contents of a sink such as a database
 * @param listenPort the bootstrap port of the first instance, or 0 for any free port
 * @param header what the checks need to know, which starts each history
 * @param outputDelay how long the output may follow its commit
 */
public record AppSetup(
        Launcher launcher,
        InputPlan plan,
        List<String> outputTopics,
        Optional<String> outputCommand,
        IdFinder ids,
        IgnoredFields ignoredFields,
        Entry.Header header,
        int instances,
        int listenPort,
        Duration startupTimeout,
        Optional<Duration> maxStall,
        Duration outputDelay,
        ServiceSetup services,
        Secrets secrets) {
    public AlterableInput input() {
        return plan.records();
    }

    /** Returns the input topics, followed by the output topics and the preloaded ones. */
    public List<String> topics() {
        return Stream.of(
                        plan.topicNames().stream(),
                        outputTopics.stream(),
                        plan.preloads().stream().map(InputPlan.Preload::name))
                .flatMap(names -> names)
                .toList();
    }

    /** Returns true to end the sessions and transactions of a dead instance instead of awaiting their timeouts. */
    public boolean shortensTimeouts() {
        return header.shortTimeouts();
    }

    /** @param servers the placeholders for the dependencies and the registry */
    Map<String, String> placeholders(String bootstrap, int instance, Path state, Map<String, String> servers) {
        Map<String, String> values = new HashMap<>(servers);
        values.put("bootstrap", bootstrap);
        values.put("input", plan.isHttp() ? "-" : plan.topicNames().get(0));
        values.put("output", outputTopics.isEmpty() ? "-" : outputTopics.get(0));
        values.put("instance", String.valueOf(instance));
        values.put("state", state.toString());
        return values;
    }
}
