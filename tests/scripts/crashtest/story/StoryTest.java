package scripts.crashtest.story;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static scripts.crashtest.story.Mechanism.EARLY_COMMIT;
import static scripts.crashtest.story.Mechanism.UNSEEN;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StoryTest {
    @Test
    void shorteningKeepsBothEnds() {
        assertEquals("1 2 3 4 5", shortenToFive(5));
        assertEquals("1 2 (3 more) 6 7", shortenToFive(7));
    }

    @Test
    void aCauseIsProvedIfItIsTheOnlyOne() {
        assertTrue(vague(EARLY_COMMIT).isProved());
        assertFalse(vague(EARLY_COMMIT, UNSEEN).isProved());
        assertFalse(vague().isProved());
    }

    @Test
    void storiesShowTheSameBugUnlessTheirCausesOrCallsDiffer() {
        Story.Signature precise = atCall("INSERT", EARLY_COMMIT);
        assertTrue(precise.covers(vague(EARLY_COMMIT, UNSEEN)));
        assertTrue(precise.covers(atCall("INSERT", EARLY_COMMIT, UNSEEN)));
        assertTrue(vague(EARLY_COMMIT).covers(atCall("INSERT", EARLY_COMMIT, UNSEEN)));
        assertTrue(vague().covers(vague()));
        assertFalse(precise.covers(atCall("POST", EARLY_COMMIT)));
        assertFalse(precise.covers(vague(UNSEEN)));
    }

    private static Story.Signature vague(Mechanism... mechanisms) {
        return new Story.Signature(Set.of(mechanisms), Optional.empty());
    }

    private static Story.Signature atCall(String call, Mechanism... mechanisms) {
        return new Story.Signature(Set.of(mechanisms), Optional.of(call));
    }

    private static String shortenToFive(int count) {
        List<Story.Line> lines = IntStream.rangeClosed(1, count)
                .mapToObj(String::valueOf)
                .map(Story.Line::remark)
                .toList();
        return Story.shorten(lines, 5, omitted -> "(" + omitted + " more)").stream()
                .map(Story.Line::text)
                .collect(Collectors.joining(" "));
    }
}
