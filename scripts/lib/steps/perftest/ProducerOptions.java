package scripts.lib.steps.perftest;

import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;
import scripts.lib.core.cli.HelpLayout;

/** Declares the producer's properties and transactions. */
class ProducerOptions {
    @HelpLayout.Group("Producer settings")
    @Option(
            names = "--command-property",
            arity = "1..*",
            paramLabel = "NAME=VALUE",
            description = "Set producer properties, such as acks=1. They override the properties in the"
                    + " --command-config file.")
    List<String> commandProperties = List.of();

    @Option(
            names = "--transactional-id",
            paramLabel = "ID",
            description = "Send the records in transactions, using this transactional ID.")
    String transactionalId;

    @Option(
            names = "--transaction-duration-ms",
            paramLabel = "MS",
            description = "Send the records in transactions, and commit each transaction after this many"
                    + " milliseconds (default: 3000 if --transactional-id is set).")
    Long transactionMs;

    @Option(
            names = "--producer-props",
            arity = "1..*",
            paramLabel = "NAME=VALUE",
            description = "A deprecated alias for --command-property.")
    List<String> producerProps = List.of();

    @Option(names = "--producer.config", paramLabel = "FILE", description = "A deprecated alias for --command-config.")
    Path producerConfig;
}
