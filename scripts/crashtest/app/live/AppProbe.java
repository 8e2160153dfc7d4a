package scripts.crashtest.app.live;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import scripts.crashtest.app.AppWaits;
import scripts.crashtest.app.IdleTimer;
import scripts.crashtest.app.Observation;
import scripts.crashtest.app.RunningApp;
import scripts.crashtest.app.WaitReporter;
import scripts.crashtest.calls.Hook;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.InputTable;
import scripts.crashtest.history.OutputRoles;
import scripts.crashtest.input.InputChannel;
import scripts.crashtest.input.InputPlan;
import scripts.crashtest.input.TopicChannel;
import scripts.lib.core.cli.Cli;

/** Starts an application whose topics are unknown, feeds a few records to those that it reads, and watches it. */
public final class AppProbe {
    private static final int RECORDS_PER_TOPIC = 3;
    private static final int MAX_FED_TOPICS = 5;

    /** An application starts its consumers, and makes its calls for a record, within this time of one another. */
    private static final Duration QUIET_TIME = Duration.ofSeconds(2);

    /** A service that has opened its port gets this part of --startup-timeout to start its consumers too. */
    private static final int STARTUP_DIVISOR = 4;

    private static final Duration PORT_INTERVAL = Duration.ofSeconds(1);

    /** The brokers learn of a new topic a moment after the controller. */
    private static final Duration PROPAGATION_TIME = Duration.ofMillis(300);

    private static final Pattern FOLLOW_UP_TOPIC = Pattern.compile("(?i).*(retry|reply|dlt|dlq|dead).*");

    private final AppSession session;
    private final RunningApp app;
    private final AppWaits waits;
    private final AppTraffic traffic;

    private final Set<String> seenTopics = new HashSet<>();
    private final Set<String> createdTopics = new ConcurrentSkipListSet<>();
    private final Set<String> writtenBeforeInput = new HashSet<>();
    private Optional<String> input = Optional.empty();
    private List<Integer> ports = List.of();
    private int fed;

    public AppProbe(AppSession session) {
        this.session = session;
        app = new LiveApp(session);
        waits = new AppWaits(app);
        traffic = session.traffic;
    }

    /** @param messages shows a line of progress */
    public Observation run(Consumer<String> messages) throws Exception {
        session.topicRequests.createOnDemand(this::create);
        session.tasks.run(new WaitReporter(app.state(), messages)::run);
        Optional<String> problem = Optional.empty();
        try {
            session.start(app);
            awaitStart();
            writtenBeforeInput.addAll(traffic.writtenTopics);
            feedEachTopic(messages);
        } catch (AppSupervisor.StartFailure e) {
            problem = Optional.of(fed > 0 ? "The application exited after it had got records." : e.getMessage());
        } catch (Cli.Exit e) {
            session.guard.requireNoRefusal();
            problem = Optional.of(e.getMessage());
        }
        return describe(problem);
    }

    /** This runs on a proxy's thread, and holds the request that names the topic. */
    private synchronized void create(String topic) {
        if (!seenTopics.add(topic)) {
            return;
        }
        try {
            session.admin
                    .createTopics(List.of(new NewTopic(topic, Optional.empty(), Optional.empty())))
                    .all()
                    .get();
            createdTopics.add(topic);
            Thread.sleep(PROPAGATION_TIME.toMillis());
        } catch (ExecutionException e) {
            // The topic exists, or its name is invalid.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void awaitStart() throws Exception {
        Duration timeout = session.setup.startupTimeout();
        IdleTimer sincePort = new IdleTimer(System::nanoTime);
        long startNanos = System.nanoTime();
        try (Hook wait = app.state().awaited.begin("the application to read a topic")) {
            while (!waits.within(PORT_INTERVAL, () -> !readTopics().isEmpty())) {
                ports = findPorts();
                boolean isOnlyServing =
                        sincePort.sinceChange(ports.size()).compareTo(timeout.dividedBy(STARTUP_DIVISOR)) > 0
                                && !ports.isEmpty()
                                && !traffic.hasJoinedGroup();
                if (isOnlyServing) {
                    return;
                }
                if (app.state().clock.since(startNanos).compareTo(timeout) > 0) {
                    session.guard.inspectStalledStart();
                    throw new Cli.Exit(
                            Cli.INCOMPLETE,
                            ("The application read no topic within " + timeout.toSeconds()
                                            + " s. If it is only slow, increase --startup-timeout. "
                                            + session.instances.all().get(0).explainConnectionProblem())
                                    .strip());
                }
            }
        }
        awaitQuiet(traffic.fetchedPartitions::size);
        ports = findPorts();
    }

    private List<Integer> findPorts() {
        return session.instances.all().get(0).program().stream()
                .flatMap(Destinations::listenersOf)
                .map(InetSocketAddress::getPort)
                .distinct()
                .sorted()
                .toList();
    }

    private void awaitQuiet(LongSupplier activity) throws Exception {
        IdleTimer quiet = new IdleTimer(System::nanoTime);
        waits.within(
                session.setup.startupTimeout(),
                () -> quiet.sinceChange(activity.getAsLong()).compareTo(QUIET_TIME) > 0);
    }

    /** The topics whose names suggest that the application fills them itself come last. */
    private List<String> readTopics() {
        return traffic.fetchedTopics().stream()
                .filter(topic -> !TopicRequests.isInternal(topic))
                .sorted(Comparator.comparing(FOLLOW_UP_TOPIC.asMatchPredicate()::test))
                .toList();
    }

    /** Stops at the first topic whose records cause a write. */
    private void feedEachTopic(Consumer<String> messages) throws Exception {
        List<String> topics = readTopics().stream()
                .filter(topic -> session.setup.plan().preloads().stream()
                        .noneMatch(table -> table.name().equals(topic)))
                .limit(MAX_FED_TOPICS)
                .toList();
        input = topics.stream().findFirst();
        for (String topic : topics) {
            if (FOLLOW_UP_TOPIC.matcher(topic).matches() && fed > 0) {
                return;
            }

            messages.accept("Feeding a few records to " + topic + " ...");
            long startNanos = System.nanoTime();
            feed(topic);
            if (waits.within(session.setup.run().limits().outputDelay(), () -> traffic.hasWrittenSince(startNanos))) {
                input = Optional.of(topic);
                awaitQuiet(traffic.writtenTopics::size);
                return;
            }
        }
    }

    private void feed(String topic) throws Exception {
        InputPlan plan = session.setup.plan();
        InputPlan.Topic standIn = plan.topics().get(0);
        var single = new InputPlan(
                plan.records(),
                List.of(new InputPlan.Topic(topic, standIn.records(), standIn.templates(), standIn.schema())),
                Optional.empty(),
                List.of());
        InputTable inputs = new InputTable();
        TopicChannel channel = new TopicChannel(single, 1, session.connection, inputs, entry -> {});
        try {
            channel.prepare(session.services.registry.codec);
            int count = Math.min(RECORDS_PER_TOPIC, plan.records().limit());
            InputChannel guarded = session.firstRecords.guard(channel);
            IntStream.range(0, count).forEach(index -> guarded.send(index, System.currentTimeMillis()));
            fed += count;
            waits.within(
                    app.state().plan.limits().timeout(),
                    () -> IntStream.range(0, count).allMatch(inputs::isAcknowledged));
        } finally {
            channel.close();
        }
    }

    private Observation describe(Optional<String> problem) throws InterruptedException {
        Set<String> withIds = new HashSet<>();
        session.history.read().replay(Entry.Write.class, (write, period) -> {
            if (!write.inputs().isEmpty()) {
                withIds.add(write.topic());
            }
        });

        List<String> written = traffic.writtenTopics().stream()
                .filter(topic -> !TopicRequests.isInternal(topic) && !input.equals(Optional.of(topic)))
                .filter(topic -> withIds.contains(topic) || !writtenBeforeInput.contains(topic))
                .sorted(Comparator.comparing(OutputRoles::suggestsDeadLetters))
                .toList();

        // A topic that the application also reads is only a step on the way, unless nothing comes after it.
        Predicate<String> isEnd = topic -> !readTopics().contains(topic) || OutputRoles.suggestsDeadLetters(topic);
        boolean hasEnd = written.stream().anyMatch(topic -> !readTopics().contains(topic));
        List<String> outputs =
                written.stream().filter(isEnd.or(topic -> !hasEnd)).toList();
        List<String> others = Stream.concat(createdTopics.stream(), session.topicRequests.missing().stream())
                .filter(topic -> !outputs.contains(topic) && !input.equals(Optional.of(topic)))
                .toList();
        List<String> furtherInputs = readTopics().stream()
                .filter(topic -> !input.equals(Optional.of(topic)) && !traffic.writtenTopics.contains(topic))
                .filter(FOLLOW_UP_TOPIC.asMatchPredicate().negate())
                .toList();
        return new Observation(
                input,
                furtherInputs,
                outputs,
                outputs.stream().anyMatch(withIds::contains),
                others,
                session.describeConnections().others(),
                ports,
                problem);
    }
}
