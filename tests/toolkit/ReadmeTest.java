package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import support.FinishedLab;

/**
 * Checks the README's claim about the classic lab on a real cluster. It needs only Java, so every user's test run
 * includes it.
 */
@Tag("readme")
class ReadmeTest {
    @Test
    void theClassicLabLosesNothing() throws Exception {
        FinishedLab lab = FinishedLab.classic();

        assertTrue(lab.lastLine().startsWith("PASS: "), lab.run().out());
        assertTrue(lab.run().out().contains("48 of 48"), lab.run().out());

        Map<String, Object> verdict = lab.verdict();
        assertEquals(0, verdict.get("lost"), verdict.toString());
        assertTrue((int) verdict.get("acknowledged") > 0, verdict.toString());
        assertEquals(FinishedLab.CLASSIC_RECORDS, ((Map<?, ?>) verdict.get("load")).get("found"), verdict.toString());

        for (String file : List.of("notebook.md", "notebook.ipynb", "report.html")) {
            assertTrue(Files.size(lab.out().resolve(file)) > 0, file);
        }
    }
}
