package scripts.lib.steps.perftest;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import scripts.lib.core.cli.ClientHints;
import scripts.lib.core.cli.HelpLayout;

/** Declares the topic and the clients of a load test. find-max-rate and compare-settings have these options too. */
public class LoadOptions {
    @HelpLayout.Group("Load")
    @Option(names = "--topic", required = true, paramLabel = "TOPIC", description = "The topic to send to.")
    String topic;

    @Option(
            names = "--producers",
            paramLabel = "N",
            description = "The number of producers that share the load (default: 1).")
    int producers = 1;

    @Option(names = "--e2e", description = "Also consume the records, and measure the end-to-end latency.")
    public boolean e2e;

    @Mixin
    ContentOptions content = new ContentOptions();

    @Mixin
    ProducerOptions producer = new ProducerOptions();

    @CommandLine.Spec
    CommandLine.Model.CommandSpec spec;

    /** Call this only once, because the payload file may be a pipe. */
    public LoadSettings.Contents toContents(Consumer<String> resultLines) {
        return new LoadSettings.Contents(content.toKeys(), content.toValues(resultLines), content.seed);
    }

    public LoadSettings.Workload toWorkload(Optional<String> otherTopics, LoadSettings.Contents contents) {
        String topics = otherTopics.orElse(topic);
        long transactionMs = Objects.requireNonNullElse(producer.transactionMs, LoadSettings.DEFAULT_TRANSACTION_MS);
        Usage.refuse(topics.matches(",*"), "--topic is empty.");
        Usage.requirePositive("--producers", producers);
        Usage.requirePositive("--transaction-duration-ms", transactionMs);
        return new LoadSettings.Workload(List.of(topics.split(",")), contents, producers, e2e, transactionMs);
    }

    public Optional<Path> configFile() {
        return isTyped("--command-config") ? Optional.empty() : Optional.ofNullable(producer.producerConfig);
    }

    public Map<String, String> commandProperties() {
        boolean usesAlias = !producer.producerProps.isEmpty();
        boolean usesBoth = usesAlias && !producer.commandProperties.isEmpty();
        Usage.refuse(usesBoth, "Use --producer-props or --command-property, not both.");
        return ClientHints.parse(usesAlias ? producer.producerProps : producer.commandProperties);
    }

    /** These properties override the file's, but not --bootstrap-server. */
    public void addProducerProperties(Properties properties) {
        Map<String, String> overrides = commandProperties();
        if (isTyped("--bootstrap-server")) {
            overrides.remove("bootstrap.servers");
        }
        properties.putAll(overrides);

        if (producer.transactionalId != null) {
            properties.put("transactional.id", producer.transactionalId);
        } else if (producer.transactionMs != null) {
            properties.putIfAbsent("transactional.id", "performance-producer-" + UUID.randomUUID());
        }
    }

    private boolean isTyped(String option) {
        return spec.commandLine().getParseResult().hasMatchedOption(option);
    }

    public static void checkRateAndTimeout(double throughput, Duration timeout) {
        Usage.refuse(
                throughput == 0, "--throughput can't be 0. Specify a rate in records per second, or -1 for no limit.");
        Usage.requirePositive("--timeout", timeout.toMillis());
    }
}
