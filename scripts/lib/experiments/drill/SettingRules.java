package scripts.lib.experiments.drill;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigDef.Type;

/**
 * Decides what the lab does with each of Kafka's settings in a file that the user ships. Whatever can change the result
 * is reproduced or refused, and only the rest is set aside. No address, credential, path or foreign class gets through.
 */
final class SettingRules {
    enum Treatment {
        APPLIED,
        /** The setting is applied if it names only Kafka's own classes, and is refused otherwise. */
        APPLIED_IF_KAFKAS,
        /** The value names a host or a rack, so the lab applies its own counterpart. */
        REPLACED,
        /** The setting decides which nodes the lab starts. */
        TOPOLOGY,
        SET_ASIDE,
        REFUSED
    }

    /** @param detail the value that replaces the user's, or the reason for any other treatment */
    record Rule(Treatment treatment, Pattern names, String detail) {
        Rule(Treatment treatment, String names, String detail) {
            this(treatment, Pattern.compile(names), detail);
        }
    }

    private static final Set<Type> PLAIN_TYPES = EnumSet.of(Type.BOOLEAN, Type.SHORT, Type.INT, Type.LONG, Type.DOUBLE);

    private static final Rule PLAIN = new Rule(Treatment.APPLIED, "", "");

    /** A later Kafka version can add a setting that no rule covers. */
    private static final Rule UNKNOWN =
            new Rule(Treatment.REFUSED, "", "It may change the result, and the lab can't reproduce it.");

    private static final List<Rule> RULES = List.of(
            new Rule(
                    Treatment.APPLIED,
                    "acks|buffer.memory.allocation.strategy|compression.type|group.consumer.migration.policy"
                            + "|group.coordinator.rebalance.protocols|group.protocol|group.remote.assignor"
                            + "|isolation.level|log.message.timestamp.type|metadata.recovery.strategy",
                    ""),
            new Rule(
                    Treatment.APPLIED_IF_KAFKAS,
                    "partition.assignment.strategy|group.consumer.assignors|replica.selector.class",
                    "It decides who reads from which broker, and the lab can run only Kafka's own classes."),
            new Rule(Treatment.REPLACED, "group.instance.id", "lab"),
            new Rule(Treatment.REPLACED, "client.rack", "rack1"),
            new Rule(Treatment.TOPOLOGY, "process.roles|controller.quorum.voters", ""),
            new Rule(
                    Treatment.REFUSED,
                    "transactional.id",
                    "A transaction also waits for its coordinator, and the lab's producer has no transactions."),
            new Rule(
                    Treatment.REFUSED,
                    "client.quota.callback.class",
                    "It can throttle the clients, and the lab can't run your classes."),
            setAside(
                    "bootstrap.servers|client.dns.lookup|.*listeners|.*listener.names?|listener.security.protocol.map"
                            + "|controller.quorum.(bootstrap.servers|auto.join.enable)",
                    "It finds the nodes."),
            setAside("(node|broker|client|group).id|broker.rack", "It names a node or a client."),
            setAside(
                    "(ssl|sasl|security|delegation)\\..*|(authorizer|.*policy).class.name|principal.builder.class",
                    "It decides who may connect or act, and a failure doesn't change that."),
            setAside("config.providers", "The lab refuses a placeholder in any setting that it applies."),
            setAside("max.connections.per.ip.*", "All of the lab's nodes and clients share one address."),
            setAside(
                    "(metadata.|cordoned.)?log.dirs?|log.preallocate|log.cleaner\\..*|log.cleanup.policy|remote\\..*",
                    "It places or cleans up the stored records."),
            setAside("(kafka.)?metrics?.(reporters|recording.level)", "It only reports metrics."),
            setAside(
                    "(key|value).(de)?serializer|interceptor.classes|partitioner.class",
                    "It is the service's own code. The lab writes its own records to every partition."),
            setAside(
                    "auto.offset.reset", "It applies only without a valid offset. The lab's group reads every record."),
            setAside(
                    "share.(acknowledgement|acquire).mode|errors.deadletterqueue.topic.name.prefix"
                            + "|group.(share|streams)\\..*(assignors|class|class.name|tags)",
                    "It applies only to share groups and Streams groups."));

    private SettingRules() {}

    private static Rule setAside(String names, String reason) {
        return new Rule(Treatment.SET_ASIDE, names, reason);
    }

    static Rule of(ConfigKey key) {
        return RULES.stream()
                .filter(rule -> rule.names.matcher(key.name).matches())
                .findFirst()
                .orElse(PLAIN_TYPES.contains(key.type) ? PLAIN : UNKNOWN);
    }
}
