package scripts.lib.cluster.health;

import java.util.*;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.utils.Utils;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.ClusterNodes;
import scripts.lib.core.cli.Endpoint;

/**
 * The controllers whose addresses a broker has in its configuration. Where controllers want a login, nobody names the
 * voters of a dynamic quorum that is lost, but these addresses can be tried.
 */
final class ConfiguredControllers {
    private static final String ADDRESSES = "controller.quorum.bootstrap.servers";
    private static final int PATIENCE_MS = 1_000;

    private final Admin admin;

    ConfiguredControllers(Admin admin) {
        this.admin = admin;
    }

    /** Returns a sentence on those that do not answer, if the addresses are known. */
    Optional<String> missing() throws InterruptedException {
        List<Node> controllers = addresses().map(Cli.Common::nodes).orElse(List.of());
        if (controllers.isEmpty()) {
            return Optional.empty();
        }
        List<Node> silent = controllers.stream()
                .filter(node -> !Endpoint.answers(node.host(), node.port(), PATIENCE_MS))
                .toList();
        String answering = (controllers.size() - silent.size()) + " of " + controllers.size() + " controllers answer";
        String start = silent.isEmpty() ? "look at their logs" : "start those at " + names(silent);
        return Optional.of("No active controller: " + answering + "; " + start);
    }

    private static String names(List<Node> nodes) {
        return nodes.stream()
                .map(node -> Utils.formatAddress(node.host(), node.port()))
                .collect(Collectors.joining(", "));
    }

    private Optional<String> addresses() throws InterruptedException {
        try {
            for (Node broker : ClusterNodes.brokers(admin, PATIENCE_MS)) {
                if (!Endpoint.answers(broker.host(), broker.port(), PATIENCE_MS)) {
                    continue;
                }
                var resource = new ConfigResource(ConfigResource.Type.BROKER, broker.idString());
                var options = new DescribeConfigsOptions().timeoutMs(2 * PATIENCE_MS);
                ConfigEntry addresses = admin.describeConfigs(List.of(resource), options)
                        .all()
                        .get()
                        .get(resource)
                        .get(ADDRESSES);
                return Optional.ofNullable(addresses).map(ConfigEntry::value).filter(value -> !value.isBlank());
            }
        } catch (ExecutionException notShown) {
            // then the voters stay unknown
        }
        return Optional.empty();
    }
}
