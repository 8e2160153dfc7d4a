package scripts.lab;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.Report;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.experiments.engine.LabJournal;
import support.PlantedRun;
import support.Terminal;
import support.TestCluster;

/**
 * Checks in a real terminal that the lab shows the headline of each state in the language of the run, and that the
 * terminal never has to wrap a line.
 */
class LabTerminalTest {
    /** The English headline of a state, and the message key that provides its Russian translation. */
    private record Headline(String english, String messageKey) {
        private static final Messages RUSSIAN = LabJournal.messages("ru", "lab-messages", "report-messages");

        /** A live headline counts the seconds of a stall, so a busy machine may see only a later number. */
        private String regex(String language) {
            if (language.equals("ru") && messageKey.startsWith("check.")) {
                // Few words precede the count, so the rest of the text must match too.
                String outcome = english.substring(0, english.indexOf(' ') + 1);
                return outcome + "(?iu)"
                        + Pattern.quote(RUSSIAN.text(messageKey, 0)).replace("0", "\\E\\d.*\\Q");
            }
            return Pattern.quote(text(language)).replace(" 2 s", " \\E([2-9]|\\d{2,})\\Q s");
        }

        /** The Russian text is cut at the first digit or parenthesis, because the arguments are placeholders. */
        private String text(String language) {
            if (language.equals("en")) {
                return english;
            }
            return RUSSIAN.text(messageKey, placeholderArgument())
                    .split("[\\d(]")[0]
                    .strip();
        }

        private Object placeholderArgument() {
            if (messageKey.startsWith("screen")) {
                return 0.0;
            }
            return 0;
        }
    }

    private static final String ANSI_RED = "\033[31m";

    private static final Headline PASSED = new Headline("PASS: nothing was lost", "check.no-loss");
    private static final Map<String, Headline> FINAL_STATES = Map.of(
            "passed",
            PASSED,
            "lost",
            new Headline("FAIL: 20,160 acknowledged records were lost", "check.lost"),
            "interrupted",
            new Headline(
                    "INTERRUPTED during step 3. None of the checks finished, so the run is inconclusive.",
                    "ended.interrupted"),
            "power-cut",
            new Headline("FAIL: 90 acknowledged records were lost", "check.lost"),
            "members",
            PASSED,
            "dedicated",
            PASSED);
    private static final Map<String, Headline> LIVE_STATES = Map.of(
            "writes-blocked", new Headline("No write acknowledged for 2 s.", "screen.no-writes"),
            "quorum-lost", new Headline("Quorum lost: no active controller since", "screen.quorum-lost"));

    private Path directory;

    /** Uses a short directory name, so that a printed command with the run's path fits on one line. */
    @BeforeEach
    void createDirectory() throws Exception {
        directory = Files.createTempDirectory("t");
    }

    @AfterEach
    void deleteDirectory() throws Exception {
        OwnFiles.delete(directory);
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"80, ru", "130, en"})
    void showsHeadlineOfEachState(int width, String language) throws Exception {
        Map<String, Headline> states = new LinkedHashMap<>(FINAL_STATES);
        states.putAll(LIVE_STATES);

        try (Terminal terminal =
                Terminal.of(width, "NO_COLOR=", "", TerminalStates.class, language, directory.toString())) {
            for (Map.Entry<String, Headline> state : states.entrySet()) {
                String headline = state.getValue().regex(language);
                terminal.keys(state.getKey(), "Enter");
                terminal.await(
                        state.getKey(),
                        text -> Pattern.compile(headline).matcher(text).find());

                if (LIVE_STATES.containsKey(state.getKey())) {
                    String firstLine =
                            terminal.text().lines().skip(1).findFirst().orElse("");
                    assertTrue(firstLine.matches(headline + ".*"), "the headline must come first: " + terminal.text());

                    // Poll, because the status area may be in the middle of a redraw.
                    Pattern red = Pattern.compile(Pattern.quote(ANSI_RED) + headline);
                    TestCluster.await(
                            "a red headline",
                            () -> red.matcher(terminal.capture("-e")).find());
                    terminal.keys("Enter");
                }
            }

            terminal.history(); // Fails if the terminal wrapped any line.
        }
    }

    @Test
    void reportListsDifferencesBetweenRuns() throws Exception {
        for (String timeouts : List.of("default", "fast")) {
            new PlantedRun().boot(timeouts, "all", 0).writes(5).write(directory.resolve(timeouts));
        }
        String[] runs = {
            directory.resolve("default").toString(), directory.resolve("fast").toString()
        };
        String page = directory.resolve("page.html").toString();

        try (Terminal terminal = Terminal.of(80, "NO_COLOR=", "", Report.class, runs[0], runs[1], "--out", page)) {
            terminal.await("the exit code", text -> text.contains("EXIT 0"));
            assertTrue(
                    terminal.text().strip().startsWith("These runs differ in timeouts (default; fast)."),
                    terminal.text());
        }
    }
}
