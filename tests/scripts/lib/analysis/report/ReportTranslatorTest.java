package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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

/** Checks that every text in the report has a Russian translation, and that plural forms match their numbers. */
class ReportTranslatorTest {
    private static final Path JAVA_DIRECTORY = Repository.ROOT.resolve("scripts/lib/analysis/report");
    private static final Path WEB_DIRECTORY = JAVA_DIRECTORY.resolve("web");
    private static final String STRING_LITERAL = "(?:\"(?:[^\"\\\\]|\\\\.)*\"|'(?:[^'\\\\]|\\\\.)*')";

    /** Group 1 matches the concatenated literals in a Java or JavaScript call. Group 2 matches text in page.html. */
    private static final Pattern TRANSLATABLE_TEXT =
            Pattern.compile("\\b(?:translate|(?<!common\\.)say|note|Text\\.of)\\(\\s*(" + STRING_LITERAL
                    + "(?:\\s*\\+\\s*" + STRING_LITERAL + ")*)" + "|\\[\\[([^\\[\\]'\"]+)]]");

    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:u([0-9a-f]{4})|(.))");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\d)}");

    private static Map<String, Object> translations() throws Exception {
        return JSON.std.mapFrom(Files.readString(WEB_DIRECTORY.resolve("page_ru.json")));
    }

    private static Set<String> findTextsInSources() throws Exception {
        List<Path> sources = new ArrayList<>(List.of(Repository.ROOT.resolve("scripts/Report.java")));
        for (Path directory : List.of(JAVA_DIRECTORY, WEB_DIRECTORY)) {
            try (Stream<Path> files = Files.list(directory)) {
                files.filter(file -> file.toString().matches(".*\\.(java|js|html)"))
                        .forEach(sources::add);
            }
        }

        Set<String> texts = new TreeSet<>();
        for (Path source : sources) {
            TRANSLATABLE_TEXT
                    .matcher(Files.readString(source))
                    .results()
                    .map(match -> match.group(1) == null ? match.group(2) : concatenateLiterals(match.group(1)))
                    .forEach(texts::add);
        }
        return texts;
    }

    private static String concatenateLiterals(String literals) {
        return Pattern.compile(STRING_LITERAL)
                .matcher(literals)
                .results()
                .map(MatchResult::group)
                .map(literal -> literal.substring(1, literal.length() - 1))
                .map(text -> ESCAPE.matcher(text).replaceAll(ReportTranslatorTest::unescape))
                .collect(Collectors.joining());
    }

    private static String unescape(MatchResult escape) {
        return escape.group(1) == null ? escape.group(2) : "" + (char) Integer.parseInt(escape.group(1), 16);
    }

    @Test
    void translationKeysMatchTextsInSources() throws Exception {
        Set<String> texts = findTextsInSources();

        assertTrue(texts.size() > 400, "found only " + texts);
        assertEquals(texts, new TreeSet<>(translations().keySet()));
    }

    @Test
    void translationsAreRussianAndKeepAllPlaceholders() throws Exception {
        translations().forEach((english, russian) -> {
            boolean isEnglish = ("" + russian).matches("[^\\p{IsCyrillic}]*[A-Za-z]{3}[^\\p{IsCyrillic}]*");
            assertFalse(isEnglish, english + ": " + russian);

            for (String placeholder : PLACEHOLDER
                    .matcher(english)
                    .results()
                    .map(MatchResult::group)
                    .toList()) {
                assertTrue(("" + russian).contains(placeholder), placeholder + " is missing: " + russian);
            }
        });
    }

    @Test
    void selectsPluralFormsAndFormatsNumbers() throws Exception {
        ReportTranslator russian = ReportTranslator.russian(translations());
        String text = "{0} {0|record|records}";
        Map<Long, String> formsByCount = Map.of(
                1L, "\u0437\u0430\u043f\u0438\u0441\u044c",
                2L, "\u0437\u0430\u043f\u0438\u0441\u0438",
                5L, "\u0437\u0430\u043f\u0438\u0441\u0435\u0439",
                11L, "\u0437\u0430\u043f\u0438\u0441\u0435\u0439",
                21L, "\u0437\u0430\u043f\u0438\u0441\u044c",
                112L, "\u0437\u0430\u043f\u0438\u0441\u0435\u0439",
                1_000_982L, "\u0437\u0430\u043f\u0438\u0441\u0438");

        formsByCount.forEach((count, form) -> {
            String translated = russian.translate(text, count);
            assertTrue(translated.endsWith(" " + form), translated);
        });

        assertEquals("1\u00a0000\u00a0982", russian.number(1_000_982));
        assertEquals("0,59\u00a0\u0441", russian.duration(0.59));
        assertEquals(List.of("1 record", "21 records"), List.of(english(text, 1), english(text, 21)));
        assertEquals("1,000,982 records", english(text, 1_000_982));
    }

    private static String english(String text, long count) {
        return ReportTranslator.ENGLISH.translate(text, count);
    }
}
