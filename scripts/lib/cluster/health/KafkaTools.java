package scripts.lib.cluster.health;

import java.nio.file.Path;
import java.util.Optional;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.peers.BrokerSettings;

/**
 * Writes the commands of Apache Kafka's tools that the advice contains, so that they run as printed. Kafka 4.2 renamed
 * some options for the client's settings. The older names are used here, because every version accepts them.
 */
record KafkaTools(String addresses, Optional<Path> clientFile) {

    String electPreferredLeaders() {
        return "kafka-leader-election.sh " + connection("--admin.config")
                + " --election-type preferred --all-topic-partitions";
    }

    String deleteSetting(int broker, BrokerSettings settings, String name) {
        String entity = settings.clusterWide().contains(name) ? "--broker-defaults" : "--broker " + broker;
        return "kafka-configs.sh " + connection("--command-config") + " --alter " + entity + " --delete-config " + name;
    }

    /** Completes the advice for the problems that a tool fixes. A command that ends the text is never wrapped. */
    NodeProblem addCommand(NodeProblem problem) {
        return switch (problem.kind()) {
            case DRAINED_BROKER ->
                problem.withAdvice("if it is retired: kafka-cluster.sh unregister --id " + problem.node() + " "
                        + connection("--config"));
            case REPLACED_VOTER -> problem.withAdvice(replaceVoter(problem.node(), problem.location()));
            default -> problem;
        };
    }

    private String replaceVoter(int voter, String oldDirectoryId) {
        String remove = "kafka-metadata-quorum.sh " + connection("--command-config")
                + " remove-controller --controller-id " + voter + " --controller-directory-id=" + oldDirectoryId;
        String add = "kafka-metadata-quorum.sh " + servers() + " --command-config server.properties add-controller";
        String settings = clientFile.isPresent() ? "its own settings and the client's" : "its settings";
        return "run `" + remove + "`, and then on node " + voter + ", with " + settings + " in server.properties: "
                + add;
    }

    private String connection(String fileOption) {
        return servers()
                + clientFile
                        .map(file -> " " + fileOption + " " + Invocation.quote(file.toString()))
                        .orElse("");
    }

    private String servers() {
        return "--bootstrap-server " + Invocation.quote(addresses.replace(" ", ""));
    }
}
