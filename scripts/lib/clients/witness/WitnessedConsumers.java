package scripts.lib.clients.witness;

import java.time.Instant;
import java.util.*;
import scripts.lib.clients.witness.TopicIncarnation.Partition;
import scripts.lib.core.events.EventFields;

/**
 * Notes what consumers were delivered and what their groups committed, as ranges of offsets. The threads of all
 * connections call it.
 *
 * <p>A fetch names no group. It belongs to those groups that a client of its name takes part in.
 */
final class WitnessedConsumers {
    private static final long WRITE_NANOS = 60_000_000_000L;

    private final String run;
    private final LedgerLines lines;
    private final Topics topics;
    private final Map<String, WitnessedConsumer> consumers = new LinkedHashMap<>();
    private final Map<String, WitnessedGroup> groups = new LinkedHashMap<>();
    /** Commits that wait for the end of their transaction. */
    private final Map<Transaction, List<Commit>> transactions = new HashMap<>();

    private long written = System.nanoTime();

    /** Offsets that a client commits. @param generation of the member; -1: of no member */
    record Commit(String group, int generation, Map<Partition, Long> offsets) {
        /** Returns the part that is of these partitions. */
        Commit of(Set<Partition> partitions) {
            Map<Partition, Long> part = new HashMap<>(offsets);
            part.keySet().retainAll(partitions);
            return new Commit(group, generation, part);
        }
    }

    WitnessedConsumers(String run, LedgerLines lines, Topics topics) {
        this.run = run;
        this.lines = lines;
        this.topics = topics;
    }

    private WitnessedConsumer consumer(Client client) {
        return consumers.computeIfAbsent(client.id(), id -> {
            int number = consumers.size() + 1;
            lines.write(new EventFields()
                    .with("ledger", 4)
                    .with("run", run)
                    .with("consumer", number)
                    .with("client", id)
                    .with("software", client.software())
                    .with("ts", Instant.now().toString()));
            return new WitnessedConsumer(number, lines, topics);
        });
    }

    private WitnessedGroup group(String name) {
        return groups.computeIfAbsent(name, n -> new WitnessedGroup(n, lines, topics));
    }

    // ---- Fetches ----

    /** Notes from where on a client wants records. */
    synchronized void ask(Client client, Map<Partition, Long> offsets) {
        WitnessedConsumer consumer = consumer(client);
        offsets.forEach((partition, offset) -> {
            if (consumer.asksAnew(partition, offset)) {
                consumer.onlyGroup().ifPresent(group -> group(group).beginsAt(partition, offset));
            }
        });
        if (System.nanoTime() - written > WRITE_NANOS) {
            write();
        }
    }

    /** Notes that a client was delivered what is before an offset. */
    synchronized void deliver(Client client, Partition partition, long first, long next) {
        consumer(client).delivered(partition, first, next);
    }

    // ---- Groups ----

    /** Notes what a client was told of its group's offsets. */
    synchronized void tellOffsets(Client client, String group, Map<Partition, Long> offsets) {
        consumer(client).join(group);
        offsets.forEach(group(group)::isTold);
    }

    /** Notes a commit that may be stored from now on. */
    synchronized void mayCommit(Client client, Commit commit) {
        consumer(client).join(commit.group);
        WitnessedGroup group = group(commit.group);
        commit.offsets.forEach((partition, offset) -> {
            if (isOfConsumer(client, commit, partition)) {
                group.mayCommit(partition, offset);
            } else {
                group.mayBeSet(partition, offset);
            }
        });
    }

    /** Notes a commit that is stored. */
    synchronized void commit(Client client, Commit commit) {
        WitnessedGroup group = group(commit.group);
        commit.offsets.forEach((partition, offset) -> {
            if (isOfConsumer(client, commit, partition)) {
                group.commits(partition, offset);
            } else {
                group.isSet(partition, offset, true);
            }
        });
    }

    private boolean isOfConsumer(Client client, Commit commit, Partition partition) {
        return group(commit.group)
                .isOfConsumer(commit.generation, consumer(client).hasAskedFor(partition.topic()));
    }

    /** Notes a commit that is not stored. */
    synchronized void refuse(Client client, Commit commit) {
        WitnessedGroup group = group(commit.group);
        commit.offsets.forEach((partition, offset) -> {
            if (isOfConsumer(client, commit, partition)) {
                group.doesNotCommit(partition, offset);
            } else {
                group.isSet(partition, offset, false);
            }
        });
    }

    /** Notes a commit that counts if its transaction is committed. */
    synchronized void commitInTransaction(Client producer, Transaction transaction, Commit commit) {
        consumer(producer).join(commit.group);
        if (transaction.state() == Transaction.State.COMMITTED) {
            commit.offsets.forEach(group(commit.group)::commits);
        }
        if (transaction.state() != Transaction.State.OPEN) {
            return;
        }
        transactions.computeIfAbsent(transaction, t -> new ArrayList<>()).add(commit);
        if (transaction.isBeingCommitted) {
            mayEndTransaction(transaction);
        }
    }

    /** Notes that a transaction may be committed from now on. */
    synchronized void mayEndTransaction(Transaction transaction) {
        for (Commit commit : transactions.getOrDefault(transaction, List.of())) {
            commit.offsets.forEach(group(commit.group)::mayCommit);
        }
    }

    synchronized void endTransaction(Transaction transaction) {
        List<Commit> commits = Objects.requireNonNullElse(transactions.remove(transaction), List.of());
        for (Commit commit : commits) {
            WitnessedGroup group = group(commit.group);
            boolean isCommitted = transaction.state() == Transaction.State.COMMITTED;
            commit.offsets.forEach(isCommitted ? group::commits : group::doesNotCommit);
        }
    }

    /** Returns from where on consumers ask for records that never came; empty: there are none. */
    synchronized String whereTheyWait() {
        return consumers.values().stream()
                .flatMap(consumer -> consumer.waiting().entrySet().stream())
                .filter(wait -> wait.getValue() > 0)
                .findFirst()
                .map(wait -> " Nothing came of " + wait.getKey() + " from offset " + wait.getValue()
                        + " on: auto.offset.reset=earliest begins with what is before.")
                .orElse("");
    }

    // ---- The ledger ----

    synchronized boolean mayHaveCommitted() {
        return groups.values().stream().anyMatch(WitnessedGroup::mayHaveCommitted);
    }

    /** Writes deliveries before commits: what was committed had been delivered. */
    private void write() {
        consumers.values().forEach(WitnessedConsumer::write);
        groups.values().forEach(WitnessedGroup::write);
        written = System.nanoTime();
    }

    /** Writes the rest, and a last line. */
    synchronized void end() {
        write();
        groups.values().forEach(WitnessedGroup::end);
        if (!consumers.isEmpty()) {
            lines.write(new EventFields().with("end", true).with("consumers", consumers.size()));
        }
    }
}
