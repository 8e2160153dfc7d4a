package scripts.lib.teaching.mystery;

import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.*;
import java.util.stream.*;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.KillNode;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;

/** Tests which mystery is drawn, and that answers are judged by what happened. */
class MysteryTest {
    private static final Messages EN = Messages.of("en", "mystery-messages");
    private static final KillNode.RuntimeKind EMBEDDED = KillNode.RuntimeKind.EMBEDDED;
    private static final Instant BEGAN = Instant.parse("2026-12-21T23:59:57.300Z");

    // ---- The draw ----

    @Test
    void aSeedAndANameDrawTheSameAgain() {
        for (long seed = 0; seed < 50; seed++) {
            assertEquals(
                    MysteryFault.draw(seed, "Ann", EMBEDDED, null), MysteryFault.draw(seed, " ann ", EMBEDDED, null));
        }
    }

    @Test
    void levelsHaveRiddlesOfTheirOwn() {
        List<Set<MysteryFault>> levels = IntStream.rangeClosed(1, 3)
                .mapToObj(level -> LongStream.range(0, 100)
                        .mapToObj(seed ->
                                MysteryFault.draw(seed, "", EMBEDDED, level).riddle())
                        .collect(Collectors.toSet()))
                .toList();
        assertEquals(
                Set.of(MysteryFault.DEAD_BROKER, MysteryFault.DEAD_CONTROLLER, MysteryFault.TWO_DEAD), levels.get(0));
        assertEquals(Set.of(MysteryFault.PAUSED, MysteryFault.CUT_OFF), levels.get(1));
        assertEquals(Set.of(MysteryFault.ONE_WAY, MysteryFault.SLOW_LINK), levels.get(2));
        for (int level : new int[] {0, 3, 4}) {
            assertThrows(Cli.Exit.class, () -> MysteryFault.draw(7, "", KillNode.RuntimeKind.DOCKER, level));
        }
    }

    @Test
    void everyRiddleIsDrawnAboutAsOften() {
        Map<MysteryFault, Long> drawn = LongStream.range(0, 700)
                .mapToObj(seed -> MysteryFault.draw(seed, "", EMBEDDED, null).riddle())
                .collect(Collectors.groupingBy(riddle -> riddle, Collectors.counting()));
        assertEquals(Set.of(MysteryFault.values()), drawn.keySet());
        assertTrue(drawn.values().stream().allMatch(times -> times > 60 && times < 140), drawn.toString());
    }

    /** Else the question for a loss would always have the same answer. */
    @Test
    void someAreSureToLoseRecords() {
        Set<MysteryFault> withAcks1 = LongStream.range(0, 200)
                .mapToObj(seed -> MysteryFault.draw(seed, "", EMBEDDED, null))
                .filter(drawn -> drawn.acks().equals("1"))
                .map(MysteryFault.Drawn::riddle)
                .collect(Collectors.toSet());
        assertEquals(Set.of(MysteryFault.CUT_OFF), withAcks1);
    }

    @Test
    void studentsWithOneSeedHaveDifferentOnes() {
        Set<MysteryFault.Drawn> drawn = Stream.of("Ann", "Ben", "Cleo", "Dan", "Eve", "Finn", "Gus", "Hal")
                .map(name -> MysteryFault.draw(7, name, EMBEDDED, null))
                .collect(Collectors.toSet());
        assertTrue(drawn.size() >= 5, drawn.toString());
    }

    @ParameterizedTest
    @EnumSource(
            value = KillNode.RuntimeKind.class,
            names = {"DOCKER", "EXTERNAL"})
    void nodesOfOtherKindsHaveNoLinksToBreak(KillNode.RuntimeKind runtime) {
        for (long seed = 0; seed < 100; seed++) {
            List<String> scenario = MysteryFault.draw(seed, "", runtime, null).scenario();
            assertTrue(scenario.stream().noneMatch(line -> line.matches("(cut|slow) .*")), scenario.toString());
        }
    }

    // ---- The answers ----

    private static Map<String, Object> fault(int node) {
        return Map.of("type", "fault", "node", node, "at", BEGAN.toString());
    }

    private static Map<String, Object> link(int from, int to, String state) {
        return Map.of("type", "link", "ts", BEGAN.toString(), "from", from, "to", to, "state", state);
    }

    private static MysteryFacts facts(MysteryFault riddle, List<Map<String, Object>> events) {
        MysteryFacts facts = new MysteryFacts(riddle);
        events.forEach(facts::accept);
        return facts;
    }

    private static List<MysteryAnswers.GradedAnswer> judge(MysteryFacts facts, long lost, String typed)
            throws Exception {
        MysteryAnswers answers = new MysteryAnswers(EN);
        InputStream in = new ByteArrayInputStream(typed.getBytes(StandardCharsets.UTF_8));
        answers.ask(in, new PrintWriter(Writer.nullWriter()), List.of(1, 2, 3));
        return answers.judge(facts, lost);
    }

    private static String outcomes(List<MysteryAnswers.GradedAnswer> judged) {
        return judged.stream()
                .map(answer -> answer.line(EN).split(":")[0].toLowerCase(Locale.ROOT))
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource({
        "'2,3,23:59:57,2,1', 0, right right right right right",
        "'2,kafka03,00:00:05,2,1', 0, right right right right right",
        "'2,3,23:59:57,No,1', 0, right right right right right",
        "'2,3,23:59:57,y,6', 5, right right right right right",
        "'1,2,23:59:40,1,2', 0, wrong wrong wrong wrong wrong",
        "'2,2 3,23:59:57,2,1', 5, right wrong right wrong wrong",
        "'2,,,1', 5, right open open right open",
        "'', 0, open open open open open",
        "'9,what?,2,nobody,7,3,noon,23:59:57,maybe,2,0,1', 0, right right right right right"
    })
    void eachAnswerIsJudgedByWhatHappened(String typed, long lost, String expected) throws Exception {
        MysteryFacts facts = facts(MysteryFault.DEAD_CONTROLLER, List.of(fault(3)));
        assertEquals(expected, outcomes(judge(facts, lost, typed.replace(',', '\n'))));
    }

    @Test
    void ofLinksItIsWhoTheyHaveInCommon() throws Exception {
        List<Map<String, Object>> around2 =
                List.of(link(1, 2, "cut"), link(2, 1, "cut"), link(2, 3, "cut"), link(3, 2, "cut"), link(1, 3, "up"));
        assertEquals(Set.of(2), facts(MysteryFault.CUT_OFF, around2).nodes());
        MysteryFacts oneWay = facts(MysteryFault.ONE_WAY, List.of(link(3, 1, "cut")));
        assertEquals(Set.of(1, 3), oneWay.nodes());
        assertEquals("right right", outcomes(judge(oneWay, 0, "6\n1->3")).substring(0, 11));
    }

    @ParameterizedTest
    @ValueSource(strings = {"en", "ru"})
    void whatIsRightIsSaidInASentence(String language) throws Exception {
        Messages words = Messages.of(language, "mystery-messages");
        for (MysteryFault riddle : MysteryFault.values()) {
            MysteryAnswers answers = new MysteryAnswers(words);
            for (MysteryAnswers.GradedAnswer judged : answers.judge(facts(riddle, List.of(fault(1))), 0)) {
                String line = judged.line(words);
                assertTrue(line.contains(judged.solution()) && line.endsWith("."), line);
            }
        }
    }
}
