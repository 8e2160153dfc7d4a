package scripts;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.experiments.lab.LabJournal;
import support.PlantedRun;
import support.Terminal;
import support.TestCluster;

/** Tests in a terminal that each state of a lab says its main thing, in whole words, in the language of the run. */
@Order(97)
class LabTerminalTest {
    /** What is said of a state in English, and the message that says it in other languages. */
    private record Said(String english, String message) {
        private static final Messages RUSSIAN = LabJournal.messages("ru");

        private String in(String language) {
            if (language.equals("en")) {
                return english;
            }
            Object[] numbers = message.equals("verdict.pass") ? new Object[] {""} : new Object[] {0};
            if (message.startsWith("screen")) {
                numbers = new Object[] {0.0};
            }
            return RUSSIAN.text(message, numbers).split("[\\d(]")[0].strip();
        }
    }

    private static final Said PASSED = new Said("PASS: nothing acknowledged is lost", "verdict.pass");
    private static final Map<String, Said> ENDS = Map.of(
            "passed",
            PASSED,
            "lost",
            new Said("FAIL: 20,160 acknowledged records are lost", "verdict.lost"),
            "interrupted",
            new Said("INTERRUPTED in step 3: nothing is proved.", "ended.interrupted"),
            "power-cut",
            new Said("FAIL: 90 acknowledged records are lost", "verdict.lost"),
            "members",
            PASSED,
            "dedicated",
            PASSED);
    private static final Map<String, Said> LIVE = Map.of(
            "writes-blocked", new Said("No write acknowledged for 2 s.", "screen.no-writes"),
            "quorum-lost", new Said("Quorum lost: no active controller since", "screen.quorum-lost"));

    private Path folder;

    /** Their names are short, so that a command with a run's folder has room in a line. */
    @BeforeEach
    void makeFolder() throws Exception {
        folder = Files.createTempDirectory("t");
    }

    @AfterEach
    void deleteFolder() throws Exception {
        OwnFiles.delete(folder);
    }

    @ParameterizedTest
    @CsvSource({"80, ru", "130, en"})
    void eachStateSaysItsMainThing(int width, String language) throws Exception {
        Map<String, Said> states = new LinkedHashMap<>(ENDS);
        states.putAll(LIVE);
        try (Terminal terminal =
                Terminal.of(width, "NO_COLOR=", "", TerminalStates.class, language, folder.toString())) {
            for (Map.Entry<String, Said> state : states.entrySet()) {
                String sentence = state.getValue().in(language);
                terminal.keys(state.getKey(), "Enter");
                terminal.await(state.getKey(), text -> text.contains(sentence));
                if (LIVE.containsKey(state.getKey())) {
                    String first = terminal.text().lines().skip(1).findFirst().orElse("");
                    assertTrue(first.startsWith(sentence), "the main thing is first: " + terminal.text());
                    // The area is drawn anew meanwhile.
                    TestCluster.await("it is red", () -> terminal.capture("-e").contains("\033[31m" + sentence));
                    terminal.keys("Enter");
                }
            }
            terminal.history();
        }
    }

    @Test
    void ofSeveralRunsItSaysHowTheyDiffer() throws Exception {
        for (String timeouts : List.of("default", "fast")) {
            new PlantedRun().begin(timeouts, "all", 0).writes(5).write(folder.resolve(timeouts));
        }
        String[] runs = {
            folder.resolve("default").toString(), folder.resolve("fast").toString()
        };
        String page = folder.resolve("page.html").toString();
        try (Terminal terminal = Terminal.of(80, "NO_COLOR=", "", Report.class, runs[0], runs[1], "--out", page)) {
            terminal.await("its end", text -> text.contains("EXIT 0"));
            assertTrue(
                    terminal.text().strip().startsWith("These runs differ in timeouts (default; fast)."),
                    terminal.text());
        }
    }
}
