package scripts.crashtest.app.live;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.apache.kafka.common.TopicPartition;
import scripts.crashtest.app.AppWaits;
import scripts.crashtest.app.RunningApp;
import scripts.crashtest.calls.ServerAddress;
import scripts.crashtest.history.Entry;
import scripts.crashtest.input.HttpInput;
import scripts.lib.core.cli.Cli;

/** Starts the application, and explains why it doesn't read its input. */
final class AppStartup {
    private static final Duration REBALANCE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration OFFSET_LOOKUP_TIME = Duration.ofSeconds(1);

    private final AppSession session;
    private final RunningApp app;
    private final AppWaits waits;
    private final AppTraffic traffic;

    AppStartup(AppSession session, RunningApp app) {
        this.app = app;
        this.session = session;
        waits = new AppWaits(app);
        traffic = session.traffic;
    }

    /**
     * Starts the application, and waits until it reads its input. A consumer with auto.offset.reset=latest would skip
     * earlier records. The first instance starts alone, because its command may have to build the program.
     */
    void start() throws Exception {
        session.start(app);
        awaitStartup(() -> session.instances.starting().isEmpty());
        for (int instance = 1; instance < session.setup.run().instances(); instance++) {
            session.instances.add();
        }

        awaitStartup(() -> session.instances.starting().isEmpty()
                && (traffic.fetchedPartitions.containsAll(session.inputTopics.allPartitions())
                        || traffic.pollsEndOffsets));
        awaitFirstRebalance();
        for (Companion companion : session.services.companions) {
            waits.within(session.setup.startupTimeout(), companion::hasStarted);
        }

        // An output command that asks the application itself works only now.
        if (session.sink.isPresent()) {
            session.sink.get().requireUnused(session.instances.all());
        }
        if (traffic.startsAtLatest() && !session.setup.plan().isHttp()) {
            session.history.accept(new Entry.StartsAtLatest());
        }
    }

    private void awaitStartup(Callable<Boolean> condition) throws Exception {
        Duration timeout = session.setup.startupTimeout();
        if (waits.await("the application to read all partitions of its input", timeout, condition)) {
            return;
        }

        session.guard.inspectStalledStart();

        AppInstance instance =
                session.instances.starting().orElse(session.instances.all().get(0));
        session.tasks.suspect(instance);
        String failure = session.setup
                .plan()
                .http()
                .map(http -> describeClosedPort(http, instance, timeout))
                .orElseGet(() -> describeUnreadInput(instance, timeout));
        throw new Cli.Exit(Cli.INCOMPLETE, failure + " If it is only slow, increase --startup-timeout.");
    }

    private String describeUnreadInput(AppInstance instance, Duration timeout) {
        String problem = instance.explainConnectionProblem();
        if (problem.isEmpty()) {
            List<String> topics = traffic.fetchedTopics();
            problem = topics.isEmpty()
                    ? "It connected to the proxy, but fetched no records. Check --input."
                    : "It read from " + String.join(", ", topics) + ". Check --input.";
        } else if (session.setup.launcher().container.isPresent()) {
            problem += " A firewall on this machine may also block the container's connections.";
        }

        String unread = session.inputTopics.allPartitions().stream()
                .filter(partition -> !traffic.fetchedPartitions.contains(partition))
                .map(TopicPartition::topic)
                .findFirst()
                .orElse(session.setup.plan().topicNames().get(0));
        return "The application didn't read all partitions of " + unread + " within " + timeout.toSeconds() + " s. "
                + problem;
    }

    static String describeClosedPort(HttpInput http, AppInstance instance, Duration timeout) {
        List<String> open = instance.program().stream()
                .flatMap(Destinations::listenersOf)
                .map(address -> ServerAddress.of(address).toString())
                .toList();
        return "The application didn't accept connections on " + ServerAddress.of(http.address(instance.number()))
                + " within " + timeout.toSeconds() + " s."
                + (open.isEmpty() ? "" : " It listens on " + String.join(" and ", open) + ".")
                + " Check --input-url.";
    }

    /** The first instance may have fetched every partition before the others joined. An idle instance never fetches. */
    private void awaitFirstRebalance() throws Exception {
        if (session.instances.all().size() > 1 && !session.setup.plan().isHttp()) {
            waits.within(
                    REBALANCE_TIMEOUT,
                    () -> session.instances.all().stream().allMatch(instance -> instance.traffic.hasFetchedInput));
            waits.watchFor(OFFSET_LOOKUP_TIME);
        }
    }
}
