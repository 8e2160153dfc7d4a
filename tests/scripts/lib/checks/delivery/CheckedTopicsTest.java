package scripts.lib.checks.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.InterruptException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.checks.stored.ResultWriter;
import scripts.lib.checks.stored.UncheckedTrafficWriter;
import scripts.lib.checks.verdict.CheckContext;
import scripts.lib.checks.verdict.JUnitReport.TestCase;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.cli.Cli;

/** Tests which topics and groups get a verdict. No topic is readable here, so no test opens a connection. */
class CheckedTopicsTest extends LedgerFixture {
    private final OfflineCommand command = new OfflineCommand();
    private final CheckContext context = ResultWriter.recordingIn(command);

    private static final class OfflineCommand extends Cli.Common {
        final List<String> eventTypes = new ArrayList<>();
        final StringWriter messages = new StringWriter();
        boolean pressesCtrlC;

        OfflineCommand() {
            err = new PrintWriter(messages, true);
        }

        @Override
        public Admin admin() {
            if (pressesCtrlC) {
                throw new InterruptException("Ctrl-C");
            }
            throw new Cli.Exit(Cli.INCOMPLETE, "The topic is missing.");
        }

        @Override
        public Cli.Exit exit(Throwable failure) {
            return (Cli.Exit) failure;
        }

        @Override
        public void emit(String type, Object... pairs) {
            eventTypes.add(type);
        }
    }

    private List<File> producerLedgers() throws Exception {
        return List.of(ledger(HEAD, ACK, end(1, 1)), ledger(HEAD.replace("'t'", "'u'"), ACK, end(1, 1)));
    }

    private List<File> loadLedgers() throws Exception {
        return List.of(ledger(loadRun("r", "t", 0, 2)), ledger(loadRun("r", "u", 0, 3)));
    }

    /** The program writes to t and u. It reads a part of "gap" and all of "in", and "direct" without the proxy. */
    private List<File> witnessLedgers() throws Exception {
        return List.of(ledger(
                client(1, "t", "all"),
                client(2, "u", "all"),
                client(3, "t", "all"),
                batch(1, 1, "'offset':0", "a"),
                batch(2, 1, "'offset':0", "b"),
                batch(3, 1, "'offset':1", "c"),
                CONSUMER,
                delivered("gap", 0, 2),
                committed("gap", 0, 5),
                delivered("in", 0, 5),
                committed("in", 0, 5),
                committed("direct", 0, 5),
                end(1, 1),
                end(2, 1),
                end(3, 1),
                CONSUMERS_END));
    }

    private static List<String> summaries(List<? extends Verdict<?>> verdicts) {
        return verdicts.stream()
                .map(verdict -> json(verdict, "topic").get(0) + " " + verdict.incomplete())
                .toList();
    }

    @Test
    void continuesWithTheNextTopicIfOneIsMissing() throws Exception {
        List<String> expected = List.of("t [the topic is missing]", "u [the topic is missing]");

        assertEquals(expected, summaries(DeliveryCheck.checkEachTopic(context, producerLedgers(), null, only())));
        assertEquals(expected, summaries(DeliveryCheck.checkLoad(context, loadLedgers(), only(), PowerLoss.HARMLESS)));
        assertEquals(List.of("verdict", "verdict", "load-verdict", "load-verdict"), command.eventTypes);
    }

    @Test
    void abortsIfTheOnlyTopicIsMissing() {
        assertThrows(Cli.Exit.class, () -> DeliveryCheck.checkEachTopic(context, producerLedgers(), null, only("u")));
        assertThrows(
                Cli.Exit.class, () -> DeliveryCheck.checkLoad(context, loadLedgers(), only("u"), PowerLoss.HARMLESS));
    }

    @Test
    void checksNothingElseAfterCtrlC() throws Exception {
        command.pressesCtrlC = true;
        List<String> expected = List.of("t [interrupted]");

        assertEquals(expected, summaries(DeliveryCheck.checkEachTopic(context, producerLedgers(), null, only())));
        assertEquals(expected, summaries(DeliveryCheck.checkLoad(context, loadLedgers(), only(), PowerLoss.HARMLESS)));
        assertEquals(expected, summaries(DeliveryCheck.checkClients(context, witnessLedgers(), null, only())));
        assertEquals(List.of("gap [interrupted]"), summaries(DeliveryCheck.checkGroups(context, witnessLedgers())));
    }

    @Test
    void checksOnlyTheSelectedTopic() throws Exception {
        command.pressesCtrlC = true;
        List<String> expected = List.of("u [interrupted]");

        assertEquals(expected, summaries(DeliveryCheck.checkEachTopic(context, producerLedgers(), null, only("u"))));
        assertEquals(
                expected, summaries(DeliveryCheck.checkLoad(context, loadLedgers(), only("u"), PowerLoss.HARMLESS)));
        assertEquals(expected, summaries(DeliveryCheck.checkClients(context, witnessLedgers(), null, only("u"))));
        assertEquals(
                List.of("in []"), summaries(DeliveryCheck.checkClients(context, witnessLedgers(), null, only("in"))));
    }

    @Test
    void checksTheGroupsAfterTheProducers() throws Exception {
        List<Verdict<?>> verdicts = DeliveryCheck.checkClients(context, witnessLedgers(), null, only());

        assertEquals(
                List.of(
                        "t [the topic is missing]",
                        "u [the topic is missing]",
                        "gap [the topic is missing]",
                        "in []",
                        " [the commits of group g weren't checked for partitions that it didn't read through the"
                                + " proxy]"),
                summaries(verdicts));
        assertEquals(List.of(List.of("r/app#1", "r/app#3")), json(verdicts.get(0), "producers"));
        assertEquals(
                List.of("verdict", "verdict", "consumer-verdict", "consumer-verdict", "consumer-verdict"),
                command.eventTypes);
    }

    @Test
    void rejectsAMisspelledTopic() {
        TopicFilter typo = only("t", "x");
        String opening =
                "The ledgers contain no writes or commits for topic x. Choose one of these topics with --topic: ";

        Cli.Exit producers = assertThrows(
                Cli.Exit.class, () -> DeliveryCheck.checkEachTopic(context, producerLedgers(), null, typo));
        Cli.Exit load = assertThrows(
                Cli.Exit.class, () -> DeliveryCheck.checkLoad(context, loadLedgers(), typo, PowerLoss.HARMLESS));
        Cli.Exit clients =
                assertThrows(Cli.Exit.class, () -> DeliveryCheck.checkClients(context, witnessLedgers(), null, typo));

        assertEquals(opening + "t, u.", producers.getMessage());
        assertEquals(opening + "t, u.", load.getMessage());
        assertEquals(opening + "direct, gap, in, t, u.", clients.getMessage());
    }

    @Test
    void repeatsTheSelectionInASuggestedCommand() {
        assertEquals("--topic t,u ", only("t", "u").toArguments());
        assertEquals("", only().toArguments());
    }

    @Test
    void isInconclusiveWithoutWritesAndCommits() throws Exception {
        List<File> idle = List.of(ledger(CONSUMER, CONSUMERS_END));

        Cli.Exit exit = assertThrows(Cli.Exit.class, () -> DeliveryCheck.checkClients(context, idle, null, only()));

        assertEquals(Cli.INCOMPLETE, exit.code);
        assertContains("nothing to check", exit.getMessage());
    }

    @Test
    void aMalformedTransactionMakesTheCheckInconclusive() throws Exception {
        File file = ledger(client(1, "t", "all"), "{'transaction':1}", end(1, 0));

        List<Verdict<?>> verdicts = DeliveryCheck.checkClients(context, List.of(file), null, only());

        assertEquals(List.of("verdict", "transaction-verdict"), command.eventTypes);
        assertEquals("incomplete", verdicts.get(1).verdict());
    }

    @ParameterizedTest
    @CsvSource({"out, 4, 1", "out, 5, 0", "g-counts-changelog, 4, 0"})
    void equalOutputBreaksExactlyOnceOnlyAfterARedelivery(String topic, long resumedAt, long duplicates)
            throws Exception {
        File file = ledger(
                with(client(1, topic, "all"), "'guarantee':'exactly-once'"),
                batch(1, 1, "'offset':0", "a", "a"),
                CONSUMER,
                "{'consumer':1,'streams':'g'}",
                delivered("in", 0, 5),
                delivered("in", resumedAt, 9),
                committed("in", 0, 9),
                end(1, 2),
                CONSUMERS_END);

        DeliveryVerdict verdict = DeliveryCheck.checkWitnessed(context, List.of(file), PowerLoss.HARMLESS)
                .get(0);

        assertEquals(duplicates, verdict.count(Anomaly.DUPLICATE));
        assertEquals(duplicates > 0 ? "fail" : "incomplete", verdict.verdict());
        assertEquals(Set.of("out"), DeliveryCheck.withoutInternalTopics(Set.of("out", "g-counts-changelog"), file));
    }

    @Test
    void warnsOnlyIfTheEventsContainUnreadableLines() throws Exception {
        String fault = "{'ts':'2025-01-01T00:00:00Z','type':'fault','node':1,'mode':'kill'}\n";

        DeliveryCheck.checkClients(context, witnessLedgers(), ledger(fault), only());
        assertEquals("", command.messages.toString());

        DeliveryCheck.checkClients(context, witnessLedgers(), ledger("{'ts':", fault), only());
        assertContains("The check skipped 1 unreadable line", command.messages.toString());
    }

    @Test
    void reportsTheTrafficThatGetsNoVerdict() throws Exception {
        assertEquals(
                List.of(
                        "The commits of group g weren't checked for partitions that it didn't read through the proxy.",
                        "The program's input wasn't compared with its output."),
                UncheckedTrafficWriter.emit(UncheckedTraffic.find(witnessLedgers()), Diagnosis.ENGLISH, command));
        assertEquals(List.of("unchecked", "unchecked"), command.eventTypes);
    }

    @Test
    void plansJUnitTestCasesForTheSameTopicsAndGroups() throws Exception {
        assertEquals(List.of("c.t", "c.u", "c.gap.g", "c.in.g"), plannedClasses(witnessLedgers(), only()));
        assertEquals(List.of("c.u", "c.in.g"), plannedClasses(witnessLedgers(), only("u", "in")));
        assertEquals(List.of("c.t", "c.u"), plannedClasses(producerLedgers(), only()));
        assertEquals(List.of("c.u"), plannedClasses(loadLedgers(), only("u")));
    }

    @Test
    void plansNoDuplicateCheckForALoadTest() throws Exception {
        TestCase duplicates = new TestCase("c.t", "duplicated");

        assertTrue(DeliveryTestCases.forLedgers("c", producerLedgers(), only()).contains(duplicates));
        assertFalse(DeliveryTestCases.forLedgers("c", loadLedgers(), only()).contains(duplicates));
    }

    @Test
    void recognizesTheKindOfALedger() throws Exception {
        assertTrue(DeliveryCheck.isWitnessed(witnessLedgers().get(0)));
        assertFalse(DeliveryCheck.isWitnessed(producerLedgers().get(0)));
    }

    private static List<String> plannedClasses(List<File> ledgers, TopicFilter topics) throws Exception {
        return DeliveryTestCases.forLedgers("c", ledgers, topics).stream()
                .map(TestCase::className)
                .distinct()
                .toList();
    }
}
