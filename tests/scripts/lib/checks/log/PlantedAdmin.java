package scripts.lib.checks.log;

import static scripts.lib.checks.log.PlantedPartition.TOPIC;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeProducersResult;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.internals.CoordinatorKey;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.internals.KafkaFutureImpl;

/** Describes a {@link PlantedPartition}. A real admin client would retry most failures until its timeout. */
public final class PlantedAdmin {
    /** The errors that requests fail with, by the name of the method of {@link Admin}. */
    public final Map<String, Exception> failures = new HashMap<>();

    /** Each action changes the cluster after a call of the named method has produced its response. */
    public final Map<String, Runnable> after = new HashMap<>();

    public List<ProducerState> producers = List.of();
    public TransactionDescription transaction;

    private final PlantedPartition partition;

    PlantedAdmin(PlantedPartition partition) {
        this.partition = partition;
    }

    public Admin client() {
        return (Admin) Proxy.newProxyInstance(Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, this::invoke);
    }

    private Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (method.isDefault()) {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
        } else if (method.getName().equals("close")) {
            return null;
        }

        Object[] futures = respond(method.getName(), arguments).toArray();
        after.getOrDefault(method.getName(), () -> {}).run();

        // Most of Kafka's result classes have no public constructor.
        Constructor<?> constructor = Stream.of(method.getReturnType().getDeclaredConstructors())
                .filter(candidate -> candidate.getParameterCount() == futures.length)
                .findFirst()
                .orElseThrow();
        constructor.setAccessible(true);
        return constructor.newInstance(futures);
    }

    /** Returns the arguments for the constructor of the result. */
    private List<?> respond(String method, Object[] arguments) {
        return switch (method) {
            case "describeCluster" ->
                Arrays.asList(future(method, nodes()), null, future(method, PlantedPartition.CLUSTER_ID), null);
            case "describeLogDirs" -> List.of(futures(method, (Collection<?>) arguments[0], Map.of()));
            case "describeMetadataQuorum" -> List.of(future(method, null));
            case "listTopics" ->
                List.of(future(method, Map.of(TOPIC, new TopicListing(TOPIC, partition.topicId, false))));
            case "describeTopics" -> {
                var names = ((TopicCollection.TopicNameCollection) arguments[0]).topicNames();
                yield Arrays.asList(null, futures(method, names, description()));
            }
            case "describeConfigs" -> {
                Config config = new Config(List.of(new ConfigEntry("cleanup.policy", partition.cleanupPolicy)));
                yield List.of(futures(method, (Collection<?>) arguments[0], config));
            }
            case "listOffsets" -> List.of(offsets((Map<?, ?>) arguments[0], (ListOffsetsOptions) arguments[1]));
            case "describeProducers" -> {
                var state = new DescribeProducersResult.PartitionProducerState(producers);
                yield List.of(futures(method, (Collection<?>) arguments[0], state));
            }
            case "describeTransactions" -> {
                String id = (String) ((Collection<?>) arguments[0]).iterator().next();
                yield List.of(Map.of(CoordinatorKey.byTransactionalId(id), future(method, transaction)));
            }
            default -> throw new IllegalArgumentException("The mock doesn't support " + method + ".");
        };
    }

    private List<Node> nodes() {
        return partition.replicas.stream().map(replica -> replica.node).toList();
    }

    private TopicDescription description() {
        List<Node> nodes = nodes();
        List<Node> isr =
                nodes.stream().filter(node -> partition.isr.contains(node.id())).toList();
        var info = new TopicPartitionInfo(0, partition.leader, nodes, isr);
        return new TopicDescription(TOPIC, false, List.of(info), Set.of(), partition.topicId);
    }

    private Map<Object, Object> offsets(Map<?, ?> requested, ListOffsetsOptions options) {
        Map<Object, Object> offsets = new HashMap<>();
        requested.forEach((name, spec) -> {
            boolean isStart = spec instanceof OffsetSpec.EarliestSpec;
            long offset = isStart ? partition.startOffset : partition.endFor(options.isolationLevel());
            var info = new ListOffsetsResult.ListOffsetsResultInfo(offset, -1, Optional.empty());
            offsets.put(name, future("listOffsets", info));
        });
        return offsets;
    }

    private Map<Object, Object> futures(String method, Collection<?> keys, Object value) {
        return keys.stream().collect(Collectors.toMap(key -> key, key -> future(method, value)));
    }

    private KafkaFuture<Object> future(String method, Object value) {
        KafkaFutureImpl<Object> future = new KafkaFutureImpl<>();
        if (failures.containsKey(method)) {
            future.completeExceptionally(failures.get(method));
        } else {
            future.complete(value);
        }
        return future;
    }
}
