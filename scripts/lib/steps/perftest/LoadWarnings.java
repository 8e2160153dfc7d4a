package scripts.lib.steps.perftest;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.cli.Output;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.observer.StallDiagnosis;

/** Gives the warnings that matter even if a run is only one step of a longer job. */
public class LoadWarnings implements LoadListener {
    final Clients clients;
    final Consumer<String> messages;
    private final String configOption;

    /** The file of client properties is null if there is none. */
    public LoadWarnings(Clients clients, Path commandConfig, Consumer<String> messages) {
        this.clients = clients;
        this.messages = messages;
        configOption = commandConfig == null ? "" : " --command-config " + Invocation.quote(commandConfig.toString());
    }

    @Override
    public void onMissingTopic(String topic) {
        messages.accept("Topic " + topic + " does not exist, so the brokers will create it with their default"
                + " settings. To delete it later, use the tool from an Apache Kafka installation: kafka-topics.sh"
                + " --bootstrap-server " + clients.addresses() + configOption + " --delete --topic " + topic);
    }

    /** The search for the cause has its own thread, because it would delay the intervals. */
    @Override
    public void onSilence(List<String> topics, Optional<String> throttling) {
        String notice = "No record has been acknowledged since "
                + Output.timestamp(Instant.now().minusNanos(Silence.LIMIT_NANOS)) + ". ";
        new Thread(() -> messages.accept(notice + StallDiagnosis.explain(clients, topics, throttling))).start();
    }
}
