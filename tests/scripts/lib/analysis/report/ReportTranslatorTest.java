package scripts.lib.analysis.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReportTranslatorTest {
    @Test
    void selectsPluralFormsAndFormatsNumbers() {
        ReportTranslator russian = ReportTranslator.of("ru");
        String text = "web.setting.records";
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
