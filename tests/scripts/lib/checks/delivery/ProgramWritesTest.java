package scripts.lib.checks.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.util.Checksum;

/** Checks what a witness ledger reveals about a whole program: repeated writes, dropped writes and unchecked reads. */
class ProgramWritesTest extends CheckerFixture {
    private static final String EXACTLY_ONCE = ",'guarantee':'exactly-once'";
    private static final String UNKNOWN_OUTCOME = "'outcome':'indeterminate'";
    private static final String REJECTED = "'outcome':'failed','error':'NOT_ENOUGH_REPLICAS','commits':10";

    private static final String CONSUMER = "{'ledger':4,'run':'r','consumer':1,'client':'app'}";
    private static final String IN_GROUP = "{'consumer':1,'group':'g'}";
    private static final String DELIVERY = "{'consumer':1,'topic':'in','partition':0,'delivered':[0,50]}";
    private static final String COMMIT = "{'group':'g','topic':'in','partition':0,'committed':[0,50]}";

    private static String header(int producer, String moreFields) {
        return "{'ledger':4,'run':'r','producer':'app#" + producer + "','topic':'t','acks':'all','idempotent':true"
                + moreFields + "}";
    }

    private static long checksum(String key) {
        return Checksum.of(ByteBuffer.wrap(key.getBytes(UTF_8)));
    }

    private static String write(int producer, int seq, String key, String outcome) {
        ByteBuffer bytes =
                ByteBuffer.allocate(Long.BYTES).putLong(0, Checksum.combine(checksum(key), Checksum.of(null)));
        return "{'seq':" + seq + ",'count':1,'partition':0," + outcome + ",'at':1764000000200000,'by':" + producer
                + ",'records':'" + Base64.getEncoder().encodeToString(bytes.array()) + "'}";
    }

    private static String end(int producer, int sent) {
        return "{'end':true,'by':" + producer + ",'sent':" + sent + ",'commits':50}";
    }

    private void readLog(String... keys) {
        for (int offset = 0; offset < keys.length; offset++) {
            checker.record(new ConsumerRecord<byte[], Long>(
                    "t",
                    0,
                    offset,
                    1,
                    TimestampType.CREATE_TIME,
                    0,
                    0,
                    keys[offset].getBytes(UTF_8),
                    null,
                    new RecordHeaders(),
                    Optional.empty()));
        }
        checker.reached(0, keys.length);
    }

    /** The first transaction commits without a response, and a new producer writes its record again. */
    private void writeAgainAfterLostResponse(String guarantee) throws Exception {
        load(
                header(1, guarantee),
                write(1, 1, "a", UNKNOWN_OUTCOME),
                header(2, guarantee),
                write(2, 1, "a", "'offset':1"),
                end(1, 1),
                end(2, 1));
        readLog("a", "a");
    }

    @Test
    void reportsARecordThatAnotherProducerWroteAgain() throws Exception {
        writeAgainAfterLostResponse("");

        DeliveryVerdict verdict = expect("pass");

        assertEquals(List.of("1 record was written more than once, with the same key and value"), verdict.notices());
        assertTrue(verdict.sentence().contains("no record was lost or reordered"), verdict.sentence());
    }

    @Test
    void failsOnThatRecordIfTheProgramClaimsExactlyOnce() throws Exception {
        writeAgainAfterLostResponse(EXACTLY_ONCE);

        expect("fail", "DUPLICATE", 1);
    }

    @Test
    void equalRecordsOfAnUndisturbedProducerProveNoDuplicate() throws Exception {
        load(header(1, EXACTLY_ONCE), write(1, 1, "a", "'offset':0"), write(1, 2, "a", "'offset':1"), end(1, 2));
        readLog("a", "a");

        expect("incomplete");
    }

    @Test
    void reportsARejectedWriteWithTheCommitsThatFollowed() throws Exception {
        load(header(1, ""), write(1, 1, "a", "'offset':0"), write(1, 2, "b", REJECTED), end(1, 2));
        readLog("a");

        DeliveryVerdict verdict = expect("pass");

        assertEquals(
                List.of("1 write to t was rejected and never retried, and the program then committed 40 more offsets"),
                verdict.notices());
        assertTrue(verdict.limits().contains("The broker rejected 1 record"), verdict.limits());
    }

    @Test
    void aRejectedWriteCountsAsRetriedIfAnotherProducerRepeatsIt() throws Exception {
        load(
                header(1, ""),
                write(1, 1, "a", REJECTED),
                header(2, ""),
                write(2, 1, "a", "'offset':0"),
                end(1, 1),
                end(2, 1));
        readLog("a");

        assertEquals(List.of(), expect("pass").notices());
    }

    @Test
    void anEarlierEqualRecordIsNotARetry() throws Exception {
        load(header(1, ""), write(1, 1, "a", "'offset':0"), write(1, 2, "a", REJECTED), end(1, 2));
        readLog("a");

        assertEquals(1, expect("pass").notices().size());
    }

    private List<CommittedOffsets> commits(String... lines) throws Exception {
        return CommittedOffsets.read(List.of(ledger(lines)), TopicFilter.ALL);
    }

    @Test
    void aTopicIsNotInternalBecauseOfItsNameAlone() throws Exception {
        assertEquals(
                1,
                commits(CONSUMER, IN_GROUP, COMMIT.replace("'in'", "'g-changelog'"))
                        .size());
    }

    @Test
    void findsRedeliveriesAndOtherReaders() throws Exception {
        CommittedOffsets commits = commits(
                        CONSUMER,
                        IN_GROUP,
                        DELIVERY,
                        DELIVERY.replace("[0,50]", "[40,60]"),
                        "{'ledger':4,'run':'r','consumer':2,'client':'other'}",
                        "{'consumer':2,'group':'audit'}",
                        DELIVERY.replace("'consumer':1", "'consumer':2"),
                        COMMIT)
                .get(0);

        assertEquals(10, commits.redelivered().get(0).count());
        assertEquals(Set.of("audit"), commits.otherReaders());
    }

    @Test
    void groupsThatShareAClientIdHaveAnUnknownStart() throws Exception {
        CommittedOffsets commits = commits(
                        CONSUMER,
                        IN_GROUP,
                        "{'consumer':1,'group':'audit'}",
                        COMMIT.replace("[0,50]", "[20,50]"),
                        "{'group':'g','topic':'in','partition':0,'resumed':[0]}")
                .get(0);

        assertTrue(commits.incomplete().toString().contains("its own client.id"), commits.incomplete()::toString);
    }

    private Set<UncheckedTraffic> unchecked(String... lines) throws Exception {
        return UncheckedTraffic.find(ConsumerLedger.read(List.of(ledger(lines))));
    }

    @Test
    void namesTheTrafficThatNoCheckCovers() throws Exception {
        String shareGroup = "{'consumer':1,'unchecked':'share-group','subject':'workers'}";
        UncheckedTraffic relay = new UncheckedTraffic("input-and-output", "");

        assertEquals(Set.of(), unchecked(CONSUMER, IN_GROUP, DELIVERY, COMMIT));
        assertEquals(Set.of(relay), unchecked(CONSUMER, IN_GROUP, DELIVERY, COMMIT, header(1, "")));
        assertEquals(Set.of(new UncheckedTraffic("reads", "in")), unchecked(CONSUMER, IN_GROUP, DELIVERY));
        assertEquals(Set.of(new UncheckedTraffic("commits", "g")), unchecked(CONSUMER, IN_GROUP, COMMIT));
        assertEquals(
                Set.of(new UncheckedTraffic("commits", "g")),
                unchecked(CONSUMER, IN_GROUP, DELIVERY, COMMIT, COMMIT.replace("'partition':0", "'partition':1")));
        assertEquals(
                Set.of(new UncheckedTraffic("share-group", "workers"), relay),
                unchecked(CONSUMER, shareGroup, header(1, "")));
    }

    private List<String> coverageDoubts(TopicFilter topics, String... lines) throws Exception {
        return UncheckedTraffic.verdict(ConsumerLedger.read(List.of(ledger(lines))), topics::includes).stream()
                .filter(verdict -> verdict.exitCode() == Cli.INCOMPLETE)
                .flatMap(verdict -> verdict.incomplete().stream())
                .toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "share-group | share group x wasn't checked",
                "reset | the offset reset of group x wasn't checked",
                "request | requests of the type 'x' weren't checked",
                "of-a-later-release | requests of the type 'x' weren't checked"
            })
    void trafficThatTheProxyCannotJudgePreventsAPass(String kind, String reason) throws Exception {
        String traffic = "{'consumer':1,'unchecked':'" + kind + "','subject':'x'}";

        assertEquals(List.of(reason), coverageDoubts(TopicFilter.ALL, CONSUMER, traffic, header(1, "")));
    }

    @Test
    void readsAndCommitsPassOnlyTogether() throws Exception {
        assertEquals(List.of(), coverageDoubts(TopicFilter.ALL, CONSUMER, IN_GROUP, DELIVERY, COMMIT, header(1, "")));
        assertEquals(
                1, coverageDoubts(TopicFilter.ALL, CONSUMER, IN_GROUP, COMMIT).size());
        assertEquals(
                1, coverageDoubts(TopicFilter.ALL, CONSUMER, IN_GROUP, DELIVERY).size());
        assertEquals(List.of(), coverageDoubts(new TopicFilter(Set.of("out")), CONSUMER, IN_GROUP, DELIVERY));
    }

    @Test
    void aProducerMayCommitForAConsumerWithoutAGroup() throws Exception {
        String withoutGroup = "{'consumer':1,'group':''}";

        assertEquals(List.of(), coverageDoubts(TopicFilter.ALL, CONSUMER, withoutGroup, DELIVERY, COMMIT));
    }

    @Test
    void leavesOutTheInternalTopicsOfKafkaStreams() throws Exception {
        String[] lines = {
            CONSUMER,
            IN_GROUP,
            "{'consumer':1,'streams':'g'}",
            DELIVERY,
            COMMIT,
            DELIVERY.replace("'in'", "'g-counts-changelog'"),
            DELIVERY.replace("'in'", "'g-by-shop-repartition'"),
            COMMIT.replace("'in'", "'g-by-shop-repartition'"),
            DELIVERY.replace("'in'", "'other-repartition'"),
            COMMIT.replace("'in'", "'other-repartition'")
        };

        List<CommittedOffsets> commits = CommittedOffsets.read(List.of(ledger(lines)), TopicFilter.ALL);

        assertEquals(
                List.of("in", "other-repartition"),
                commits.stream().map(CommittedOffsets::topic).toList());
        assertEquals(Set.of(), unchecked(lines));
    }

    @Test
    void onlyKafkaStreamsMayReadItsInputAgainWithoutAGroup() throws Exception {
        String restorer = CONSUMER.replace("'consumer':1", "'consumer':2");
        String restored = DELIVERY.replace("'consumer':1", "'consumer':2");
        String streams = "{'consumer':1,'streams':'g'}";

        assertEquals(Set.of(), unchecked(CONSUMER, IN_GROUP, streams, DELIVERY, COMMIT, restorer, restored));
        assertEquals(
                1,
                unchecked(CONSUMER, IN_GROUP, DELIVERY, COMMIT, restorer, restored)
                        .size());
    }
}
