package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import support.Repository;

/** Tests the texts of the page: each has its translation, and numbers and words agree. */
class ReportTranslatorTest {
    private static final Path FOLDER = Repository.ROOT.resolve("scripts/lib/analysis/report");
    private static final String LITERAL = "(?:\"(?:[^\"\\\\]|\\\\.)*\"|'(?:[^'\\\\]|\\\\.)*')";
    /** A text in a source, which may be written in several parts, or in page.html. */
    private static final Pattern TEXT = Pattern.compile("\\b(?:words\\.say|(?<!common\\.)say|note|Text\\.of)\\(\\s*("
            + LITERAL + "(?:\\s*\\+\\s*" + LITERAL + ")*)" + "|\\[\\[([^\\[\\]'\"]+)]]");

    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:u([0-9a-f]{4})|(.))");
    private static final Pattern PLACE = Pattern.compile("\\{(\\d)}");

    private static Map<String, Object> translations() throws Exception {
        return JSON.std.mapFrom(Files.readString(FOLDER.resolve("page_ru.json")));
    }

    private static Set<String> texts() throws Exception {
        List<Path> sources = new ArrayList<>(List.of(Repository.ROOT.resolve("scripts/Report.java")));
        try (Stream<Path> files = Files.list(FOLDER)) {
            files.filter(file -> file.toString().matches(".*\\.(java|js|html)")).forEach(sources::add);
        }
        Set<String> texts = new TreeSet<>();
        for (Path source : sources) {
            TEXT.matcher(Files.readString(source))
                    .results()
                    .map(text -> text.group(1) == null ? text.group(2) : joined(text.group(1)))
                    .forEach(texts::add);
        }
        return texts;
    }

    private static String joined(String literals) {
        return Pattern.compile(LITERAL)
                .matcher(literals)
                .results()
                .map(MatchResult::group)
                .map(literal -> literal.substring(1, literal.length() - 1))
                .map(text -> ESCAPE.matcher(text).replaceAll(ReportTranslatorTest::character))
                .collect(Collectors.joining());
    }

    private static String character(MatchResult escape) {
        return escape.group(1) == null ? escape.group(2) : "" + (char) Integer.parseInt(escape.group(1), 16);
    }

    @Test
    void eachTextHasItsTranslationAndEachTranslationIsUsed() throws Exception {
        Set<String> texts = texts();
        assertTrue(texts.size() > 400, "found only " + texts);
        assertEquals(texts, new TreeSet<>(translations().keySet()));
    }

    @Test
    void eachTranslationIsRussianAndHasAllThatIsFilledIn() throws Exception {
        translations().forEach((english, russian) -> {
            boolean isEnglish = ("" + russian).matches("[^\\p{IsCyrillic}]*[A-Za-z]{3}[^\\p{IsCyrillic}]*");
            assertFalse(isEnglish, english + ": " + russian);
            for (String place :
                    PLACE.matcher(english).results().map(MatchResult::group).toList()) {
                assertTrue(("" + russian).contains(place), place + " is missing: " + russian);
            }
        });
    }

    @Test
    void wordsAgreeWithTheirNumbers() throws Exception {
        ReportTranslator russian = ReportTranslator.russian(translations());
        String text = "{0} {0|record|records}";
        Map<Long, String> counts = Map.of(
                1L, "\u0437\u0430\u043f\u0438\u0441\u044c",
                2L, "\u0437\u0430\u043f\u0438\u0441\u0438",
                5L, "\u0437\u0430\u043f\u0438\u0441\u0435\u0439",
                11L, "\u0437\u0430\u043f\u0438\u0441\u0435\u0439",
                21L, "\u0437\u0430\u043f\u0438\u0441\u044c",
                112L, "\u0437\u0430\u043f\u0438\u0441\u0435\u0439",
                1_000_982L, "\u0437\u0430\u043f\u0438\u0441\u0438");
        counts.forEach((n, word) -> assertTrue(russian.say(text, n).endsWith(" " + word), russian.say(text, n)));
        assertEquals("1\u00a0000\u00a0982", russian.number(1_000_982));
        assertEquals("0,59\u00a0\u0441", russian.duration(0.59));
        assertEquals(List.of("1 record", "21 records"), List.of(english(text, 1), english(text, 21)));
        assertEquals("1,000,982 records", english(text, 1_000_982));
    }

    private static String english(String text, long n) {
        return ReportTranslator.ENGLISH.say(text, n);
    }
}
