package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import support.Repository;
import support.TestOptions;

class WorkflowLanesTest {
    @Test
    void eachLaneThatTheLastJobLeavesOutRunsInAnotherJob() throws Exception {
        String workflow = Files.readString(Repository.ROOT.resolve(".github/workflows/test.yml"));
        List<String> selections = Pattern.compile("--(only|without)=\\w+")
                .matcher(workflow)
                .results()
                .map(selection -> selection.group())
                .toList();

        TestOptions options = TestOptions.parse(selections);

        assertTrue(options.onlyTags().contains("apps"), selections.toString());
        assertEquals(options.excludedTags(), options.onlyTags());
    }
}
