package scripts.lib.clients.witness;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import scripts.lib.clients.witness.TopicIncarnation.Partition;
import scripts.lib.core.events.EventFields;

/**
 * Writes the consumer part of the ledger, which lists the delivered and the committed offset ranges. All connection
 * threads share one instance.
 *
 * <p>A Fetch request doesn't name a group, so it is attributed to the groups that use the same client ID.
 */
final class WitnessedConsumers {
    private static final long FLUSH_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_COMMIT_TIMES = 1000;
    private static final int MAX_UNCHECKED_PER_KIND = 20;

    /**
     * The offsets in one commit request.
     *
     * @param generation the member's generation or epoch, or -1 if the client isn't a group member
     */
    record Commit(String group, int generation, Map<Partition, Long> offsets) {
        Commit restrictTo(Set<Partition> partitions) {
            Map<Partition, Long> retained = new HashMap<>(offsets);
            retained.keySet().retainAll(partitions);
            return new Commit(group, generation, retained);
        }
    }

    final GroupProgress progress = new GroupProgress(this::isInGroup);

    private final String runId;
    private final LedgerLines lines;
    private final Topics topics;
    private final LongSupplier clockUs;
    private final Map<String, WitnessedConsumer> consumersByClientId = new LinkedHashMap<>();
    private final Map<String, WitnessedGroup> groups = new LinkedHashMap<>();
    private final Map<Transaction, List<Commit>> commitsByOpenTransaction = new HashMap<>();
    private final List<Long> commitTimesMs = new ArrayList<>();
    private final Set<String> shareGroups = new TreeSet<>();
    private final Set<String> streamsGroups = new HashSet<>();
    private final Map<String, Set<String>> uncheckedByKind = new HashMap<>();

    private long lastFlushNanos = System.nanoTime();
    private Long firstDeliveryUs;

    WitnessedConsumers(String runId, LedgerLines lines, Topics topics, LongSupplier clockUs) {
        this.clockUs = clockUs;
        this.runId = runId;
        this.lines = lines;
        this.topics = topics;
    }

    /** Returns the client's consumer, and writes its header line on first use. */
    private WitnessedConsumer consumer(Client client) {
        return consumersByClientId.computeIfAbsent(client.id(), clientId -> {
            int number = consumersByClientId.size() + 1;
            lines.write(new EventFields()
                    .with("ledger", LedgerLines.FORMAT_VERSION)
                    .with("run", runId)
                    .with("consumer", number)
                    .with("client", clientId)
                    .with("software", client.software())
                    .with("ts", Instant.now().toString()));
            return new WitnessedConsumer(number, lines, topics);
        });
    }

    private synchronized boolean isInGroup(Client client, String group) {
        return consumer(client).mayReadFor(group);
    }

    private WitnessedGroup group(String name) {
        return groups.computeIfAbsent(name, unused -> new WitnessedGroup(name, lines, topics));
    }

    /** Records traffic that no check covers. The kinds are those of the {@code unchecked} event. */
    synchronized void onUnchecked(Client client, String kind, String subject) {
        Set<String> subjects = uncheckedByKind.computeIfAbsent(kind, unused -> new HashSet<>());
        if (subjects.size() < MAX_UNCHECKED_PER_KIND && subjects.add(subject)) {
            int number = consumer(client).number;
            lines.write(new EventFields()
                    .with("consumer", number)
                    .with("unchecked", kind)
                    .with("subject", subject));
        }
    }

    /** Records that the group is a Kafka Streams application, whose internal topics start with the group's name. */
    synchronized void onStreamsGroup(Client client, String group) {
        if (streamsGroups.add(group)) {
            int number = consumer(client).number;
            lines.write(new EventFields().with("consumer", number).with("streams", group));
        }
    }

    /** Records a request of a group's member. A member sends one before it reads any record. */
    synchronized void onMember(Client client, String group, String memberId) {
        consumer(client).addGroup(group);
        consumer(client).addMember(memberId);
        group(group).onMember();
    }

    synchronized void onShareGroup(Client client, String group) {
        shareGroups.add(group);
        onUnchecked(client, "share-group", group);
    }

    synchronized Set<String> shareGroups() {
        return new TreeSet<>(shareGroups);
    }

    /** Returns how many offsets all groups have committed past so far. */
    synchronized long committedOffsetCount() {
        return groups.values().stream()
                .mapToLong(WitnessedGroup::committedOffsetCount)
                .sum();
    }

    private void recordCommitTime() {
        if (commitTimesMs.size() < MAX_COMMIT_TIMES) {
            commitTimesMs.add(System.currentTimeMillis());
        }
    }

    /** @param connection classifies a fetch offset, and remembers it */
    synchronized void onFetch(
            Client client, Map<Partition, Long> fetchOffsets, BiFunction<Partition, Long, FetchStart> connection) {
        WitnessedConsumer consumer = consumer(client);
        fetchOffsets.forEach((partition, offset) -> {
            boolean isNewPosition = consumer.onFetch(partition, offset);
            FetchStart start = connection.apply(partition, offset);

            // A consumer that follows a new leader continues at a known position, but so may one that skips records.
            // With several groups, that shows as a missing delivery.
            boolean hasRival =
                    start == FetchStart.BESIDE_ANOTHER || (start == FetchStart.JUMP && consumer.isShared(partition));
            if ((isNewPosition && start != FetchStart.CONTINUED)
                    || (hasRival && consumer.onlyGroup().isPresent())) {
                onJump(consumer, partition, offset, start.isFirst() ? FetchStart.FIRST : start);
            }
            if (isNewPosition) {
                onNewPosition(consumer, partition, offset);
            }
            if (start.isFirst()) {
                groupsOf(consumer).forEach(group -> group.onPossibleStart(partition, offset, isNewPosition));
            }
        });

        if (System.nanoTime() - lastFlushNanos > FLUSH_INTERVAL_NANOS) {
            flush();
        }
    }

    private List<WitnessedGroup> groupsOf(WitnessedConsumer consumer) {
        return consumer.groups().stream()
                .map(groups::get)
                .filter(Objects::nonNull)
                .toList();
    }

    /** If none of the client's groups is expected at this offset, any of them may be skipping records. */
    private void onJump(WitnessedConsumer consumer, Partition partition, long offset, FetchStart start) {
        if (start == FetchStart.FIRST) {
            consumer.addReader(partition, offset);
        }

        List<WitnessedGroup> candidates = groupsOf(consumer);
        if (candidates.stream().noneMatch(group -> group.expectsFetch(partition, offset, start))) {
            candidates.forEach(group -> group.reads(partition).onJump(offset, () -> consumer.isShared(partition)));
        }
    }

    private void onNewPosition(WitnessedConsumer consumer, Partition partition, long offset) {
        consumer.onlyGroup().ifPresent(name -> group(name).onFetchStart(partition, offset));

        groups.forEach((name, group) -> {
            if (consumer.mayReadFor(name)) {
                group.onSeek(partition, offset);
            }
        });
    }

    /** Records the delivery of the offsets from {@code startOffset} (inclusive) to {@code endOffset} (exclusive). */
    synchronized void onDelivery(Client client, Partition partition, long startOffset, long endOffset) {
        WitnessedConsumer consumer = consumer(client);
        consumer.onDelivery(partition, startOffset, endOffset);
        if (firstDeliveryUs == null) {
            firstDeliveryUs = clockUs.getAsLong();
        }

        for (WitnessedGroup group : groupsOf(consumer)) {
            if (consumer.onlyGroup().isPresent() && group.isReread(partition, startOffset)) {
                group.writeReread(partition, startOffset, clockUs.getAsLong(), committedOffsetCount());
            }
            group.reads(partition).onDelivery(startOffset, endOffset);
        }
    }

    /** Records the offset after the last delivered record of each leader epoch. */
    synchronized void onEpochsDelivered(Client client, Partition partition, Map<Integer, Long> endsByEpoch) {
        consumer(client).onEpochsDelivered(partition, endsByEpoch);
    }

    synchronized boolean hasDeliveries() {
        return firstDeliveryUs != null;
    }

    /** Records the committed offsets from an OffsetFetch response. A negative offset means that there is none. */
    synchronized void onOffsetsFetched(Client client, String group, Map<Partition, Long> offsets) {
        consumer(client).addGroup(group);
        offsets.forEach(group(group)::onOffsetFetched);
    }

    /** Returns the partitions for which the commit would overwrite an offset that the proxy isn't sure of. */
    synchronized Set<Partition> unverifiedPartitions(Commit commit) {
        WitnessedGroup group = group(commit.group);
        return commit.offsets.keySet().stream()
                .filter(partition -> !group.isVerified(partition))
                .collect(Collectors.toSet());
    }

    /** Leaves out the partitions that an operator resets, because the previous offset doesn't matter for a reset. */
    synchronized Set<Partition> unverifiedPartitions(Client client, Commit commit) {
        return unverifiedPartitions(commit).stream()
                .filter(partition -> isConsumerCommit(client, commit, partition))
                .collect(Collectors.toSet());
    }

    /** Records the offset that the cluster reported just before the commit. */
    synchronized void onOffsetLookedUp(Commit commit, Partition partition, long offset) {
        group(commit.group).onOffsetLookedUp(partition, offset);
    }

    synchronized Map<String, Set<Partition>> trackedPartitionsByGroup() {
        Map<String, Set<Partition>> partitions = new LinkedHashMap<>();
        groups.forEach((name, group) -> partitions.put(name, group.trackedPartitions()));
        return partitions;
    }

    synchronized void onFinalOffset(String group, Partition partition, long offset) {
        group(group).onFinalOffset(partition, offset);
    }

    synchronized void onLookupFailed(Commit commit, Partition partition, String reason) {
        group(commit.group).onLookupFailed(partition, commit.generation, reason);
    }

    /** Records a commit request. The coordinator may store the commit at any time from now on. */
    synchronized void onCommitSent(Client client, Commit commit) {
        consumer(client).addGroup(commit.group);
        recordCommitTime();

        WitnessedGroup group = group(commit.group);
        commit.offsets.forEach((partition, offset) -> {
            if (isConsumerCommit(client, commit, partition)) {
                offerStart(client, commit, partition);
                group.recordGeneration(partition, commit.generation);
                group.onCommitSent(partition, offset);
            } else {
                group.onResetSent(partition, offset);
            }
        });
    }

    /** A consumer with manually assigned partitions may not name its group before its first commit. */
    private void offerStart(Client client, Commit commit, Partition partition) {
        if (commit.generation < 0) {
            consumer(client)
                    .onlyStart(partition)
                    .ifPresent(offset -> group(commit.group).onPossibleStart(partition, offset, false));
        }
    }

    synchronized void onCommitStored(Client client, Commit commit) {
        WitnessedGroup group = group(commit.group);
        commit.offsets.forEach((partition, offset) -> {
            if (isConsumerCommit(client, commit, partition)) {
                group.onCommitStored(partition, offset);
                progress.onCommitStored(commit.group, partition, offset);
            } else {
                group.onResetStored(partition, offset);
                onUnchecked(client, "reset", commit.group);
            }
        });
    }

    synchronized void onCommitRejected(Client client, Commit commit) {
        WitnessedGroup group = group(commit.group);
        commit.offsets.forEach((partition, offset) -> {
            if (isConsumerCommit(client, commit, partition)) {
                group.onCommitRejected(partition, offset);
            } else {
                group.onResetRejected(partition, offset);
            }
        });
    }

    private boolean isConsumerCommit(Client client, Commit commit, Partition partition) {
        WitnessedGroup group = group(commit.group);
        return group.isConsumerCommit(commit.generation, consumer(client).hasFetched(partition.topic()));
    }

    /** Records offsets that the coordinator added to a transaction. They count only if the transaction commits. */
    synchronized void onTransactionalCommit(Client producer, Transaction transaction, Commit commit) {
        consumer(producer).addGroup(commit.group);
        recordCommitTime();
        for (Partition partition : commit.offsets.keySet()) {
            offerStart(producer, commit, partition);
            group(commit.group).recordGeneration(partition, commit.generation);
        }

        if (transaction.state() == Transaction.State.COMMITTED) {
            commit.offsets.forEach(group(commit.group)::onCommitStored);
        }
        if (transaction.state() != Transaction.State.OPEN) {
            return;
        }

        commitsByOpenTransaction
                .computeIfAbsent(transaction, unused -> new ArrayList<>())
                .add(commit);
        if (transaction.isCommitRequested) {
            onTransactionCommitRequested(transaction);
        }
    }

    /** Marks the transaction's offsets as pending, because they may take effect at any time from now on. */
    synchronized void onTransactionCommitRequested(Transaction transaction) {
        for (Commit commit : commitsByOpenTransaction.getOrDefault(transaction, List.of())) {
            commit.offsets.forEach(group(commit.group)::onCommitSent);
        }
    }

    synchronized void onTransactionEnd(Transaction transaction) {
        List<Commit> commits = Objects.requireNonNullElse(commitsByOpenTransaction.remove(transaction), List.of());
        boolean isCommitted = transaction.state() == Transaction.State.COMMITTED;

        for (Commit commit : commits) {
            WitnessedGroup group = group(commit.group);
            commit.offsets.forEach(isCommitted ? group::onCommitStored : group::onCommitRejected);
            if (isCommitted) {
                commit.offsets.forEach((partition, offset) -> progress.onCommitStored(commit.group, partition, offset));
            }
        }
    }

    /**
     * Returns a hint about auto.offset.reset if a consumer started above offset 0 and never received a record.
     * Otherwise, returns an empty string.
     */
    synchronized String offsetResetHint() {
        return consumersByClientId.values().stream()
                .flatMap(consumer -> consumer.offsetsAwaitingRecords().entrySet().stream())
                .filter(fetch -> fetch.getValue() > 0)
                .findFirst()
                .map(fetch -> " A consumer started at offset " + fetch.getValue() + " of "
                        + fetch.getKey() + " and received no records. Set auto.offset.reset=earliest to read"
                        + " the earlier records.")
                .orElse("");
    }

    synchronized boolean mayHaveCommitted() {
        return groups.values().stream().anyMatch(WitnessedGroup::mayHaveCommitted);
    }

    /** Writes deliveries first, so that a truncated ledger never contains a commit without its deliveries. */
    private void flush() {
        consumersByClientId.values().forEach(WitnessedConsumer::flush);
        groups.values().forEach(WitnessedGroup::flush);
        lastFlushNanos = System.nanoTime();
    }

    /** Writes the remaining ranges and the end line. */
    synchronized void finish() {
        progress.finish();
        flush();
        groups.values().forEach(WitnessedGroup::finish);

        if (!consumersByClientId.isEmpty()) {
            EventFields line = new EventFields()
                    .with("end", true)
                    .with("consumers", consumersByClientId.size())
                    .with("commitTimes", commitTimesMs);
            lines.write(firstDeliveryUs == null ? line : line.with("firstDelivery", firstDeliveryUs));
        }
    }
}
