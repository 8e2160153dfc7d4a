package scripts.lib.clients.witness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import scripts.lib.checks.delivery.ModelledVerdicts;
import scripts.lib.checks.delivery.ModelledVerdicts.VerdictSummary;
import scripts.lib.checks.log.ModelledTopic;
import scripts.lib.checks.log.ModelledTopic.Log;
import scripts.lib.checks.log.ModelledTopic.Row;
import scripts.lib.clients.witness.TopicIncarnation.Partition;
import scripts.lib.core.cli.Connection;
import support.TestCluster;

/** Plays a program's requests into a witness ledger, and checks it. The input topic t has 100 records. */
final class ScriptedProgram {
    static final long NO_OFFSET = -1;

    private static final long START_US = 1_800_000_000_000_000L;
    private static final Client PRODUCER = new Client("producer", "");

    final Path file;

    private final WitnessLedger ledger;
    private final FetchTracker fetches;
    private final Map<String, List<Row>> logs = new HashMap<>();
    private final StubMetadataLookup lookup = new StubMetadataLookup(name -> name, false);
    private int members;
    private int leaderEpoch;

    /** A consumer with its own connection. */
    final class Reader {
        private final Client client;
        private final String group;
        private final Socket socket;
        private final FetchTracker connection;

        private Reader(String clientId, String group) {
            this(clientId, group, 1);
        }

        private Reader(String clientId, String group, int brokerPort) {
            socket = new Socket() {
                @Override
                public int getLocalPort() {
                    return brokerPort;
                }
            };
            connection = fetches.forConnection(socket);
            this.client = new Client(clientId, "");
            this.group = group;
        }

        Reader read(int startOffset, int endOffset) {
            var response = FetchTrackerTest.fetchResponse(0, startOffset, endOffset - startOffset);
            var records = (MemoryRecords)
                    response.responses().getFirst().partitions().getFirst().records();
            records.batches().forEach(batch -> batch.setPartitionLeaderEpoch(leaderEpoch));

            connection
                    .onFetch(client, FetchTrackerTest.fetchRequest(0, -1, (long) startOffset))
                    .onResponse(response);
            return this;
        }

        Reader reconnect() throws Exception {
            socket.close();
            return new Reader(client.id(), group);
        }

        /** Keeps the connection to the former leader open. */
        Reader followLeader() {
            return new Reader(client.id(), group, socket.getLocalPort() + 1);
        }

        Reader commit(long offset) {
            var commit = new WitnessedConsumers.Commit(group, 1, Map.of(partition("t"), offset));
            ledger.consumers.onCommitSent(client, commit);
            ledger.consumers.onCommitStored(client, commit);
            return this;
        }
    }

    ScriptedProgram(Path directory) throws Exception {
        file = directory.resolve("ledger");
        var common = Connection.of("witness", TestCluster.quiet(), event -> {}, List.of());
        ledger = new WitnessLedger(file, common, lookup, new AtomicLong(START_US)::incrementAndGet);
        fetches = new FetchTracker(ledger.topics, ledger.consumers);

        logs.put(
                "t",
                IntStream.range(0, 100)
                        .mapToObj(n -> new Row(0, "k" + n, "order " + n, true))
                        .toList());
    }

    private Partition partition(String topic) {
        return ledger.topics.partition(topic, Uuid.ZERO_UUID, 0);
    }

    Reader join(String clientId, String group, long committedOffset) {
        Reader reader = new Reader(clientId, group);
        ledger.consumers.onMember(reader.client, group, "member-" + ++members);
        ledger.consumers.onOffsetsFetched(reader.client, group, Map.of(partition("t"), committedOffset));
        return reader;
    }

    Reader assign(String clientId) {
        return new Reader(clientId, null);
    }

    void store(String topic, String key, String value) {
        List<Row> log = logs.computeIfAbsent(topic, unused -> new ArrayList<>());
        send(topic, key, value, Outcome.of(Errors.NONE.code(), log.size()));
        log.add(new Row(Long.MAX_VALUE, key, value, true));
    }

    void send(String topic, String key, String value, Outcome outcome) {
        ledger.recordOutcome(ledger.recordSend(PRODUCER, batch(topic, key, value), null), outcome);
    }

    private Batch batch(String topic, String key, String value) {
        logs.computeIfAbsent(topic, unused -> new ArrayList<>());
        var record = new SimpleRecord(key.getBytes(UTF_8), value.getBytes(UTF_8));
        return Batch.parse(
                partition(topic).topic(), 0, (short) -1, MemoryRecords.withRecords(Compression.NONE, record));
    }

    /** Sends one record in a transaction of its own. The caller decides what the log contains. */
    void transact(String topic, String key, Outcome outcome, Transaction.State end) {
        InFlightBatch sent = ledger.recordSend(PRODUCER, batch(topic, key, "value"), "app");
        ledger.recordOutcome(sent, outcome);
        if (end != Transaction.State.OPEN) {
            ledger.endTransaction(sent.transaction(), end);
        }
    }

    void appendVisible(String topic, String... keys) {
        for (String key : keys) {
            logs.get(topic).add(new Row(Long.MAX_VALUE, key, "value", true));
        }
    }

    /** Elects a leader that has only the input's first records, and that then appends more. */
    void electLeader(int keptRecords, int endOffset) {
        leaderEpoch++;
        List<Row> rows = new ArrayList<>(logs.get("t").subList(0, keptRecords));
        while (rows.size() < endOffset) {
            rows.add(new Row(0, "new", "order", true, leaderEpoch));
        }
        logs.put("t", rows);
    }

    void commitWithoutProxy(long offset) {
        lookup.offsets = (group, partition) -> offset;
    }

    void exit() throws Exception {
        ledger.close();
    }

    /** Removes the fields that the ledgers of earlier releases lack. */
    void makeLedgerOld() throws Exception {
        Files.writeString(file, Files.readString(file).replaceAll(",\"(keys|firstDelivery)\":[^,}]+", ""));
    }

    /** Returns the verdict for an output topic, or for a group followed by the input topic. */
    VerdictSummary verdict(String subject) throws Exception {
        return verdicts().stream()
                .filter(verdict -> verdict.subject().equals(subject))
                .findFirst()
                .orElseThrow();
    }

    List<VerdictSummary> verdicts() throws Exception {
        Map<String, ModelledTopic> topics = new HashMap<>();
        logs.forEach((name, rows) -> topics.put(name, new ModelledTopic(name, name, List.of(new Log(0, rows)))));
        return ModelledVerdicts.checkAsRelay(file.toFile(), topics);
    }
}
