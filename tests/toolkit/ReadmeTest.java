package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import support.FinishedLab;
import support.Repository;

/**
 * Checks the README, and its claim about the classic lab. It needs only Java, so every user's test run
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

    /** JBang corrupts its cache if two of its processes resolve new libraries at the same time. */
    @Test
    void aScriptIsPreparedBeforeItRunsBesideAnother() throws Exception {
        Matcher command = Pattern.compile("(?m)^jbang (?:build )?(\\S+)@kraft-lab(.*)")
                .matcher(Files.readString(Repository.ROOT.resolve("README.md")).replace("\\\n", ""));
        Set<String> prepared = new HashSet<>();
        int concurrent = 0;

        while (command.find()) {
            if (command.group(2).contains("| jbang") || command.group(2).contains(" & ")) {
                assertTrue(prepared.contains(command.group(1)), command.group());
                concurrent++;
            }
            prepared.add(command.group(1));
        }
        assertTrue(concurrent > 0, "The README should show a pipeline.");
    }
}
