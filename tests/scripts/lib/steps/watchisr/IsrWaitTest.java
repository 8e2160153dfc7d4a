package scripts.lib.steps.watchisr;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.connection.Clients;
import scripts.lib.core.util.ExitCodes.Exit;
import support.Inconclusive;
import support.PlantedBrokers;
import support.PlantedBrokers.Kind;
import support.TestCluster;

/** Tests how a wait of watch-isr ends. */
@Timeout(120)
class IsrWaitTest {
    private static Watcher watcher(Clients clients) {
        return new Watcher(() -> clients, new WatchSettings(Set.of(), false, Duration.ofMillis(20), true));
    }

    @Test
    void aHealthyBrokerWithoutTheClientsListenerIsInSync() throws Exception {
        try (var brokers = new PlantedBrokers(Kind.PART_LISTENER, 0)) {
            var now = watcher(brokers.clients()).snapshot();

            assertEquals(List.of(1, 2, 3), now.brokers());
            assertTrue(Until.IN_SYNC.test(now), now.toString());
        }
    }

    @Test
    void failsIfTheStateIsNotReachedInTime() throws Exception {
        try (var brokers = new PlantedBrokers(Kind.KAFKA_4, 0)) {
            brokers.isr = List.of(1, 2);
            var watcher = watcher(brokers.clients());

            Exit failure = Inconclusive.ask("a state that isn't reached", Duration.ofMillis(800), timeout -> {
                Exit exit = assertThrows(
                        Exit.class, () -> watcher.await(Until.IN_SYNC, timeout, new Watcher.Listener() {}));
                Inconclusive.throwIf(exit.code == Cli.UNREACHABLE, "the timeout expired before the first response");
                return exit;
            });

            assertEquals(Cli.MISSED, failure.code);
            assertTrue(failure.getMessage().contains("didn't reach the state in-sync"), failure.getMessage());
        }
    }

    @Test
    void closesItsAdminClients() throws Exception {
        try (var brokers = new PlantedBrokers(Kind.KAFKA_4, 0)) {
            String clientId = UUID.randomUUID().toString();
            var clients = brokers.clients();
            clients.properties().put("client.id", clientId);

            watcher(clients).await(now -> hasOpenClient(clientId), TestCluster.PATIENCE, new Watcher.Listener() {});

            TestCluster.await("the clients to close", () -> !hasOpenClient(clientId));
        }
    }

    /** An admin client has a thread that is named after it, and that runs until the client is closed. */
    private static boolean hasOpenClient(String clientId) {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().contains(clientId));
    }
}
