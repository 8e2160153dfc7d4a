package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.engine.LabJournal;

/** Tests that the lab's output doesn't reveal a mystery's fault before the student has answered. */
class LabMysteryTest {
    private final StringWriter stdout = new StringWriter();
    private final StringWriter events = new StringWriter();

    private LabJournal journal(boolean json) {
        Cli.Common common = new Cli.Common();
        common.out = new PrintWriter(stdout, true);
        common.json = json;
        return new LabJournal(common, LabRun.messages("en"), events, e -> fail(e));
    }

    private static void logKillStep(LabJournal journal) {
        journal.begin("Kill the active controller", "kill-node controller");
        journal.line("Killed kafka02 (SIGKILL).");
        journal.emit("fault", "node", 2, "mode", "kill");
        journal.end("It is dead.");
    }

    @Test
    void withholdsOutputUntilRevealed() {
        for (boolean json : List.of(false, true)) {
            stdout.getBuffer().setLength(0);
            events.getBuffer().setLength(0);
            LabJournal journal = journal(json);
            List<Object> receivedTypes = new ArrayList<>();
            journal.listen(event -> receivedTypes.add(event.get("type")));

            journal.hide();
            logKillStep(journal);
            assertEquals("", stdout.toString() + events);
            assertEquals(List.of("phase", "fault", "phase"), receivedTypes);

            journal.reveal();
            String revealed = stdout.toString();
            assertTrue(revealed.contains(json ? "\"mode\":\"kill\"" : "Killed kafka02"), revealed);
            assertEquals(3, events.toString().lines().count(), events.toString());

            journal.reveal();
            assertEquals(revealed, stdout.toString(), "the output must be revealed only once");
        }
    }

    @Test
    void revealedOutputMatchesNormalOutput() {
        logKillStep(journal(false));
        String normalOutput = stdout.toString();
        stdout.getBuffer().setLength(0);

        LabJournal journal = journal(false);
        journal.hide();
        logKillStep(journal);
        journal.reveal();

        assertEquals(normalOutput, stdout.toString());
    }
}
