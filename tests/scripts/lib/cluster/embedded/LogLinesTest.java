package scripts.lib.cluster.embedded;

import static org.junit.jupiter.api.Assertions.*;

import java.util.*;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.cluster.logs.LogExplainer;
import scripts.lib.core.cli.Messages;

/** Explains logs of several nodes and files, as people save them. */
class LogLinesTest {
    private static final String
            STARTING = "INFO [SharedServer id=%d] Starting SharedServer (kafka.server.SharedServer)",
            CAUGHT_UP =
                    "INFO [MetadataLoader id=%d] initializeNewPublishers: The loader finished catching up to the"
                            + " current high water mark of 40 (org.apache.kafka.image.loader.MetadataLoader)",
            FATAL = "ERROR Exiting Kafka due to fatal exception (kafka.Kafka$)",
            UNCLEAN =
                    "INFO [QuorumController id=%d] UNCLEAN partition change for orders-0 with topic ID x: isr: [2] ->"
                            + " [3], leader: 2 -> 3, leaderEpoch: 4 -> 5 (org.apache.kafka.controller)",
            FENCED =
                    "INFO [QuorumController id=%d] Replayed BrokerRegistrationChangeRecord modifying the registration"
                            + " for broker 2: BrokerRegistrationChangeRecord(brokerId=2, brokerEpoch=9, fenced=1,"
                            + " inControlledShutdown=0, logDirs=[]) (org.apache.kafka.controller)",
            ELECTED = "INFO [QuorumController id=%d] Becoming the active controller at epoch %d, next write offset 9.";

    private static List<String> explain(List<String> lines) {
        LogExplainer explainer = new LogExplainer(Messages.of("en", LogExplainer.BUNDLE));
        lines.forEach(explainer::read);
        return explainer.sentences().stream().map(Object::toString).toList();
    }

    private static String at(String time, String line, Object... ids) {
        return "[2026-12-20 " + time + "] " + line.formatted(ids);
    }

    private static String inSync(String time, int node, String ids) {
        return at(
                time,
                "INFO [Broker id=%d] Skipped the become-follower state change for orders-0 with topic id Some(x),"
                        + " partition registration PartitionRegistration(replicas=[1, 2, 3], isr=[%s], leader=1)"
                        + " (state.change.logger)",
                node,
                ids);
    }

    /** As {@code docker compose logs}, {@code kubectl logs --prefix} and {@code grep} print it. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "kafka-%d  | ",
                "[pod/kafka-%d/kafka] ",
                "kafka-%d/server.log:",
                "Dec 20 10:00:00 kafka-%d kafka[7]: "
            })
    void aNodeThatFailsToStartHidesNoOther(String source) {
        String failing = source.formatted(3), other = source.formatted(1);
        List<String> lines = new ArrayList<>();
        for (int minute = 10; minute < 15; minute++) {
            lines.add(failing + at("10:" + minute + ":00,000", STARTING, 3));
            lines.add(failing + at("10:" + minute + ":01,000", FATAL));
        }
        lines.add(3, other + at("10:11:00,500", FENCED, 1));
        lines.add(4, other + at("10:11:00,600", UNCLEAN, 1));
        assertEquals(
                List.of(
                        "10:10:01.000 Node 3 ended with a fatal error again and again, the last time at 10:14:01.000.",
                        "10:11:00.500 Broker 2 was fenced.",
                        "10:11:00.600 Node 3 became the leader of orders-0 without having been in sync: records may be"
                                + " lost."),
                explain(lines));
    }

    /** Of lines without a source, nobody knows whose they are. */
    @Test
    void noNodeIsAccusedOfWhatAnotherMayHaveDone() {
        List<String> lines =
                List.of(at("10:00:00,000", STARTING, 3), at("10:00:00,100", FENCED, 1), at("10:00:01,000", FATAL));
        assertEquals(List.of("10:00:00.100 Broker 2 was fenced."), explain(lines));
    }

    /** As with {@code docker logs --tail}. */
    @Test
    void aLogMayBeginWhileTheNodeStarts() {
        List<String> said = explain(List.of(
                at("10:00:00,000", UNCLEAN, 1),
                at("10:00:00,100", FENCED, 1),
                at("10:00:00,200", CAUGHT_UP, 1),
                at("10:00:00,300", UNCLEAN, 1),
                at("10:00:05,000", FENCED, 1)));
        assertEquals(List.of("10:00:05.000 Broker 2 was fenced."), said);
    }

    /** A broker that registers after its controller has caught up does so now. */
    @Test
    void aRecordBeyondTheOldEndIsNew() {
        String again = FENCED.replace("brokerEpoch=9", "brokerEpoch=40");
        List<String> said = explain(List.of(
                at("10:00:00,000", STARTING, 1),
                at("10:00:01,000", CAUGHT_UP, 1),
                at("10:00:01,100", FENCED, 1),
                at("10:00:01,900", "INFO [QuorumController id=1] Replayed PartitionRecord for new partition x-0"),
                at("10:00:02,700", FENCED, 1),
                at("10:00:03,600", again, 1)));
        assertEquals(List.of("10:00:00.000 Node 1 was started.", "10:00:03.600 Broker 2 was fenced."), said);
    }

    @Test
    void whatChangedWhileANodeWasAwayIsNoNews() {
        List<String> said = explain(List.of(
                inSync("10:00:00,000", 1, "1, 2, 3"),
                at("11:00:00,000", STARTING, 1),
                at("11:00:01,000", "INFO [QuorumController id=1] In the new epoch 7, the leader is 2."),
                at("11:00:02,000", CAUGHT_UP, 1),
                inSync("11:00:02,500", 1, "1, 2"),
                inSync("11:00:09,000", 1, "1, 2, 3")));
        assertEquals(
                List.of(
                        "11:00:00.000 Node 1 was started.",
                        "11:00:01.000 Node 2 was the active controller, epoch 7.",
                        "11:00:09.000 The in-sync replicas of orders-0 changed from 1, 2 to 1, 2, 3."),
                said);
    }

    /** Lines of the same time are in reverse, too. */
    @Test
    void theNewestLineMayBeFirst() {
        List<String> lines = new ArrayList<>(List.of(
                inSync("10:00:00,000", 1, "1, 2, 3"),
                inSync("10:05:00,000", 1, "1, 3"),
                inSync("10:05:00,000", 1, "1"),
                inSync("10:09:00,000", 1, "1, 2, 3")));
        List<String> said = explain(lines);
        assertEquals(3, said.size(), said::toString);
        Collections.reverse(lines);
        assertEquals(said, explain(lines));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "%3$s,%4$03d %1$s",
                "%3$s.%4$03d host kafka[7]: %1$s",
                "\"Dec %2$d, 2026 @ %3$s.%4$03d\",INFO,\"%1$s\"",
                "%5$d%4$03d,\"%1$s\"",
                "%5$d%4$03d000000\t%1$s",
                "%5$d.%4$03d host kafka[7]: %1$s",
                "{\"ts\":%5$d.%4$03d,\"msg\":\"%1$s\"}",
                "{\"timestamp\":%5$d%4$03d,\"message\":\"%1$s\"}",
                "{\"instant\":{\"epochSecond\":%5$d,\"nanoOfSecond\":%4$d000000},\"message\":\"%1$s\"}",
                "{\"__REALTIME_TIMESTAMP\":\"%5$d%4$03d000\",\"MESSAGE\":\"%1$s\"}",
            })
    void midnightSeparatesInEitherOrder(String form) {
        long midnight = java.time.Instant.parse("2026-12-21T00:00:00Z").getEpochSecond();
        List<String> lines = new ArrayList<>(List.of(
                form.formatted(ELECTED.formatted(2, 7), 20, "23:59:50", 12, midnight - 10),
                form.formatted(ELECTED.formatted(1, 8), 21, "00:00:10", 100, midnight + 10)));
        List<String> said = explain(lines);
        assertEquals(2, said.size(), said::toString);
        assertTrue(said.get(0).endsWith("23:59:50.012 Node 2 became the active controller, epoch 7."), said.get(0));
        assertTrue(said.get(1).endsWith("00:00:10.100 Node 1 became the active controller, epoch 8."), said.get(1));
        Collections.reverse(lines);
        assertEquals(said, explain(lines));
    }

    /** As Grafana saves what it shows. */
    @Test
    void anArrayOfJsonHasManyLines() {
        String line = "{\"line\":\"%s\",\"timestamp\":\"17977572%d0120000000\",\"fields\":{\"pod\":\"kafka-1\"}}";
        String all = "[" + line.formatted(ELECTED.formatted(1, 8), 2) + "," + line.formatted(ELECTED.formatted(2, 7), 1)
                + "]";
        assertEquals(
                List.of(
                        "09:00:10.120 Node 2 became the active controller, epoch 7.",
                        "09:00:20.120 Node 1 became the active controller, epoch 8."),
                explain(List.of(all)));
    }

    /** As {@code cat server.log*} joins them: the file of this hour is first. */
    @Test
    void whatWasInSyncIsKnownFromTheFileOfTheHourBefore() {
        List<String> said = explain(List.of(
                inSync("11:00:10,000", 1, "1, 3"),
                inSync("11:40:00,000", 1, "1, 2, 3"),
                inSync("10:10:00,000", 1, "1, 2, 3"),
                inSync("10:40:00,000", 1, "1, 2, 3")));
        assertEquals(2, said.size(), said::toString);
        assertTrue(
                said.get(0).startsWith("11:00:10.000 ") && said.get(0).endsWith("from 1, 2, 3 to 1, 3."), said.get(0));
    }

    /** Two accounts of the same hour are not mixed into changes that there were not. */
    @Test
    void aClockMayBeSetBack() {
        List<String> said = explain(List.of(
                inSync("10:00:00,000", 1, "1, 2, 3"),
                inSync("10:20:00,000", 1, "1, 2, 3"),
                inSync("10:50:00,000", 1, "1, 2, 3"),
                inSync("10:10:00,000", 1, "1, 3"),
                inSync("10:30:00,000", 1, "1, 3"),
                inSync("10:55:00,000", 1, "1, 3")));
        assertEquals(List.of(), said);
    }
}
