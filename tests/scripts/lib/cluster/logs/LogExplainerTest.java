package scripts.lib.cluster.logs;

import static org.junit.jupiter.api.Assertions.*;

import java.time.*;
import java.util.*;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.core.cli.Messages;

/** Explains lines of the kinds that Kafka logs, as nodes and containers write them. */
class LogExplainerTest {
    private static final String RAFT = " INFO org.apache.kafka.raft.KafkaRaftClient - [RaftManager id=1] ",
            CONTROLLER = " INFO org.apache.kafka.controller.QuorumController - [QuorumController id=1] ",
            BROKER = " INFO state.change.logger - [Broker id=1] ",
            LOG = " INFO org.apache.kafka.storage.internals.log.UnifiedLog - ";

    private static List<String> explain(String language, String... lines) {
        LogExplainer explainer = new LogExplainer(Messages.of(language, LogExplainer.BUNDLE));
        for (String line : lines) explainer.read(line);
        return explainer.sentences().stream().map(Object::toString).toList();
    }

    private static String at(String time, String rest) {
        return "2026-12-20T" + time + "Z [thread]" + rest;
    }

    @Test
    void whatIsRepeatedIsOneSentence() {
        String asks = RAFT + "Transitioning to Prospective state due to fetch timeout";
        assertEquals(
                List.of("10:00:00.100 Node 1 started an election because the active controller didn't respond within"
                        + " the fetch timeout."),
                explain("en", at("10:00:00.100", asks), at("10:00:00.900", asks)));
    }

    @Test
    void electionOfEligibleLeaderReplicaIsNotReportedAsPossibleLoss() {
        assertEquals(
                List.of("10:00:00.100 Node 2 became the leader of orders-0. It was an eligible leader replica (ELR),"
                        + " so it had all committed records."),
                explainElectionOfNode2("leaderEpoch: 4 -> 5, elr: [3, 2] -> [3], lastKnownElr: [3] -> []"));
    }

    @Test
    void electionOfAnyOtherReplicaOutsideTheIsrIsReportedAsPossibleLoss() {
        List<String> uncleanChanges = List.of(
                "leaderEpoch: 4 -> 5, lastKnownElr: [2] -> []",
                "leaderEpoch: 4 -> 5, elr: [12] -> []",
                "leaderRecoveryState: RECOVERED -> RECOVERING, leaderEpoch: 4 -> 5, elr: [2] -> []");

        for (String changes : uncleanChanges) {
            List<String> sentences = explainElectionOfNode2(changes);
            assertTrue(sentences.get(0).endsWith("records may have been lost."), changes + ": " + sentences);
        }
    }

    private static List<String> explainElectionOfNode2(String otherChanges) {
        String change = "UNCLEAN partition change for orders-0 with topic ID abc: isr: [] -> [2], leader: -1 -> 2, ";
        return explain("en", at("10:00:00.100", CONTROLLER + change + otherChanges));
    }

    @Test
    void thePathOfATakeover() {
        List<String> said = explain(
                "en",
                at("10:00:00.100", RAFT + "Transitioning to Prospective state due to fetch timeout"),
                at("10:00:00.200", CONTROLLER + "In the new epoch 4, the leader is (none)."),
                at("10:00:00.300", CONTROLLER + "Becoming the active controller at epoch 5, next write offset 118."),
                at("10:00:02.000", CONTROLLER + "Fencing broker 2 at epoch 38 because its session has timed out."),
                at("10:00:02.100", CONTROLLER + registration(2, 1)),
                at("10:00:09.000", CONTROLLER + registration(2, -1)));
        assertEquals(
                List.of(
                        "10:00:00.100 Node 1 started an election because the active controller didn't respond within"
                                + " the fetch timeout.",
                        "10:00:00.300 Node 1 became the active controller, epoch 5.",
                        "10:00:02.000 Broker 2's session timed out.",
                        "10:00:02.100 Broker 2 was fenced.",
                        "10:00:09.000 Broker 2 was unfenced."),
                said);
    }

    @Test
    void theSessionOfABrokerThatHasLeftIsNotNews() {
        List<String> said = explain(
                "en",
                at("10:00:01.000", CONTROLLER + registration(2, 1)),
                at("10:00:04.000", CONTROLLER + "Fencing broker 2 at epoch 38 because its session has timed out."));
        assertEquals(List.of("10:00:01.000 Broker 2 was fenced."), said);
    }

    @Test
    void whatHappensToSeveralPartitionsAtOnceIsOneSentence() {
        List<String> said = explain(
                "en",
                at("10:00:00.000", BROKER + inSync("orders-0", "1, 2, 3")),
                at("10:00:00.000", BROKER + inSync("orders-1", "3, 1, 2")),
                at("10:00:05.000", BROKER + inSync("orders-0", "1, 3")),
                at("10:00:05.100", BROKER + inSync("orders-1", "3, 1")),
                at("10:00:05.200", BROKER + inSync("__consumer_offsets-1", "3, 1")));
        assertEquals(1, said.size(), said::toString);
        assertTrue(said.get(0).contains("orders-0 and 1 more"), said.get(0));
        assertTrue(said.get(0).endsWith("from 1, 2, 3 to 1, 3."), said.get(0));
    }

    @Test
    void aLeaderIsNamedWhenItChangesNotWhenANodeFirstHearsOfIt() {
        String follower =
                BROKER + "Follower orders-0 starts at leader epoch %d from offset 0 with partition epoch 1 and high"
                        + " watermark 0. Current leader is %d. Previous leader %s and previous leader epoch was 0.";
        List<String> said = explain(
                "en",
                at("10:00:00.000", follower.formatted(1, 2, "None")),
                at("10:00:05.000", follower.formatted(2, 3, "Some(2)")));
        assertEquals(1, said.size(), said::toString);
        assertTrue(said.get(0).startsWith("10:00:05.000") && said.get(0).contains("Node 3 "), said.get(0));
    }

    @Test
    void recordsThatAStartingNodeReplaysAreNotWhatHappensNow() {
        List<String> said = explain(
                "en",
                at("10:00:00.000", " INFO kafka.server.SharedServer - [SharedServer id=1] Starting SharedServer"),
                at("10:00:00.100", CONTROLLER + registration(2, 1)),
                at("10:00:00.200", " INFO x - The loader finished catching up to the current high water mark of 12"),
                at("10:00:00.300", CONTROLLER + registration(3, 1)));
        assertEquals(List.of("10:00:00.000 Node 1 was started.", "10:00:00.300 Broker 3 was fenced."), said);
    }

    /** As grep or Kibana leave it: no line says that the node has caught up. */
    @Test
    void aReplayEndsAlsoInALogThatWasFiltered() {
        String unclean = " INFO x - UNCLEAN partition change for orders-0 with topic ID abc: isr: [2] -> [3], leader: 2"
                + " -> 3, leaderEpoch: 4 -> 5";
        assertEquals(
                List.of(
                        "11:00:05.080 Broker 3 was fenced.",
                        "11:00:06.100 Node 3 became the leader of orders-0 in an unclean election. It wasn't in the"
                                + " ISR, so records may have been lost."),
                explain(
                        "en",
                        at("09:00:00.000", " INFO x - [SharedServer id=1] Starting SharedServer"),
                        at("09:00:03.000", CONTROLLER + registration(2, 1)),
                        at("11:00:05.080", CONTROLLER + registration(3, 1)),
                        at("11:00:06.100", unclean)));
    }

    /** A node that waits for a quorum repeats the old records only when there is one. */
    @Test
    void aReplayMayBeginLongAfterTheStart() {
        assertEquals(
                List.of("09:00:00.000 Node 1 was started.", "11:00:09.000 Broker 3 was fenced."),
                explain(
                        "en",
                        at("09:00:00.000", " INFO x - [SharedServer id=1] Starting SharedServer"),
                        at("11:00:00.100", CONTROLLER + registration(2, 1)),
                        at("11:00:00.200", " INFO x - The loader finished catching up to the current high water mark"),
                        at("11:00:09.000", CONTROLLER + registration(3, 1))));
    }

    /** Kafka 4 says who had not answered when an election ended. */
    @Test
    void aLostQuorumIsOneSentence() {
        String timedOut = RAFT + "Election timed out before receiving sufficient vote responses to become candidate."
                + " Current epoch election state: EpochElection[voterStates={1=" + vote(1, "GRANTED") + ", 2="
                + vote(2, "UNRECORDED") + ", 3=" + vote(3, "%s") + "}]";
        assertEquals(
                List.of(
                        "10:00:00.000 Node 1 stepped down as the active controller because it lost contact with a"
                                + " majority of the voters. It received no fetch requests from voters 2, 3.",
                        "10:00:02.000 Node 1 kept starting elections until 10:09:00.000 but never won a majority. It"
                                + " received no response from voters 2, 3.",
                        "10:09:10.000 Node 1 failed to win a majority in a controller election. It received no"
                                + " response from voter 2.",
                        "10:09:12.000 Node 3 became the active controller, epoch 9.",
                        "10:30:00.000 Node 1 failed to win a majority in a controller election. It received no"
                                + " response from voter 2."),
                explain(
                        "en",
                        at(
                                "10:00:00.000",
                                RAFT + "Did not receive fetch request from the majority of the voters within 1500ms."
                                        + " Current fetched voters are [], and voters are [ReplicaKey(id=2,"
                                        + " directoryId=a1), ReplicaKey(id=3, directoryId=b 2), ReplicaKey(id=1,"
                                        + " directoryId=c)]"),
                        at("10:00:02.000", timedOut.formatted("UNRECORDED")),
                        at("10:05:00.000", timedOut.formatted("UNRECORDED")),
                        at("10:05:00.000", RAFT + "Election was not granted, transitioning to prospective"),
                        at("10:09:00.000", timedOut.formatted("UNRECORDED")),
                        at("10:09:10.000", timedOut.formatted("REJECTED")),
                        at("10:09:12.000", CONTROLLER + "In the new epoch 9, the leader is 3."),
                        at("10:30:00.000", timedOut.formatted("REJECTED"))));
    }

    private static String vote(int id, String state) {
        return "VoterState(replicaKey=ReplicaKey(id=" + id + ", directoryId=x), state=" + state + ")";
    }

    /** Kafka 3.9 does not say how each voted: of five voters, one may have voted for the node. */
    @Test
    void kafka3SaysItInOtherWords() {
        String votes = "CandidateState(localId=1, epoch=%d, retries=%d, voteStates={%s}, electionTimeoutMs=9)",
                start = "1=GRANTED, 2=UNRECORDED, 3=UNRECORDED",
                object = "=org.apache.kafka.raft.CandidateState$VoterState@1b2c3";
        for (String[] election : new String[][] {
            {start, "1=GRANTED, 2=REJECTED, 3=UNRECORDED", ". It received no response from voter 3."},
            {
                "1" + object + ", 2" + object + ", 3" + object,
                "1" + object + ", 2" + object,
                ". It received no vote from voters 2, 3."
            },
            {"1" + object + ", 2" + object + ", 3" + object + ", 4" + object + ", 5" + object, "1" + object, "."}
        }) {
            List<String> said = explain(
                    "en",
                    at("10:00:00.000", RAFT + "Become candidate due to fetch timeout"),
                    at(
                            "10:00:01.000",
                            RAFT + "Election has timed out, backing off for 80ms before becoming a candidate"
                                    + " again"),
                    at(
                            "10:00:02.000",
                            RAFT + "Completed transition to " + votes.formatted(5, 2, election[0]) + " from "
                                    + votes.formatted(4, 1, election[1])),
                    at("10:00:09.000", CONTROLLER + "Fencing broker 2 because its session has timed out."));
            assertEquals(
                    List.of(
                            "10:00:00.000 Node 1 started an election because the active controller didn't respond"
                                    + " within the fetch timeout.",
                            "10:00:01.000 Node 1 kept starting elections until 10:00:02.000 but never won a majority"
                                    + election[2],
                            "10:00:09.000 Broker 2's session timed out."),
                    said);
        }
    }

    @Test
    void aLogThatWasCutShortIsTold() {
        List<String> said = explain(
                "en",
                at("10:00:00.000", LOG + "[UnifiedLog partition=orders-0, dir=/data] Truncating to offset 68"),
                at(
                        "10:00:00.000",
                        LOG + "[UnifiedLog partition=__cluster_metadata-0, dir=/data] Truncating to offset 9"),
                at(
                        "10:00:02.000",
                        LOG + "[LogLoader partition=orders-1, dir=/data] Recovering unflushed segment 0."
                                + " 0 recovered for orders-1. (org.apache.kafka.storage.internals.log.LogLoader)"));
        assertEquals(2, said.size(), said::toString);
        assertTrue(said.get(0).contains("orders-0") && said.get(1).contains("orders-1"), said::toString);
    }

    @Test
    void linesOfContainersAndOtherLanguagesAreRead() {
        String line = "[2026-12-20 10:00:02,123] INFO [QuorumController id=1] Fencing broker 2 at epoch 38 because its"
                + " session has timed out. (org.apache.kafka.controller.QuorumController)";
        assertEquals(List.of("10:00:02.123 Broker 2's session timed out."), explain("en", line));
        String russian = explain("ru", line).get(0);
        assertTrue(russian.matches("10:00:02\\.123 \\D+2\\D+"), russian);
        assertNotEquals(explain("en", line).get(0), russian);
    }

    /** The same line as Compose, kubectl, journald, other patterns and collectors print it. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "kafka-1  | [2026-12-20 10:00:02,123] %s",
                "2026-12-20T10:00:02.123456789Z %s",
                "2026-12-20T12:00:02.123+0200 %s",
                "2026-12-20 10:00:02,123 %s",
                "\u001b[36mkafka-1  |\u001b[0m [2026-12-20 10:00:02.123] %s",
                "Dec 20 10:00:02.123 host kafka[814]: %s",
                "10:00:02,123 %s",
                "{\"level\":\"INFO\",\"message\":\"%s\",\"time\":\"2026-12-20T10:00:02.123Z\"}",
            })
    void theTimeIsFoundWhereverItStands(String form) {
        String fenced = "INFO Fencing broker 2 at epoch 38 because its session has timed out.";
        assertEquals(List.of("10:00:02.123 Broker 2's session timed out."), explain("en", form.formatted(fenced)));
        assertEquals(List.of("Broker 2's session timed out."), explain("en", fenced));
    }

    /** As browsers and spreadsheets print dates. A number above 12, wherever it stands, is a day. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "12/%2$s/2026, 1:00:10 AM",
                "12/%2$s/2026, 1:00:10\u202fAM",
                "12/%2$s/2026 01:00:10",
                "%2$s/12/2026, 01:00:10"
            })
    void theMonthIsFoundInDatesWithSlashes(String form) {
        String fencing = " Fencing broker %1$d because its session has timed out.";
        String of = "\"" + form + "\"," + fencing;
        assertEquals(
                List.of(
                        "2026-12-09 01:00:10.000 Broker 1's session timed out.",
                        "2026-12-20 01:00:10.000 Broker 2's session timed out.",
                        "2026-12-21 01:00:10.000 Broker 3's session timed out."),
                explain("en", of.formatted(1, "09"), of.formatted(3, "21"), of.formatted(2, "20")));
    }

    /** Then the date is left out. */
    @Test
    void aDateThatMayBeAnotherIsNotGuessed() {
        String fencing = " 01:00:1%1$d Fencing broker %1$d because its session has timed out.";
        for (List<String> dates : List.of(List.of("12/09/2026", "12/10/2026"), List.of("12/21/2026", "21/12/2026"))) {
            assertEquals(
                    List.of("01:00:11.000 Broker 1's session timed out.", "01:00:12.000 Broker 2's session timed out."),
                    explain("en", dates.get(0) + fencing.formatted(1), dates.get(1) + fencing.formatted(2)));
        }
    }

    /** The lines of journald do not say the year. */
    @Test
    void decemberWasBeforeJanuary() {
        LogTime time = new LogTime(LocalDate.of(2027, 1, 2));
        time.read("Dec 31 23:59:59 host kafka[814]: x");
        assertEquals(Instant.parse("2026-12-31T23:59:59Z"), time.resolve(time.currentMoment()));
        time.read("Jan  1 00:00:01 host kafka[814]: x");
        assertEquals(Instant.parse("2027-01-01T00:00:01Z"), time.resolve(time.currentMoment()));
    }

    @Test
    void daysAndWhatIsFarApartAreToldApart() {
        String change =
                " INFO [Broker id=1] Follower orders-%d starts at leader epoch 4. Current leader is %d. Previous"
                        + " leader Some(1) and";
        List<String> said = explain(
                "en",
                "[2026-12-19 23:59:59,900]" + change.formatted(0, 2),
                "[2026-12-20 00:00:00,100]" + change.formatted(1, 2),
                "[2026-12-20 00:40:00,000]" + change.formatted(2, 2));
        assertEquals(2, said.size(), said::toString);
        assertTrue(said.get(0).startsWith("2026-12-19 23:59:59.900 "), said.get(0));
        assertTrue(said.get(1).startsWith("2026-12-20 00:40:00.000 "), said.get(1));
    }

    /** As {@code docker compose logs} prints the nodes' logs: each by itself, or in turn. */
    @Test
    void whatSeveralNodesSayIsOneStory() {
        String follower =
                "Follower orders-%d starts at leader epoch 4. Current leader is %d. Previous leader Some(1) and";
        List<String> lines = new ArrayList<>();
        for (int node = 1; node <= 3; node++) {
            String of = "kafka-" + node + "  | [2026-12-20 %s,%d0" + node + "] INFO ";
            lines.add(of.formatted("10:00:01", 1) + "[Broker id=1] " + follower.formatted(node, 2));
            lines.add(of.formatted("10:00:02", 2) + CONTROLLER + registration(1, 1));
            lines.add(of.formatted("10:40:00", 3) + "[Broker id=1] " + follower.formatted(node, 3));
        }
        List<String> story = explain("en", lines.toArray(String[]::new));
        assertEquals(
                List.of(
                        "10:00:01.101 Node 2 became the leader of orders-1 and 2 more.",
                        "10:00:02.201 Broker 1 was fenced.",
                        "10:40:00.301 Node 3 became the leader of orders-1 and 2 more."),
                story);
        lines.sort(Comparator.comparing(line -> line.substring(line.indexOf('['))));
        assertEquals(story, explain("en", lines.toArray(String[]::new)));
    }

    /** The timeout only detects a hang. bench/Scale.java measures how long such a log takes. */
    @Tag("slow")
    @Test
    @Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void explainsEveryChangeInALongLog() {
        LogExplainer explainer = new LogExplainer(Messages.of("en", LogExplainer.BUNDLE));
        Instant begin = Instant.parse("2026-12-20T10:00:00Z");
        for (int i = 0; i < 40_000; i++) {
            String time = begin.plusSeconds(i).toString().replace("Z", ".000Z") + " x";
            explainer.read(time + BROKER + inSync("orders-" + i % 50, i / 50 % 2 == 0 ? "1, 2" : "1, 2, 3"));
        }

        assertEquals(39_950, explainer.sentences().size());
    }

    @Test
    void whoWasInSyncIsKnownFromWhatIsLeftOut() {
        LogExplainer explainer = new LogExplainer(Messages.of("en", LogExplainer.BUNDLE));
        explainer.read(at("10:00:00.000", BROKER + inSync("orders-0", "1, 2, 3")));
        explainer.read(at("10:00:05.000", BROKER + inSync("orders-0", "1, 2")));
        explainer.leaveOutEarlier();
        explainer.read(at("10:00:09.000", BROKER + inSync("orders-0", "1")));
        assertEquals(
                List.of("10:00:09.000 The in-sync replicas of orders-0 changed from 1, 2 to 1."),
                explainer.sentences().stream().map(Object::toString).toList());
    }

    @Test
    void whatNoRuleKnowsIsLeftOut() {
        assertEquals(List.of(), explain("en", "", "no time, no class", at("10:00:00.000", " INFO x - Started")));
    }

    private static String registration(int broker, int fenced) {
        return "Replayed BrokerRegistrationChangeRecord modifying the registration for broker " + broker
                + ": BrokerRegistrationChangeRecord(brokerId=" + broker + ", brokerEpoch=38, fenced=" + fenced
                + ", inControlledShutdown=0, logDirs=[], cordonedLogDirs=null)";
    }

    private static String inSync(String partition, String ids) {
        return "Skipped the become-leader state change for " + partition + " with topic id Some(x), partition"
                + " registration PartitionRegistration(replicas=[1, 2, 3], directories=[x], isr=[" + ids
                + "], removingReplicas=[], leader=1) since it is already the leader";
    }
}
