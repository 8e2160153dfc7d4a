package scripts.lib.cluster.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DeleteConsumerGroupsResult;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsResult;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import support.PlantedBrokers;

class ProbeCleanupTest {
    private static final String OLD_NAME = "kraft-lab-probe-s00000-AAAAAAAAAAAAAAAAAAAAAA";

    private final StringWriter err = new StringWriter();
    private final List<Long> groupDeletionNanos = new ArrayList<>();
    private Optional<Errors> coordinatorLookup = Optional.empty();
    private Runnable onGroupDeletion = () -> {};
    private boolean isTopicDeleted;
    private List<GroupListing> oldGroups = List.of();
    private final Set<Object> deletedTopics = ConcurrentHashMap.newKeySet();

    @Test
    void aDeniedDeletionIsReportedAndNotRetried() throws Exception {
        probe(Errors.GROUP_AUTHORIZATION_FAILED, Errors.GROUP_ID_NOT_FOUND);

        assertEquals(1, groupDeletionNanos.size());
        assertTrue(err.toString().contains("(GroupAuthorizationException), so it may remain."), err.toString());
    }

    @Test
    void aGroupThatTheProbeMayNotJoinNeedsNoDeletion() throws Exception {
        coordinatorLookup = Optional.of(Errors.GROUP_AUTHORIZATION_FAILED);
        probe(Errors.GROUP_ID_NOT_FOUND);

        assertEquals(List.of(), groupDeletionNanos);
    }

    @Test
    void aRetryFollowsAPause() throws Exception {
        probe(Errors.UNKNOWN_SERVER_ERROR, Errors.GROUP_ID_NOT_FOUND);

        assertEquals(2, groupDeletionNanos.size());
        Duration pause = Duration.ofNanos(groupDeletionNanos.get(1) - groupDeletionNanos.get(0));
        assertTrue(pause.toMillis() >= 200, pause.toString());
        assertFalse(err.toString().contains("temporary group"), err.toString());
    }

    @Test
    void ctrlCTakesEffectAfterTheCleanup() {
        onGroupDeletion = Thread.currentThread()::interrupt;
        try {
            assertThrows(InterruptedException.class, () -> probe(Errors.GROUP_ID_NOT_FOUND));
            assertTrue(isTopicDeleted);
        } finally {
            Thread.interrupted();
        }
    }

    @Test
    void anOldGroupWithAMemberDoesNotKeepTheOldTopics() throws Exception {
        oldGroups = List.of(new GroupListing(OLD_NAME, Optional.empty(), "consumer", Optional.empty()));
        probe(Errors.GROUP_ID_NOT_FOUND);

        assertTrue(deletedTopics.contains(OLD_NAME), deletedTopics.toString());
    }

    /** Runs a probe whose attempts to delete its group get these errors, in order. */
    private void probe(Errors... errors) throws Exception {
        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0)) {
            brokers.topics.add(ProbeMetadata.GROUPS);
            oldGroups.forEach(group -> brokers.topics.add(group.groupId()));
            brokers.coordinatorLookup = coordinatorLookup;
            Cli.Common common =
                    Connection.of("probe", new PrintWriter(err), event -> {}, List.of("-b", brokers.address()));
            new Probe(common, common, null, Duration.ofMinutes(1), false) {
                @Override
                protected Admin admin(Properties properties) {
                    return interceptDeletions(super.admin(properties), errors);
                }
            }.run();
        }
    }

    /** The results of the admin client have no public constructor. */
    private static Object newResult(Class<?> type, Object content) throws ReflectiveOperationException {
        var constructor = type.getDeclaredConstructors()[0];
        constructor.setAccessible(true);
        return constructor.newInstance(content);
    }

    private Admin interceptDeletions(Admin admin, Errors... errors) {
        return (Admin) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Admin.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("listGroups") && !oldGroups.isEmpty()) {
                        return newResult(ListGroupsResult.class, KafkaFuture.completedFuture(oldGroups));
                    }
                    if (method.getName().equals("deleteConsumerGroups") && arguments[0].equals(List.of(OLD_NAME))) {
                        KafkaFutureImpl<Void> refusal = new KafkaFutureImpl<>();
                        refusal.completeExceptionally(Errors.NON_EMPTY_GROUP.exception());
                        return newResult(DeleteConsumerGroupsResult.class, Map.of(OLD_NAME, refusal));
                    }
                    if (method.getName().equals("deleteConsumerGroups")) {
                        groupDeletionNanos.add(System.nanoTime());
                        onGroupDeletion.run();
                        throw errors[groupDeletionNanos.size() - 1].exception();
                    }
                    if (method.getName().equals("deleteTopics")) {
                        deletedTopics.addAll((Collection<?>) arguments[0]);
                        isTopicDeleted = !Thread.currentThread().isInterrupted();
                    }
                    return method.invoke(admin, arguments);
                });
    }
}
