package scripts.lib.experiments.app;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.checks.history.Entry;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.TcpSockets;
import scripts.lib.experiments.drain.AppWaits;
import scripts.lib.experiments.drain.InputProgress;
import scripts.lib.experiments.feed.HttpInput;

/** Starts the application, and learns how it commits. */
public final class AppStartup {
    /** A consumer that hasn't joined a group may keep its offsets elsewhere, and never commit. */
    private static final Duration FIRST_COMMIT_TIMEOUT_WITHOUT_GROUP = Duration.ofSeconds(10);

    private static final Duration REBALANCE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration OFFSET_LOOKUP_TIME = Duration.ofSeconds(1);

    private final AppSession session;
    private final AppWaits waits;
    private final AppTraffic traffic;

    public AppStartup(AppSession session) {
        this.session = session;
        waits = session.waits;
        traffic = session.traffic;
    }

    /**
     * Starts the application, and waits until it reads its input. A consumer with auto.offset.reset=latest would skip
     * earlier records. The first instance starts alone, because its command may have to build the program.
     */
    public void start() throws Exception {
        session.start();
        awaitStartup(() -> session.startingInstance().isEmpty());
        for (int instance = 1; instance < session.setup.instances(); instance++) {
            session.addInstance();
        }

        awaitStartup(() -> session.startingInstance().isEmpty()
                && (traffic.fetchedPartitions.containsAll(session.inputTopics.allPartitions())
                        || traffic.pollsEndOffsets));
        awaitFirstRebalance();
        for (Companion companion : session.services.companions) {
            waits.within(session.setup.startupTimeout(), companion::hasStarted);
        }

        // An output command that asks the application itself works only now.
        if (session.sink.isPresent()) {
            session.sink.get().requireUnused(session.instances());
        }
        if (traffic.startsAtLatest()) {
            session.history.accept(new Entry.StartsAtLatest());
        }
    }

    private void awaitStartup(Callable<Boolean> condition) throws Exception {
        Duration timeout = session.setup.startupTimeout();
        if (waits.within(timeout, condition)) {
            return;
        }

        AppInstance instance =
                session.startingInstance().orElse(session.instances().get(0));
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
            Set<String> topics = traffic.fetchedPartitions.stream()
                    .map(TopicPartition::topic)
                    .collect(Collectors.toCollection(TreeSet::new));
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

    private static String describeClosedPort(HttpInput http, AppInstance instance, Duration timeout) {
        List<String> open = instance.program().stream()
                .flatMap(program -> Destinations.socketsOf(program).stream())
                .filter(TcpSockets.TcpSocket::isListening)
                .map(socket -> ServerAddress.of(socket.local()).toString())
                .toList();
        return "The application didn't accept connections on " + ServerAddress.of(http.address(instance.number))
                + " within " + timeout.toSeconds() + " s."
                + (open.isEmpty() ? "" : " It listens on " + String.join(" and ", open) + ".")
                + " Check --input-url.";
    }

    /** The first instance may have fetched every partition before the others joined. An idle instance never fetches. */
    private void awaitFirstRebalance() throws Exception {
        if (session.instances().size() > 1 && !session.setup.plan().isHttp()) {
            waits.within(
                    REBALANCE_TIMEOUT,
                    () -> session.instances().stream().allMatch(instance -> instance.traffic.hasFetchedInput));
            waits.watchFor(OFFSET_LOOKUP_TIME);
        }
    }

    /** Finds out whether and how often the application commits. Call this after the first input has drained. */
    public void measureCommits() throws Exception {
        if (traffic.shareGroups.isEmpty() && !session.setup.plan().isHttp()) {
            boolean usesGroup = traffic.hasJoinedGroup() || !traffic.partitionsByGroup.isEmpty();
            waits.within(
                    usesGroup ? AppTimeouts.FIRST_COMMIT_TIMEOUT : FIRST_COMMIT_TIMEOUT_WITHOUT_GROUP,
                    traffic::commitsOffsets);
        }

        InputProgress progress = session.progress;
        if (traffic.commitsOffsets()) {
            // With auto.offset.reset=latest, a restart would skip the records of a partition that has no commit yet.
            Set<TopicPartition> fed = IntStream.range(0, progress.fed())
                    .mapToObj(progress.inputs::partition)
                    .collect(Collectors.toSet());
            waits.within(
                    session.connection.timeout,
                    () -> fed.stream()
                            .allMatch(partition ->
                                    session.offsets.ofInput(partition).orElseThrow() > 0));

            // Another group may read a further topic, and commit later. A table has no commits at all.
            waits.within(
                    FIRST_COMMIT_TIMEOUT_WITHOUT_GROUP,
                    () -> traffic.groupsByInputTopic
                            .keySet()
                            .containsAll(session.setup.plan().topicNames()));
            measureCommitInterval();
        }
        session.timeouts.usualDelay =
                Optional.of(traffic.commitsOffsets() ? progress.longestCommitDelay() : progress.longestWait());
    }

    /**
     * A commit timer starts with the consumer, so the first commit says little about its interval. A record that is fed
     * just after a commit waits for a whole one.
     */
    private void measureCommitInterval() throws Exception {
        InputProgress progress = session.progress;
        if (!traffic.hasCommittedRepeatedly()) {
            session.feeder.feedUpTo(progress.fed() + 1);
            waits.within(AppTimeouts.FIRST_COMMIT_TIMEOUT, () -> progress.committedPrefix() == progress.fed());
        }
    }
}
