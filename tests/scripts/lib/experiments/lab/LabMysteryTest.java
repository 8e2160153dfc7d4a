package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.util.*;
import org.junit.jupiter.api.Test;
import scripts.lib.core.cli.Cli;

/** Tests that nothing names the fault of a mystery before the answers. */
class LabMysteryTest {
    private final StringWriter printed = new StringWriter();
    private final StringWriter events = new StringWriter();

    private LabJournal journal(boolean json) {
        Cli.Common common = new Cli.Common();
        common.out = new PrintWriter(printed, true);
        common.json = json;
        return new LabJournal(common, LabJournal.messages("en"), events, e -> fail(e));
    }

    private static void breakNode(LabJournal journal) {
        journal.begin("Kill the active controller", "kill-node controller");
        journal.line("Killed kafka02 (SIGKILL).");
        journal.emit("fault", "node", 2, "mode", "kill");
        journal.end("It is dead.");
    }

    @Test
    void whatIsDoneIsKeptBackAndThenTold() {
        for (boolean json : List.of(false, true)) {
            printed.getBuffer().setLength(0);
            events.getBuffer().setLength(0);
            LabJournal journal = journal(json);
            List<Object> heard = new ArrayList<>();
            journal.listen(event -> heard.add(event.get("type")));
            journal.hide();
            breakNode(journal);
            assertEquals("", printed.toString() + events);
            assertEquals(List.of("phase", "fault", "phase"), heard);

            journal.reveal();
            String expected = printed.toString();
            assertTrue(expected.contains(json ? "\"mode\":\"kill\"" : "Killed kafka02"), expected);
            assertEquals(3, events.toString().lines().count(), events.toString());
            journal.reveal();
            assertEquals(expected, printed.toString(), "once");
        }
    }

    @Test
    void whatIsToldLaterIsTheSameAsWithoutAMystery() {
        breakNode(journal(false));
        String usual = printed.toString();
        printed.getBuffer().setLength(0);
        LabJournal journal = journal(false);
        journal.hide();
        breakNode(journal);
        journal.reveal();
        assertEquals(usual, printed.toString());
    }
}
