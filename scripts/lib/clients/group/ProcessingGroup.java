package scripts.lib.clients.group;

import java.io.*;
import java.time.Instant;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.*;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.utils.Utils;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.ClientHints;
import scripts.lib.core.cli.OutputQueue;
import scripts.lib.core.connection.ClusterConnection;
import scripts.lib.core.connection.Failures;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.parsed.GroupEvent;
import scripts.lib.core.util.Reporter;

/** A consumer group that processes a topic through failures: starts the members, and follows what they report. */
public final class ProcessingGroup {
    private final GroupSettings options;
    private final ClusterConnection connection;
    private final Reporter reporter;
    private static final long PRINT_NANOS = 100_000_000;

    private final CountDownLatch stopping = new CountDownLatch(1);
    private final OutputQueue events = new OutputQueue();
    private volatile boolean hasWaitedForOutput;
    private volatile Throwable failure;
    private volatile boolean leaving;
    private boolean interrupted;
    private volatile GroupOffsets offsets;
    private volatile GroupRun run;
    private final ProcessedRecords processed = new ProcessedRecords();
    private volatile GroupHistory history;
    private int partitions;
    private int rebalances;
    private long printedNanos;

    public ProcessingGroup(GroupSettings options, ClusterConnection connection, Reporter reporter) {
        this.options = options;
        this.connection = connection;
        this.reporter = reporter;
    }

    /** Processes, and prints a summary. A member's process does so until its parent ends. Returns 130 after Ctrl-C. */
    public int run() throws Exception {
        if (options.member != null) {
            runAsMember();
            return 0;
        }
        render(consume());
        return interrupted ? 130 : 0;
    }

    /**
     * What a group has done.
     *
     * @param records processed, each time they were
     * @param distinct records
     * @param history when they waited, and who owned what
     * @param lag -1: unknown, since the group's coordinator does not answer
     */
    public record Summary(long records, long distinct, GroupHistory history, long lag) {}

    /** Processes until --duration, {@link #stop()}, an interrupt or the condition; then the members leave. */
    public Summary consume() throws Exception {
        requireValidOptions();
        reporter.writeEventsWith(events.withBackpressure(this::onSlowOutput));
        reporter.observeEvents(event -> report(new Event(event)));
        connection.nameCluster(connection.client());
        try (Admin admin = connection.admin()) {
            offsets = new GroupOffsets(admin, options.group, options.topic, options.protocol == GroupProtocol.SHARE);
            begin(admin);
            long stoppedMicros;
            try {
                for (int i = 0; i < options.members; i++) {
                    run.add();
                }
                awaitEnd();
            } catch (InterruptedException | InterruptException e) {
                Thread.interrupted();
                interrupted = true;
            } finally {
                leaving = true;
                stoppedMicros = Event.micros(Instant.now());
                events.liftLimit();
                run.leaveAll();
                events.awaitWritten();
            }
            if (failure instanceof Exception e) throw e;
            if (failure != null) throw new ExecutionException(failure);
            return new Summary(processed.count(), processed.distinctCount(), history, measureLag(stoppedMicros));
        }
    }

    /** Ends {@link #consume()} from another thread. */
    public void stop() {
        stopping.countDown();
    }

    /** Returns the members, to break them or to add some. */
    public GroupRun members() {
        return run;
    }

    /** Returns what the group has done so far, once the members have started. */
    public GroupHistory history() {
        return history;
    }

    /** Returns whether every partition has an owner, and every member a partition as far as there are enough. */
    public boolean isShared() {
        return history != null && history.isBalanced(options.members);
    }

    /**
     * Returns true if no partition is about to change hands. With the consumer protocol, they do so in several steps.
     */
    public boolean isStable() throws InterruptedException {
        return isShared() && offsets.isIn(GroupState.STABLE, options.members);
    }

    /**
     * Shortens the start of a group that uses the classic protocol. The first member to join gets every partition, and
     * would notice the other members only with its next heartbeat, 3 s later.
     */
    public void hurryFirstRebalance() throws InterruptedException {
        if (options.protocol != GroupProtocol.CLASSIC || history == null) {
            return;
        }

        // A member that is still joining must not be asked, or it would start another rebalance afterwards.
        Set<String> owners = history.membersWithPartitions();
        if (!owners.isEmpty() && offsets.isAwaitingRejoin(options.members)) {
            run.rejoinAfterFirstAssignment(owners);
        }
    }

    /** Returns the number of partitions, once the members have started. */
    public int partitions() {
        return partitions;
    }

    /** An automatic commit may be minutes away, and a member makes one when it leaves, so processing is enough. */
    public CatchUpWatch watchProgress() throws IOException {
        boolean isShareGroup = options.protocol == GroupProtocol.SHARE;
        CatchUpWatch watch = new CatchUpWatch(connection.clients(), options.group, options.topic, isShareGroup);
        if (options.mode == ProcessingMode.AT_LEAST_ONCE && GroupMember.enablesAutoCommit(consumerProperties())) {
            watch.countAsCommitted(processed::positions);
        }
        return watch;
    }

    // ---- Before the first record ----

    private void requireValidOptions() {
        Cli.require(options.members >= 1 && options.members <= 100, "--members must be a number from 1 to 100.");
        Cli.require(
                options.mode.hasOutput() == (options.outputTopic != null),
                "The exactly-once and copy modes require --output-topic, and the other modes don't"
                        + " accept it. Add or remove the option to match --mode.");
        Cli.require(
                options.protocol != GroupProtocol.SHARE || options.mode == ProcessingMode.AT_LEAST_ONCE,
                "A share group supports only at-least-once processing. Remove --mode.");
    }

    private void begin(Admin admin) throws Exception {
        Map<TopicPartition, Long> starts = offsets.ends(OffsetSpec.earliest());
        if (options.outputTopic != null) {
            new GroupOffsets(admin, options.group, options.outputTopic, false)
                    .partitions(); // ends with a sentence if there is none
        }
        if (options.protocol == GroupProtocol.SHARE) offsets.beginShareGroup(starts);
        starts.putAll(offsets.committed());
        List<Long> startOffsets = starts.entrySet().stream()
                .sorted(Comparator.comparing(start -> start.getKey().partition()))
                .map(Map.Entry::getValue)
                .toList();
        partitions = startOffsets.size();
        history = new GroupHistory(partitions);
        if (options.ledgerFile != null) beginLedger(startOffsets);
        run = new GroupRun(options.processes ? this::startProcess : this::startThread);
    }

    private void beginLedger(List<Long> startOffsets) throws Exception {
        EventFields head = new EventFields()
                .with("processing", 1)
                .with("group", options.group)
                .with("topic", options.topic)
                .with("topicId", offsets.topicId())
                .with("mode", options.mode.toString())
                .with("protocol", options.protocol.toString())
                .with("isolation", consumerProperties().getOrDefault("isolation.level", "read_uncommitted"))
                .with("startOffsets", startOffsets)
                .with("ts", Cli.timestamp());
        if (options.outputTopic != null) head.with("outputTopic", options.outputTopic);
        try {
            MemberLedger.begin(options.ledgerFile, head);
        } catch (IOException e) {
            throw new Cli.Exit(2, Failures.notWritten("--ledger " + options.ledgerFile, e));
        }
    }

    private GroupSettings.Isolation isolation() {
        return options.mode == ProcessingMode.EXACTLY_ONCE ? GroupSettings.Isolation.READ_COMMITTED : options.isolation;
    }

    // ---- Members ----

    private RunningMember startThread(String id) throws IOException {
        return new MemberThread(newMember(id), (thread, e) -> fail(e.getCause() == null ? e : e.getCause()));
    }

    private void fail(Throwable e) {
        failure = e;
        stop();
    }

    private GroupMember newMember(String id) throws IOException {
        var clients = new GroupMember.Clients(consumerProperties(), Utils.propsToMap(connection.client()));
        var settings =
                new GroupMember.Settings(options.topic, options.group, options.outputTopic, options.work, clients);
        GroupMember.Notes notes = new GroupMember.Notes(options.ledgerFile, this::emit);
        if (options.protocol == GroupProtocol.SHARE) return new ShareMember(settings, id, notes);
        return new GroupMember(
                settings,
                id,
                notes,
                switch (options.mode) {
                    case AT_LEAST_ONCE -> MemberModes::atLeastOnce;
                    case AT_MOST_ONCE -> MemberModes.CommitThenProcess::new;
                    case AUTO_COMMIT -> MemberModes.HandOver::new;
                    case EXACTLY_ONCE -> TransactionalCopy::new;
                    case COPY -> MemberModes.Copy::new;
                });
    }

    private Map<String, Object> consumerProperties() throws IOException {
        Properties properties = connection.client("group.id", options.group);
        options.protocol.removeForeign(properties);
        if (options.protocol != GroupProtocol.SHARE) {
            properties.put("group.protocol", options.protocol.toString());
            properties.put("isolation.level", isolation().toString());
            properties.put("enable.auto.commit", options.mode == ProcessingMode.AUTO_COMMIT);
            properties.putIfAbsent("auto.offset.reset", "earliest");
        }
        if (!options.work.isZero()) {
            // What a poll returns is processed in about a second, so that a rebalance does not wait long for it.
            properties.putIfAbsent("max.poll.records", (int)
                    Math.max(1, Math.min(500, 1000 / options.work.toMillis())));
        }
        properties.putAll(ClientHints.parse(options.commandProperties));
        ClientHints.checkSpelling(properties, reporter::sayOnce);
        return Utils.propsToMap(properties);
    }

    private RunningMember startProcess(String id) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("--member", id, "--json", "-b", connection.addresses()));
        add(arguments, "--topic", options.topic);
        add(arguments, "--group", options.group);
        add(arguments, "--mode", options.mode);
        add(arguments, "--protocol", options.protocol);
        add(arguments, "--isolation", options.isolation);
        add(arguments, "--output-topic", options.outputTopic);
        add(arguments, "--work", options.work.toMillis() + "ms");
        add(arguments, "--ledger", options.ledgerFile);
        add(arguments, "--command-config", connection.clientFile().orElse(null));
        options.commandProperties.forEach(pair -> add(arguments, "--command-property", pair));
        return new MemberProcess(id, connection.protocol(), arguments, this::relay, this::memberFailed);
    }

    private void memberFailed(Cli.Exit e) {
        if (!leaving) fail(e);
    }

    private static void add(List<String> arguments, String option, Object value) {
        if (value != null) arguments.addAll(List.of(option, value.toString()));
    }

    /** Is one member, until the one who started it closes the standard input. */
    private void runAsMember() throws Exception {
        reporter.writeEventsWith(events.withBackpressure(this::onSlowOutput));
        GroupMember self = newMember(options.member);
        MemberProcess.obeyParent(self);
        self.run();
        events.awaitWritten();
    }

    // ---- What they report ----

    private void onSlowOutput() {
        hasWaitedForOutput = true;
        reporter.sayOnce("The output can't be written fast enough, so the members are waiting for it.");
    }

    private void emit(String type, EventFields fields) {
        reporter.emit(type, fields.toArray());
        if (events.hasFailed()) {
            stop();
        }
    }

    /** Takes an event of a member in another process. */
    private void relay(Map<String, Object> event) {
        EventFields fields = new EventFields();
        event.forEach(fields::with);
        for (String added : List.of("ts", "source", "type")) fields.asMap().remove(added);
        emit((String) event.get("type"), fields);
    }

    /** Takes every event as it is written: what is printed is what the stream says. */
    private void report(Event event) {
        Optional<GroupEvent> known = GroupEvent.of(event);
        if (known.isEmpty() || history == null) return;
        history.accept(known.get());
        if (known.get() instanceof GroupEvent.Processed records) processed.add(records);
        if (reporter.isJson()) return;
        List<GroupHistory.UnassignedPeriod> now = history.unassignedPeriods();
        if (now.size() > rebalances) {
            double length = now.get(now.size() - 1).durationMicros() / 1e6;
            reporter.out()
                    .printf(
                            Locale.ROOT,
                            "The rebalance took %.1f s. The new assignment is %s.%n",
                            length,
                            history.describeAssignment());
        }
        rebalances = now.size();
        if (event.type().equals("processed") && System.nanoTime() - printedNanos > PRINT_NANOS) {
            reporter.out().println("Processed: " + processed.count());
            printedNanos = System.nanoTime();
        }
        if (reporter.out().checkError()) {
            stop();
        }
    }

    // ---- The end ----

    private void awaitEnd() throws Exception {
        long deadline = System.nanoTime() + options.duration.toNanos();
        long step = options.untilCaughtUp ? Math.min(200, options.duration.toMillis()) : options.duration.toMillis();
        try (CatchUpWatch watch = watchProgress()) {
            while (!stopping.await(step, TimeUnit.MILLISECONDS)) {
                if (System.nanoTime() - deadline >= 0 || (options.untilCaughtUp && watch.hasCaughtUp())) {
                    return;
                }
            }
        }
    }

    /** Returns the lag, and adds the stalls that haven't ended to the history. */
    private long measureLag(long stoppedMicros) throws InterruptedException {
        try {
            Map<TopicPartition, GroupOffsets.Lag> lags = offsets.lags();
            // A share group processes its records in any order, and a group that was never assigned wasn't ready.
            if (options.protocol != GroupProtocol.SHARE && history.fullyAssignedMicros() > 0) {
                Map<TopicPartition, Long> positions = new HashMap<>();
                lags.forEach((partition, lag) -> positions.put(
                        partition,
                        Math.max(lag.position(), processed.positions().getOrDefault(partition, 0L))));
                Properties reader =
                        connection.client("isolation.level", isolation().toString(), "fetch.max.wait.ms", 0);
                reader.keySet().removeAll(Set.of("group.id", "group.instance.id", "enable.auto.commit"));
                WaitingRecords.report(
                        history.stalls,
                        positions,
                        stoppedMicros,
                        () -> new KafkaConsumer<>(reader, new ByteArrayDeserializer(), new ByteArrayDeserializer()),
                        connection.timeout());
            }
            return lags.values().stream()
                    .mapToLong(lag -> lag.end() - lag.position())
                    .sum();
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception unanswered) {
            return -1;
        }
    }

    /** Prints the summary to stderr: stdout has the records. */
    private void render(Summary s) {
        double took = processed.durationMicros() / 1e6;
        String records = s.records == 1 ? "record" : "records";
        reporter.say("Processed %d %s (%d distinct) in %.2f s.", s.records, records, s.distinct, took);
        String times = s.history.unassignedPeriods().stream()
                .map(r -> String.format(Locale.ROOT, "%.1f s", r.durationMicros() / 1e6))
                .collect(Collectors.joining(", then for "));
        reporter.say("Some partitions had no owner for %s.", times.isEmpty() ? "the entire run" : times);
        if (hasWaitedForOutput) {
            reporter.say("The longest stall is unknown, because the members had to wait for the output.");
        } else {
            s.history
                    .stalls
                    .longest()
                    .ifPresent(stall -> reporter.say(
                            "The longest stall (%s%.2f s) was in partition %d and began at %s.",
                            stall.hasEnded() ? "" : "at least ",
                            stall.durationMicros() / 1e6,
                            stall.partition().partition(),
                            Event.instant(stall.fromMicros())));
        }
        reporter.say(
                "The group's lag is %s.", s.lag < 0 ? "unknown, because its coordinator didn't respond" : "" + s.lag);
    }
}
