package scripts.lib.teaching.mystery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.steps.killnode.RuntimeKind;

/** Tests how a mystery's fault is chosen, and how the student's answers are graded. */
class MysteryTest {
    private static final Messages ENGLISH = Messages.of("en", "mystery-messages");
    private static final RuntimeKind EMBEDDED = RuntimeKind.EMBEDDED;
    private static final Instant FAULT_TIME = Instant.parse("2026-12-21T23:59:57.300Z");

    @Test
    void sameSeedAndStudentDrawSameMystery() {
        for (long seed = 0; seed < 50; seed++) {
            assertEquals(
                    MysteryFault.draw(seed, "Ann", EMBEDDED, null), MysteryFault.draw(seed, " ann ", EMBEDDED, null));
        }
    }

    @Test
    void drawsOnlyFaultsOfRequestedLevel() {
        List<Set<MysteryFault>> faultsByLevel = IntStream.rangeClosed(1, 3)
                .mapToObj(level -> LongStream.range(0, 100)
                        .mapToObj(seed ->
                                MysteryFault.draw(seed, "", EMBEDDED, level).fault())
                        .collect(Collectors.toSet()))
                .toList();

        assertEquals(
                Set.of(MysteryFault.DEAD_BROKER, MysteryFault.DEAD_CONTROLLER, MysteryFault.TWO_DEAD),
                faultsByLevel.get(0));
        assertEquals(Set.of(MysteryFault.PAUSED, MysteryFault.CUT_OFF), faultsByLevel.get(1));
        assertEquals(Set.of(MysteryFault.ONE_WAY, MysteryFault.SLOW_LINK), faultsByLevel.get(2));

        for (int level : new int[] {0, 3, 4}) {
            assertThrows(Cli.Exit.class, () -> MysteryFault.draw(7, "", RuntimeKind.DOCKER, level));
        }
    }

    @Test
    void drawsAllFaultsAboutEquallyOften() {
        Map<MysteryFault, Long> counts = LongStream.range(0, 700)
                .mapToObj(seed -> MysteryFault.draw(seed, "", EMBEDDED, null).fault())
                .collect(Collectors.groupingBy(fault -> fault, Collectors.counting()));

        assertEquals(Set.of(MysteryFault.values()), counts.keySet());
        assertTrue(counts.values().stream().allMatch(count -> count > 60 && count < 140), counts.toString());
    }

    /** Without acks=1, the question about lost records would always have the same answer. */
    @Test
    void onlyIsolatedLeaderMysteriesUseAcks1() {
        Set<MysteryFault> withAcks1 = LongStream.range(0, 200)
                .mapToObj(seed -> MysteryFault.draw(seed, "", EMBEDDED, null))
                .filter(drawn -> drawn.acks().equals("1"))
                .map(MysteryFault.Drawn::fault)
                .collect(Collectors.toSet());

        assertEquals(Set.of(MysteryFault.CUT_OFF), withAcks1);
    }

    @Test
    void studentsWithSameSeedGetDifferentMysteries() {
        Set<MysteryFault.Drawn> drawn = Stream.of("Ann", "Ben", "Cleo", "Dan", "Eve", "Finn", "Gus", "Hal")
                .map(name -> MysteryFault.draw(7, name, EMBEDDED, null))
                .collect(Collectors.toSet());

        assertTrue(drawn.size() >= 5, drawn.toString());
    }

    @ParameterizedTest
    @EnumSource(
            value = RuntimeKind.class,
            names = {"DOCKER", "EXTERNAL"})
    void drawsNoLinkFaultsForDockerOrExternalClusters(RuntimeKind runtime) {
        for (long seed = 0; seed < 100; seed++) {
            List<String> scenario = MysteryFault.draw(seed, "", runtime, null).scenario("Hidden");
            assertTrue(scenario.stream().noneMatch(line -> line.matches("(cut|slow) .*")), scenario.toString());
        }
    }

    private static Map<String, Object> faultEvent(int node) {
        return Map.of("type", "fault", "node", node, "at", FAULT_TIME.toString());
    }

    private static Map<String, Object> linkEvent(int from, int to, String state) {
        return Map.of("type", "link", "ts", FAULT_TIME.toString(), "from", from, "to", to, "state", state);
    }

    private static MysteryFacts facts(MysteryFault fault, List<Map<String, Object>> events) {
        MysteryFacts facts = new MysteryFacts(fault);
        events.forEach(facts::accept);
        return facts;
    }

    private static List<MysteryAnswers.GradedAnswer> answerAndGrade(MysteryFacts facts, long lostRecords, String input)
            throws Exception {
        MysteryAnswers answers = new MysteryAnswers(ENGLISH);
        InputStream in = new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8));
        PrintWriter out = new PrintWriter(Writer.nullWriter());
        answers.ask(new MysteryConsole(in, out, out), List.of(1, 2, 3));
        return answers.grade(facts, lostRecords);
    }

    private static String outcomes(List<MysteryAnswers.GradedAnswer> answers) {
        return answers.stream()
                .map(answer -> answer.describe(ENGLISH).split(":")[0].toLowerCase(Locale.ROOT))
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource({
        "'2,3,23:59:57,2,1', 0, correct correct correct correct correct",
        "'2,kafka03,00:00:05,2,1', 0, correct correct correct correct correct",
        "'2,3,23:59:57,No,1', 0, correct correct correct correct correct",
        "'2,3,23:59:57,y,6', 5, correct correct correct correct correct",
        "'1,2,23:59:40,1,2', 0, incorrect incorrect incorrect incorrect incorrect",
        "'2,2 3,23:59:57,2,1', 5, correct incorrect correct incorrect incorrect",
        "'2,,,1', 5, correct skipped skipped correct skipped",
        "'', 0, skipped skipped skipped skipped skipped",
        "'9,what?,2,nobody,7,3,noon,23:59:57,maybe,2,0,1', 0, correct correct correct correct correct"
    })
    void gradesAnswersAgainstTheEvents(String input, long lostRecords, String expected) throws Exception {
        MysteryFacts facts = facts(MysteryFault.DEAD_CONTROLLER, List.of(faultEvent(3)));

        assertEquals(expected, outcomes(answerAndGrade(facts, lostRecords, input.replace(',', '\n'))));
    }

    @Test
    void linkFaultAffectsNodesThatAllLinksShare() throws Exception {
        List<Map<String, Object>> node2Isolated = List.of(
                linkEvent(1, 2, "cut"),
                linkEvent(2, 1, "cut"),
                linkEvent(2, 3, "cut"),
                linkEvent(3, 2, "cut"),
                linkEvent(1, 3, "up"));
        assertEquals(Set.of(2), facts(MysteryFault.CUT_OFF, node2Isolated).affectedNodes());

        MysteryFacts oneWay = facts(MysteryFault.ONE_WAY, List.of(linkEvent(3, 1, "cut")));
        assertEquals(Set.of(1, 3), oneWay.affectedNodes());
        assertEquals(
                "Node 3 couldn't fetch from node 1, so only the partitions that node 1 led stalled.",
                answerAndGrade(oneWay, 0, "").get(Question.NODES.ordinal()).reason());
        assertEquals(
                "correct correct",
                outcomes(answerAndGrade(oneWay, 0, "6\n1->3")).substring(0, 15));
    }

    private static String reason(MysteryFault fault, Question question, long lostRecords) {
        return new MysteryAnswers(ENGLISH)
                .grade(facts(fault, List.of(faultEvent(1))), lostRecords)
                .get(question.ordinal())
                .reason();
    }

    /** Durations depend on the timeouts, and a busy machine can cause elections and raise any latency. */
    @ParameterizedTest
    @EnumSource(MysteryFault.class)
    void explanationsOmitClaimsThatHoldOnlyInSomeRuns(MysteryFault fault) {
        String reasons = reason(fault, Question.WHAT, 0) + reason(fault, Question.REMEDY, 0);

        assertFalse(reasons.matches(".*(\\d s\\b|epoch didn't change|refused connections|stayed normal).*"), reasons);
    }

    @Test
    void explanationsMentionWhatElseTheStudentSees() {
        assertTrue(reason(MysteryFault.DEAD_CONTROLLER, Question.REMEDY, 0).contains("election"));
        assertTrue(reason(MysteryFault.ONE_WAY, Question.REMEDY, 0).contains("only on the partitions"));
    }

    @Test
    void blamesAcks1OnlyInMysteryThatUsesIt() {
        assertEquals(ENGLISH.text("why.acks"), reason(MysteryFault.CUT_OFF, Question.REMEDY, 5));
        assertEquals(ENGLISH.text("why.unexpected-loss"), reason(MysteryFault.TWO_DEAD, Question.REMEDY, 5));
    }

    @ParameterizedTest
    @ValueSource(strings = {"en", "ru"})
    void statesEachSolutionInASentence(String language) throws Exception {
        Messages messages = Messages.of(language, "mystery-messages");
        for (MysteryFault fault : MysteryFault.values()) {
            MysteryAnswers answers = new MysteryAnswers(messages);
            for (MysteryAnswers.GradedAnswer graded : answers.grade(facts(fault, List.of(faultEvent(1))), 0)) {
                String line = graded.describe(messages);
                assertTrue(line.contains(graded.solution()) && line.endsWith("."), line);
            }
        }
    }
}
