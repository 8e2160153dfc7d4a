package scripts.crashtest.app.live;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import scripts.crashtest.app.AppTimeouts;
import scripts.crashtest.app.IdleTimer;
import scripts.crashtest.app.RunState;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.logs.LogError;
import scripts.crashtest.logs.LogErrors;
import scripts.crashtest.logs.RefusedPorts;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.TcpSockets;

/** Collects the signs of why an application doesn't work, and ends a run as soon as they are clear. */
final class AppDiagnosis {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** A sign of a failed start must last for this part of --startup-timeout. */
    private static final int STARTUP_DIVISOR = 4;

    private static final Duration MIN_TIME_WITHOUT_RESULT = Duration.ofSeconds(10);
    private static final int MIN_REPEATED_MISSES = 3;

    /** A rarer error may come from a timer, such as that of a failing export of metrics. */
    private static final Duration MAX_ERROR_INTERVAL = Duration.ofSeconds(2);

    private static final Pattern FAILED_START =
            Pattern.compile("Address already in use|EADDRINUSE|Application run failed|application failed to start");

    /** These errors of kafka-python, aiokafka and Sarama may not name the address. */
    private static final Pattern NO_BROKER =
            Pattern.compile("NoBrokersAvailable|Unable to bootstrap|out of available brokers");

    private final AppSetup setup;
    private final RunState state;
    private final AppTraffic traffic;
    private final TopicRequests topics;
    private final AppInstance instance;

    /** The log had this size shortly before the first record was fed. */
    private long quietLogSize;

    /** @param instance is the first one */
    AppDiagnosis(AppSetup setup, RunState state, AppTraffic traffic, TopicRequests topics, AppInstance instance) {
        this.setup = setup;
        this.state = state;
        this.traffic = traffic;
        this.topics = topics;
        this.instance = instance;
    }

    Evidence.Symptoms describe() throws InterruptedException {
        // If the command passes a proxy's address, the application may only not have needed it yet.
        AppCommand command = setup.launcher().command;
        List<String> unused = setup.run().servers().dependencies().stream()
                .filter(name -> !command.mentions("{" + name + "}") && !command.mentions("{" + name + "."))
                .filter(name -> state.calls
                        .findServer(name)
                        .filter(server -> !server.isUsed())
                        .isPresent())
                .toList();
        List<LogError> errors = instance.log.recentErrors();
        RefusedPorts refused = findRefusedPorts(errors);
        boolean foundNoBroker = !instance.explainConnectionProblem().isEmpty()
                && errors.stream().map(LogError::context).anyMatch(NO_BROKER.asPredicate());
        return new Evidence.Symptoms(
                topics.missing(),
                hasAskedForInput(),
                unused,
                foundNoBroker,
                refused.ofKafka(),
                refused.others(),
                errors.stream().anyMatch(error -> !error.isWarning()));
    }

    private boolean hasAskedForInput() {
        return setup.plan().topicNames().stream().allMatch(topics::hasAskedFor) || instance.traffic.hasFetchedInput;
    }

    /** A proxy may refuse a connection because of a fault. */
    private RefusedPorts findRefusedPorts(List<LogError> errors) {
        Set<Integer> open = TcpSockets.inNetworkOf(ProcessHandle.current().pid()).stream()
                .filter(TcpSockets.TcpSocket::isListening)
                .map(socket -> socket.local().getPort())
                .collect(Collectors.toSet());
        return RefusedPorts.in(
                errors,
                port -> !open.contains(port)
                        && !instance.isProxy(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
    }

    /** Runs until the application has done something with a record. Throws {@link Cli.Exit} if it never will. */
    Void watch() throws InterruptedException {
        watchStart();
        if (!setup.plan().isHttp()) {
            watchFirstRecords();
        }
        return null;
    }

    private void watchStart() throws InterruptedException {
        Duration patience = setup.startupTimeout().dividedBy(STARTUP_DIVISOR);
        IdleTimer sinceSign = new IdleTimer(System::nanoTime);
        for (long size = 0; state.input.progress().fed() == 0; size = instance.log.size()) {
            quietLogSize = size;
            Optional<String> sign = findSignOfFailedStart();
            if (sign.isEmpty()) {
                sinceSign.reset();
            } else if (sinceSign.sinceChange(0).compareTo(patience) > 0) {
                throw new Cli.Exit(Cli.INCOMPLETE, sign.get() + " If it is only slow, increase --startup-timeout.");
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
    }

    private Optional<String> findSignOfFailedStart() throws InterruptedException {
        boolean isWorking = setup.plan().isHttp() ? instance.traffic.isReady : !traffic.fetchedPartitions.isEmpty();
        List<LogError> errors = isWorking ? List.of() : instance.log.recentErrors();
        if (errors.stream()
                .filter(error -> !error.hasWarningLevel())
                .map(LogError::context)
                .anyMatch(FAILED_START.asPredicate())) {
            return Optional.of("The application logged that it failed to start, but it didn't exit.");
        }
        if (!errors.isEmpty()
                && !instance.usesProxy()
                && !findRefusedPorts(errors).ofKafka().isEmpty()) {
            return Optional.of("The application looks for Kafka at a fixed address.");
        }

        return topics.createsOnDemand() || hasAskedForInput() ? Optional.empty() : findOtherInput();
    }

    /** The broker creates a missing topic for some clients, so a wrong subscription may also succeed. */
    private Optional<String> findOtherInput() throws InterruptedException {
        String sign = "The application asks for another topic than "
                + setup.plan().topicNames().get(0) + ".";
        if (!topics.missing().isEmpty()) {
            return Optional.of(sign);
        }

        List<String> read = traffic.fetchedTopics();
        boolean readsDeclaredTopic = setup.plan().topicNames().stream().anyMatch(read::contains)
                || setup.plan().preloads().stream().anyMatch(table -> read.contains(table.name()));
        return read.isEmpty() || readsDeclaredTopic || !traffic.hasJoinedGroup()
                ? Optional.empty()
                : Optional.of(sign + " If " + read.get(0) + " is its input, pass --input " + read.get(0) + ".");
    }

    /** An error that the application also logs without input says nothing about the records. */
    private void watchFirstRecords() throws InterruptedException {
        Duration patience =
                AppTimeouts.max(MIN_TIME_WITHOUT_RESULT, setup.run().limits().outputDelay());
        long startNanos = System.nanoTime();
        int earlierMisses = topics.misses();
        Set<String> usualErrors = LogErrors.in(instance.log.lines(0, quietLogSize)).stream()
                .map(LogError::kind)
                .collect(Collectors.toSet());

        while (state.input.progress().output.size() == 0
                && !traffic.commitsOffsets()
                && !traffic.hasWrittenSince(startNanos)) {
            Duration waited = state.clock.since(startNanos);
            boolean lacksTopic = topics.misses() - earlierMisses >= MIN_REPEATED_MISSES
                    && !topics.missing().isEmpty();
            if (waited.compareTo(patience) > 0 && (lacksTopic || hasNewErrors(usualErrors, waited))) {
                throw new Cli.Exit(
                        Cli.INCOMPLETE,
                        "The application neither wrote nor committed any record within " + patience.toSeconds() + " s. "
                                + (!lacksTopic
                                        ? "If it rejects the records, change them with --input-value or --input-file."
                                        : "It asks for a topic that doesn't exist.")
                                + " If it is only slow, increase --output-delay.");
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
    }

    private boolean hasNewErrors(Set<String> usualErrors, Duration waited) {
        return LogErrors.byFrequency(instance.log.recentErrors()).stream()
                .filter(error -> !error.example().isWarning() && error.count() >= waited.dividedBy(MAX_ERROR_INTERVAL))
                .anyMatch(error -> !usualErrors.contains(error.example().kind()));
    }
}
