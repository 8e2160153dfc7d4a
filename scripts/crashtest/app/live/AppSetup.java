package scripts.crashtest.app.live;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import scripts.crashtest.app.RunPlan;
import scripts.crashtest.history.Entry;
import scripts.crashtest.input.InputPlan;
import scripts.crashtest.output.IdFinder;
import scripts.crashtest.output.IgnoredFields;
import scripts.lib.core.cli.Secrets;

/**
 * Describes the application under test.
 *
 * @param outputCommand prints the contents of a sink such as a database
 * @param listenPort the bootstrap port of the first instance, or 0 for any free port
 */
public record AppSetup(
        RunPlan run,
        Launcher launcher,
        Optional<String> outputCommand,
        IdFinder ids,
        IgnoredFields ignoredFields,
        int listenPort,
        ServiceSetup services) {
    /** Returns the launchers of the application and of its companions. */
    Stream<Launcher> launchers() {
        return Stream.concat(Stream.of(launcher), services.companions().stream());
    }

    /** Makes the run mask the secrets in the configuration files of the application and its companions. */
    void collectSecrets() {
        launchers().forEach(program -> program.collectSecrets(secrets()));
    }

    InputPlan plan() {
        return run.input();
    }

    Entry.Header header() {
        return run.header();
    }

    List<String> outputTopics() {
        return run.header().outputs();
    }

    Duration startupTimeout() {
        return run.limits().startupTimeout();
    }

    Secrets secrets() {
        return run.secrets();
    }

    /** @param servers the placeholders for the dependencies and the registry */
    Map<String, String> placeholders(String bootstrap, int instance, Path state, Map<String, String> servers) {
        Map<String, String> values = new HashMap<>(servers);
        values.put("bootstrap", bootstrap);
        values.put("input", plan().isHttp() ? "-" : plan().topicNames().get(0));
        values.put("output", outputTopics().isEmpty() ? "-" : outputTopics().get(0));
        values.put("instance", String.valueOf(instance));
        values.put("state", state.toString());
        return values;
    }
}
