package scripts.lib.core.cli;

import java.util.*;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.Node;

/** Says what clients do not: that a property is misspelt, and why nothing is acknowledged. */
public final class ClientHints {
    /** Of librdkafka, which clients in other languages use. */
    private static final Map<String, String> FOREIGN = Map.of(
            "sasl.username", "sasl.jaas.config",
            "sasl.password", "sasl.jaas.config",
            "ssl.ca.location", "ssl.truststore.location");

    /** Adds NAME=VALUE pairs to client properties, and warns of all that are misspelt: clients ignore them. */
    public static void add(Properties properties, List<String> pairs, Cli.Common common) {
        for (String pair : pairs) {
            int equals = pair.indexOf('='); // the first: values may have more of them
            if (equals < 1) throw new Cli.Exit(2, "The property '" + pair + "' must have the form NAME=VALUE.");
            properties.put(pair.substring(0, equals), pair.substring(equals + 1));
        }
        for (String name : properties.stringPropertyNames()) {
            String unknown = "The Kafka client has no property " + name + ".";
            meant(name).ifPresent(meant -> common.sayOnce(unknown + " Did you mean " + meant + "?"));
        }
    }

    /** Returns the name that was probably meant: no client knows the given one, and it is much like this one. */
    static Optional<String> meant(String name) {
        if (ProducerConfig.configNames().contains(name)) return Optional.empty(); // most; others take time to load
        Set<String> known = new TreeSet<>(ProducerConfig.configNames());
        known.addAll(ConsumerConfig.configNames());
        known.addAll(AdminClientConfig.configNames());
        if (known.contains(name)) return Optional.empty();
        String similar = Collections.max(known, Comparator.comparing(other -> likeness(name, other)));
        boolean isAlike = likeness(name, similar) > 0.65; // less is a plug-in's: schema.registry.url
        return Optional.ofNullable(FOREIGN.getOrDefault(name, isAlike ? similar : null));
    }

    /** Returns which part of a name's pairs of letters is in the other; of several, the shortest wins. */
    private static double likeness(String name, String other) {
        String written = name.toLowerCase(Locale.ROOT).replace('_', '.');
        IntStream pairs = IntStream.range(1, written.length());
        long shared = pairs.filter(i -> other.contains(written.substring(i - 1, i + 1)))
                .count();
        return shared / (written.length() - 1.0) - other.length() / 10_000.0;
    }

    /** Says why acknowledgements are missing, as soon as that is found out. */
    static void explainSilence(Cli.Common common) {
        new Thread(() -> common.say("Records aren't being acknowledged. %s", silent(common))).start();
    }

    /** Returns which brokers do not answer: a client only says that it got no acknowledgement in time. */
    static String silent(Cli.Common common) {
        List<Node> nodes = Endpoint.parse(common.options.bootstrapServer);
        try (Admin admin = common.admin("default.api.timeout.ms", 3000, "request.timeout.ms", 3000)) {
            nodes.addAll(admin.describeCluster().nodes().get()); // at the addresses that they advertise
        } catch (Exception e) {
            // what is known of the bootstrap addresses has to do
        }
        String protocol = common.protocol().endsWith("SSL") ? common.protocol() : Endpoint.ANY;
        var found = Endpoint.probeAll(nodes, 1000, protocol);
        found.remove(Endpoint.USABLE);
        String silent = String.join(",", found.values());
        return silent.isEmpty()
                ? "Run './jbang watch-isr' to see which partitions are affected."
                : "There is no response from " + silent + ".";
    }
}
