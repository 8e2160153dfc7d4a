package scripts.lib.checks.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Stream;
import scripts.lib.checks.log.LogCheck;
import scripts.lib.checks.log.ModelledTopic;
import scripts.lib.checks.log.ModelledTopic.Log;
import scripts.lib.checks.log.ModelledTopic.Row;
import scripts.lib.checks.log.TopicReader;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.util.Checksum;

/** Builds the lines of all kinds of ledgers, and the in-memory topics that the checks compare them with. */
abstract class LedgerFixture extends CheckerFixture {
    static final String NO_RESPONSE = "'outcome':'indeterminate'";
    static final String REJECTED = "'outcome':'failed','error':'NOT_ENOUGH_REPLICAS'";
    static final String CONSUMER = "{'ledger':4,'run':'r','consumer':1,'client':'c'}\n{'consumer':1,'group':'g'}";
    static final String CONSUMERS_END = "{'end':true,'consumers':1}";

    /** Returns the header of a witnessed producer that isn't idempotent. */
    static String client(int number, String topic, String acks) {
        return "{'ledger':4,'run':'r','producer':'app#" + number + "','topic':'" + topic + "','acks':'" + acks
                + "','software':'','idempotent':false}";
    }

    static String with(String line, String fields) {
        return line.replace("}", "," + fields + "}");
    }

    /** Returns the line for a batch in partition 0. Its records differ only in their keys. */
    static String batch(int client, int firstSeq, String outcome, String... keys) {
        ByteBuffer checksums = ByteBuffer.allocate(keys.length * Long.BYTES);
        for (String key : keys) {
            checksums.putLong(Checksum.combine(Checksum.of(UTF_8.encode(key)), Checksum.of(UTF_8.encode("value"))));
        }
        return "{'seq':" + firstSeq + ",'partition':0," + outcome + ",'at':1764000000000000,'by':" + client
                + ",'records':'" + Base64.getEncoder().encodeToString(checksums.array()) + "'}";
    }

    static String end(int client, int sent) {
        return "{'end':true,'by':" + client + ",'sent':" + sent + "}";
    }

    static String delivered(String topic, long from, long to) {
        return "{'consumer':1,'topic':'" + topic + "','partition':0,'delivered':[" + from + "," + to + "]}";
    }

    static String committed(String topic, long from, long to) {
        return "{'group':'g','topic':'" + topic + "','partition':0,'committed':[" + from + "," + to + "]}";
    }

    /** Returns the complete ledger of a load test that wrote consecutive records to partition 0. */
    static String loadRun(String run, String topic, long first, long count) {
        return "{'ranges':1,'run':'" + run + "','acks':'1','topics':['" + topic + "']}\n"
                + "{'topic':'" + topic + "','partition':0,'first':" + first + ",'last':" + (first + count - 1)
                + ",'count':" + count + "}\n"
                + "{'end':true,'acknowledged':" + count + ",'failed':2,'unresolved':3,'untilMs':1000}";
    }

    static TopicFilter only(String... topics) {
        return new TopicFilter(new LinkedHashSet<>(List.of(topics)));
    }

    /** Lets the check read one partition. A null key is an offset without a record. */
    static void readKeys(LogCheck check, int logStart, String... keys) throws Exception {
        Stream<Row> rows = Stream.of(keys).map(key -> new Row(1000, key, key == null ? null : "value", true));
        readRows(check, logStart, rows.toArray(Row[]::new));
    }

    static void readRows(LogCheck check, int logStart, Row... rows) throws Exception {
        TopicReader.read(new ModelledTopic("t", "id", List.of(new Log(logStart, List.of(rows)))), check);
    }

    /** Returns the rows of a table, with a bar in place of the padding between its cells. */
    static List<String> rows(String table) {
        return table.lines().map(row -> row.strip().replaceAll(" {2,}", "|")).toList();
    }

    /** Returns the values of some JSON fields, with null for a field that is absent. */
    static List<Object> json(Verdict<?> verdict, String... names) {
        return Stream.of(names).map(verdict.storedFields().asMap()::get).toList();
    }

    static void assertContains(String expected, String text) {
        assertTrue(text.contains(expected), text);
    }
}
