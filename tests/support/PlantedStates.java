package support;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import support.PlantedBrokers.Kind;

/** Lists the states of {@link PlantedBrokers} that concern the health of its cluster, and combines them at random. */
public final class PlantedStates {
    /** The checks mostly wait for the commands' timers. */
    private static final int PARALLEL_CLUSTERS = 6;

    private interface Change {
        void applyTo(PlantedBrokers brokers) throws Exception;
    }

    /** Each name starts with the field that the change sets. */
    private static final Map<String, Change> CHANGES = new TreeMap<>(Map.ofEntries(
            change("portOfThird closed", b -> b.portOfThird = OptionalInt.of(closedPort())),
            change("portOfThird dead", b -> {
                b.portOfThird = OptionalInt.of(closedPort());
                b.lastFetchMs.put(3, 1L);
            }),
            change("onlyLeader 1", b -> b.onlyLeader = OptionalInt.of(1)),
            change("onlyLeader 3", b -> b.onlyLeader = OptionalInt.of(3)),
            change("hidesTopics", b -> b.hidesTopics = true),
            change("minInSync 1", b -> b.minInSync = 1),
            change("minInSync 3", b -> b.minInSync = 3),
            change("minInSync 4", b -> b.minInSync = 4),
            change("isLeaderless", b -> b.isLeaderless = true),
            change("hidesSettings", b -> b.hidesSettings = true),
            change("isThirdDown", b -> {
                b.isThirdDown = true;
                b.isr = List.of(1, 2);
            }),
            change("replicas in another order", b -> b.replicas = List.of(1, 3, 2)),
            change("replicas unnamed", b -> {
                b.onlyLeader = OptionalInt.of(1);
                b.replicas = List.of();
                b.isr = List.of();
            }),
            change("isr of two", b -> b.isr = List.of(1, 2)),
            change("isr of one", b -> b.isr = List.of(1)),
            change("adding", b -> {
                b.adding = List.of(3);
                b.isr = List.of(1, 2);
            }),
            change("removing", b -> b.removing = List.of(3)),
            change("racks", b -> b.racks.putAll(Map.of(1, "a", 2, "a", 3, "b"))),
            change("voters of one", b -> b.voters = List.of(2)),
            change("voters of two", b -> b.voters = List.of(1, 2)),
            change("fenced", b -> b.fenced = Set.of(3)),
            change("lastFetchMs", b -> b.lastFetchMs.put(3, 1L)),
            change("lagging", b -> b.lagging = Set.of(3)),
            change("configSource of the topic", b -> b.configSource = 1),
            change("settings unclean", b -> b.settings.put("unclean.leader.election.enable", "true")),
            change(
                    "settingsByBroker with another listener",
                    b -> b.settingsByBroker.put("3", Map.of("listener.security.protocol.map", "INTERNAL:SSL"))),
            change(
                    "settingsByBroker with another controller listener",
                    b -> b.settingsByBroker.put(
                            "3",
                            Map.of("controller.listener.names", "QUORUM", "listeners", "INTERNAL://:0,QUORUM://:0"))),
            change("minInSyncByBroker", b -> b.minInSyncByBroker.put("3", 3)),
            change("metadataVersion 3.6", b -> b.metadataVersion = 14),
            change("quorumError denied", b -> b.quorumError = Errors.CLUSTER_AUTHORIZATION_FAILED),
            change("offsetsError", b -> b.offsetsError = Errors.KAFKA_STORAGE_ERROR),
            change("logDirsError", b -> b.logDirsError = Errors.UNKNOWN_SERVER_ERROR),
            change("configsError", b -> b.configsError = Errors.TOPIC_AUTHORIZATION_FAILED),
            change("reassignmentsError", b -> b.reassignmentsError = Errors.CLUSTER_AUTHORIZATION_FAILED),
            change("deniesDescribingTopics", b -> b.deniesDescribingTopics = true),
            change("storedTopic hidden", b -> b.storedTopic = Optional.of("payroll")),
            change("brokersWithDeniedSettings", b -> b.brokersWithDeniedSettings = Set.of("3")),
            change("ownId", b -> b.ownId = OptionalInt.of(1)),
            change("replaced", b -> b.replaced = Set.of(3)),
            change("controllerPorts", b -> b.controllerPorts.put(3, closedPort())),
            change("newControllerPorts", b -> b.newControllerPorts.put(3, closedPort())),
            change("interBrokerPorts", b -> b.interBrokerPorts.put(3, closedPort())),
            change("twinFetchAgesMs", b -> b.twinFetchAgesMs.put(3, 0L))));

    private PlantedStates() {}

    public record State(Kind kind, List<String> changes) {
        PlantedBrokers start() throws Exception {
            PlantedBrokers brokers = new PlantedBrokers(kind, 0);
            for (String name : changes) {
                CHANGES.get(name).applyTo(brokers);
            }
            return brokers;
        }
    }

    public interface Check {
        /** Returns a description of each thing that is wrong. */
        List<String> findFaults(PlantedBrokers brokers) throws Exception;
    }

    private static Map.Entry<String, Change> change(String name, Change change) {
        return Map.entry(name, change);
    }

    private static int closedPort() throws Exception {
        return Ports.reserve(1).getFirst();
    }

    /** Returns each kind of cluster without a change, and each change alone. */
    public static List<State> all() {
        return Stream.concat(
                        Stream.of(Kind.values()).map(kind -> new State(kind, List.of())),
                        CHANGES.keySet().stream().map(name -> new State(Kind.KAFKA_4, List.of(name))))
                .toList();
    }

    /** Returns combinations of two or three changes. KRAFT_LAB_TRIALS overrides their number. */
    public static List<State> combinations(int count) {
        Random random = new Random(1);
        List<String> names = List.copyOf(CHANGES.keySet());
        return Stream.generate(() -> new State(
                        Kind.values()[random.nextInt(Kind.values().length)],
                        random.ints(2 + random.nextInt(2), 0, names.size())
                                .mapToObj(names::get)
                                .toList()))
                .limit(Integer.parseInt(System.getenv().getOrDefault("KRAFT_LAB_TRIALS", "" + count)))
                .toList();
    }

    /** Runs the check in each state, and returns its faults with the names of their states. */
    public static List<String> findFaults(List<State> states, Check check)
            throws ExecutionException, InterruptedException {
        return inParallel(states, state -> () -> faultsIn(state, check));
    }

    private static List<String> faultsIn(State state, Check check) throws Exception {
        try (PlantedBrokers brokers = state.start()) {
            return check.findFaults(brokers).stream()
                    .map(fault -> state + ": " + fault + "\n")
                    .toList();
        }
    }

    private static <T> List<T> inParallel(List<State> states, Function<State, Callable<List<T>>> task)
            throws ExecutionException, InterruptedException {
        List<T> results = new ArrayList<>();
        try (var executor = Executors.newFixedThreadPool(PARALLEL_CLUSTERS)) {
            for (var result : executor.invokeAll(states.stream().map(task).toList())) {
                results.addAll(result.get());
            }
        }
        return results;
    }
}
