//DEPS org.apache.kafka:kafka-clients:4.4.0
//DEPS org.slf4j:slf4j-simple:1.7.36

package scripts.lib.core.cli;

import static java.util.stream.Collectors.*;
import static scripts.lib.core.cli.ExitCodes.*;

import java.time.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;

/**
 * Creates the Kafka clients for one cluster.
 *
 * @param clusterName how an error message refers to the cluster
 */
public record Clients(Properties properties, Duration timeout, String clusterName) {
    private static final int PROBE_TIMEOUT_MS = 1_500;
    private static final int MAX_ROUND_TRIP_MS = 5_000;

    public String addresses() {
        return properties.getProperty("bootstrap.servers");
    }

    public String protocol() {
        return properties.getProperty("security.protocol", "PLAINTEXT");
    }

    public int timeoutMs() {
        return (int) Math.min(timeout.toMillis(), Integer.MAX_VALUE);
    }

    /** Measures the round trip to the bootstrap servers. The result is empty if none of them responds. */
    public Optional<RoundTrip> findRoundTrip() throws InterruptedException {
        int limitMs = Math.min(patienceMs(), MAX_ROUND_TRIP_MS);
        return Endpoint.fastestRoundTrip(Endpoint.parse(addresses()), limitMs, protocol());
    }

    /** If no bootstrap server responds, this returns a round trip that extends no timeout. */
    public RoundTrip measureRoundTrip() throws InterruptedException {
        return findRoundTrip().orElse(new RoundTrip(0));
    }

    /** Waits up to the timeout for a broker that responds. */
    public ConnectedAdmin connectAdmin(RoundTrip roundTrip) throws ExecutionException, InterruptedException {
        String usable = usableAddresses(Endpoint.SILENT);
        return ConnectedAdmin.race(() -> adminAt("bootstrap.servers", usable, timeoutMs()), roundTrip);
    }

    /** Returns a copy of the client properties with the overrides applied. */
    public Properties propertiesWith(Map<String, ?> overrides) {
        Properties copy = (Properties) properties.clone();
        overrides.forEach((name, value) -> copy.put(name, String.valueOf(value)));
        return copy;
    }

    /** Prefers the addresses that respond, because a client keeps waiting for a paused broker. */
    public Admin admin(Map<String, ?> overrides) {
        Properties config = propertiesWith(overrides);
        config.put("bootstrap.servers", usableAddresses(Endpoint.SILENT));

        // The client rejects a request timeout that exceeds the timeout of the whole call.
        int requestTimeoutMs = new AdminClientConfig(config).getInt("request.timeout.ms");
        config.put("request.timeout.ms", String.valueOf(Math.min(requestTimeoutMs, timeout.toMillis())));
        config.putIfAbsent("default.api.timeout.ms", String.valueOf(timeout.toMillis()));
        return create(Admin::create, config);
    }

    /** Connects without a probe. The property is bootstrap.servers, or bootstrap.controllers (KIP-919). */
    public Admin adminAt(String property, String addresses, int timeoutMs) {
        var config = propertiesWith(Map.of("request.timeout.ms", timeoutMs, "default.api.timeout.ms", timeoutMs));
        config.remove("bootstrap.servers");
        config.put(property, addresses);
        return create(Admin::create, config);
    }

    /** Returns the usable bootstrap addresses, or else those in a tolerated state. Fails if there are neither. */
    public String usableAddresses(Endpoint.State... tolerated) {
        var found = Endpoint.probeAll(Endpoint.parse(addresses()), PROBE_TIMEOUT_MS, protocol());

        // Any other state comes from a server that has responded in time.
        boolean mayBeSlow = Set.of(Endpoint.SILENT, Endpoint.CLOSED).containsAll(found.keySet());
        if (mayBeSlow && Collections.disjoint(found.keySet(), List.of(tolerated))) {
            found = probePatiently(found);
        }

        if (found.containsKey(Endpoint.USABLE)) {
            return found.get(Endpoint.USABLE);
        }
        for (Endpoint.State state : tolerated) {
            if (found.containsKey(state)) {
                return found.get(state);
            }
        }

        var problems = found.keySet().stream().map(Endpoint.State::problem).sorted();
        throw Failures.unreachable(clusterName, problems.collect(joining(". At another address, ")));
    }

    /** Doubles the timeout of the probes until an address is usable, or until the time is used up. */
    private Map<Endpoint.State, String> probePatiently(Map<Endpoint.State, String> firstResult) {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(patienceMs() - PROBE_TIMEOUT_MS);
        Map<Endpoint.State, String> found = firstResult;
        long attemptMs = PROBE_TIMEOUT_MS;
        while (found.containsKey(Endpoint.SILENT) && !found.containsKey(Endpoint.USABLE)) {
            long startNanos = System.nanoTime();
            attemptMs = Math.min(2 * attemptMs, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - startNanos));
            if (attemptMs <= PROBE_TIMEOUT_MS) {
                break;
            }

            found = probeInterruptibly((int) attemptMs);
            if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) < attemptMs / 2) {
                // No probe has timed out, so more time wouldn't help.
                break;
            }
        }
        return found;
    }

    /** A socket ignores Ctrl-C, so a long probe runs on another thread. */
    private Map<Endpoint.State, String> probeInterruptibly(int attemptMs) {
        var probes = new FutureTask<>(() -> Endpoint.probeAll(Endpoint.parse(addresses()), attemptMs, protocol()));
        Daemons.start("probes", probes);
        try {
            return probes.get();
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } catch (ExecutionException e) {
            throw new CompletionException(e.getCause());
        }
    }

    /** The lab's nodes run on this machine, so a silent one is paused. Any other broker may be distant or busy. */
    public int patienceMs() {
        return LabCluster.isAt(addresses()) ? PROBE_TIMEOUT_MS : Math.max(PROBE_TIMEOUT_MS, timeoutMs());
    }

    /** Calls a client's constructor, and reports rejected properties as a usage error. */
    public static <T> T create(Function<Properties, T> constructor, Properties config) {
        try {
            return constructor.apply(config);
        } catch (KafkaException e) {
            boolean usesSasl = config.getProperty("security.protocol", "").startsWith("SASL");
            if (usesSasl && !config.containsKey("sasl.jaas.config")) {
                throw new Exit(USAGE, "SASL requires sasl.jaas.config. Add it to the --command-config file.");
            }
            throw Failures.invalidProperties(e);
        }
    }
}
