package scripts.crashtest.app.live;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import scripts.crashtest.calls.ServerAddress;
import scripts.crashtest.history.Entry;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.Program;

/**
 * Watches which servers the application connects to. An application with a fixed address would otherwise consume and
 * commit the records of a real cluster. This class is thread-safe.
 */
final class ConnectionGuard {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final int POLLS_PER_ORPHAN_SEARCH = 25;
    private static final Pattern SHELL_VARIABLE = Pattern.compile("\\$\\{?(\\w+)}?");

    /** A server that the output command reaches through such a URL isn't Kafka, whatever its port is. */
    private static final Pattern URL =
            Pattern.compile("(https?|jdbc:\\w+(:\\w+)?|postgres(ql)?|mysql|redis|mongodb)://\\S+");

    private final List<ServerAddress> allowed;
    private final List<ServerAddress> ownBrokers;
    private final boolean areConnectionsVisible;
    private final KafkaAddresses kafka = new KafkaAddresses();

    /** The brokers of another cluster that the output command reads. */
    private final Set<ServerAddress> sinkBrokers = ConcurrentHashMap.newKeySet();

    private final Set<String> otherAddresses = new ConcurrentSkipListSet<>();
    private volatile Optional<String> foreignBroker = Optional.empty();

    ConnectionGuard(AppSetup setup, String ownBootstrap) {
        allowed = new ArrayList<>(setup.services().allowedAddresses());
        areConnectionsVisible = setup.launcher().areConnectionsVisible();
        ownBrokers = ServerAddress.findIn(ownBootstrap);

        String command = expandVariables(setup.outputCommand().orElse(""));
        URL.matcher(command).results().forEach(url -> allowed.addAll(ServerAddress.findIn(url.group())));
        for (ServerAddress named : ServerAddress.findIn(command)) {
            if (!allowed.contains(named) && kafka.looksLikeKafka(new InetSocketAddress(named.host(), named.port()))) {
                sinkBrokers.add(named);
            }
        }
    }

    private static String expandVariables(String command) {
        return SHELL_VARIABLE
                .matcher(command)
                .replaceAll(name -> Matcher.quoteReplacement(
                        name.group(1).equals("KAFKA_BOOTSTRAP")
                                ? ""
                                : System.getenv().getOrDefault(name.group(1), "")));
    }

    /** Learns from a connection of the output command whether the sink is a second cluster. */
    void onSinkConnection(InetSocketAddress destination) {
        if (!isAmong(ownBrokers, destination) && !isAmong(allowed, destination) && kafka.looksLikeKafka(destination)) {
            sinkBrokers.add(ServerAddress.of(destination));
        }
    }

    boolean isSinkASecondCluster() {
        return !sinkBrokers.isEmpty();
    }

    /** Runs until it is interrupted. Kills all programs and throws {@link Cli.Exit} if one uses another cluster. */
    Void watch(List<AppInstance> instances, List<Companion> companions) throws InterruptedException {
        Map<Object, Destinations> destinations = new HashMap<>();
        for (int poll = 0; ; poll++) {
            boolean isThorough = poll % POLLS_PER_ORPHAN_SEARCH == 0;
            for (AppInstance instance : instances) {
                Destinations own = destinations.computeIfAbsent(instance, unused -> new Destinations());
                for (InetSocketAddress found : poll(own, instance.program(), isThorough, !instance.traffic.isReady)) {
                    if (instances.stream().noneMatch(other -> other.isProxy(found)) && !isAmong(ownBrokers, found)) {
                        requireHarmless("The application", found, instances, companions);
                        otherAddresses.add(ServerAddress.of(found).toString());
                    }
                }
            }

            for (Companion companion : companions) {
                Destinations own = destinations.computeIfAbsent(companion, unused -> new Destinations());
                boolean isStarting = instances.stream().noneMatch(instance -> instance.traffic.isReady);
                for (InetSocketAddress found : poll(own, companion.program(), isThorough, isStarting)) {
                    if (!companion.isProxy(found) && !isAmong(ownBrokers, found)) {
                        requireHarmless("A companion", found, instances, companions);
                    }
                }
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
    }

    /** @param isStarting true if a launcher may start the actual program at any moment */
    private static List<InetSocketAddress> poll(
            Destinations destinations, Optional<Program> program, boolean isThorough, boolean isStarting) {
        if (program.isEmpty()) {
            return List.of();
        }

        Program.Search search = isStarting ? Program.Search.DESCENDANTS : Program.Search.KNOWN;
        List<InetSocketAddress> found = new ArrayList<>();
        if (isThorough || destinations.mayHaveNew()) {
            found.addAll(
                    destinations.pollNew(() -> program.get().processes(isThorough ? Program.Search.ORPHANS : search)));
        }
        if (isThorough || isStarting) {
            found.addAll(destinations.pollNewOutside(program.get().isolatedSockets()));
        }
        return found;
    }

    private void requireHarmless(
            String subject, InetSocketAddress destination, List<AppInstance> instances, List<Companion> companions) {
        // The output command needn't connect to every broker of its cluster. The others share a host or a port with it.
        boolean isNearSink = sinkBrokers.stream()
                .anyMatch(broker -> broker.port() == destination.getPort()
                        || new ServerAddress(broker.host(), destination.getPort()).matches(destination));
        boolean mayBeSink = isAmong(sinkBrokers, destination)
                || (isNearSink && instances.stream().anyMatch(AppInstance::usesProxy));
        if (mayBeSink || isAmong(allowed, destination) || !kafka.looksLikeKafka(destination)) {
            return;
        }

        instances.forEach(AppInstance::killForGood);
        companions.forEach(Companion::killForGood);
        String address = ServerAddress.of(destination).toString();
        foreignBroker = Optional.of(address);
        throw new Cli.Exit(
                Cli.INCOMPLETE,
                subject + " was killed, because it connected to " + address + ", which looks like another Kafka"
                        + " cluster. Make all of its clients connect to $KAFKA_BOOTSTRAP. If the connection is"
                        + " intended, add --allow-address " + address + ".");
    }

    private static boolean isAmong(Collection<ServerAddress> addresses, InetSocketAddress destination) {
        return addresses.stream().anyMatch(address -> address.matches(destination));
    }

    /** Lists the servers that the application has used besides the proxy, such as its database. */
    Entry.Connections toEntry() {
        return new Entry.Connections(areConnectionsVisible, List.copyOf(otherAddresses), foreignBroker);
    }
}
