package scripts.lib.experiments.app;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import scripts.lib.checks.history.Entry;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.drain.AppWaits;
import scripts.lib.experiments.drain.InputProgress;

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
                && (traffic.fetchedPartitions.containsAll(session.feeder.allPartitions()) || traffic.pollsEndOffsets));
        awaitFirstRebalance();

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
        String problem = instance.explainConnectionProblem();
        if (problem.isEmpty()) {
            Set<String> topics = traffic.fetchedPartitions.stream()
                    .map(TopicPartition::topic)
                    .collect(Collectors.toCollection(TreeSet::new));
            problem = topics.isEmpty()
                    ? "It connected to the proxy, but fetched no records. Check --input."
                    : "It read from " + String.join(", ", topics) + ". Check --input.";
        }
        throw new Cli.Exit(
                Cli.INCOMPLETE,
                "The application didn't read all partitions of " + session.setup.inputTopic() + " within "
                        + timeout.toSeconds() + " s. " + problem + " If it is only slow, increase --startup-timeout.");
    }

    /** The first instance may have fetched every partition before the others joined. An idle instance never fetches. */
    private void awaitFirstRebalance() throws Exception {
        if (session.instances().size() > 1) {
            waits.within(
                    REBALANCE_TIMEOUT,
                    () -> session.instances().stream().allMatch(instance -> instance.traffic.hasFetchedInput));
            waits.watchFor(OFFSET_LOOKUP_TIME);
        }
    }

    /** Finds out whether and how often the application commits. Call this after the first input has drained. */
    public void measureCommits() throws Exception {
        if (traffic.shareGroups.isEmpty()) {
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
                    () -> fed.stream().allMatch(partition -> session.offsets.ofInput(partition) > 0));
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
