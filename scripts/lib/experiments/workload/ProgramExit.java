package scripts.lib.experiments.workload;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.time.Instant;
import scripts.lib.core.cli.Messages;

/**
 * How a program of the user's own ended, where nobody had asked it to.
 *
 * @param output has what it printed
 */
public record ProgramExit(int code, Instant at, Path output) {
    /** Returns whether it did not end because it was done. */
    public boolean isFailure() {
        return code != 0;
    }

    /** Returns why a run cannot go on whose program ended at its start. */
    String atItsStart(String command, Messages words) {
        String last = lastLine();
        return words.text(last.isEmpty() ? "program.ended-silent" : "program.ended-first", command, code, output, last);
    }

    /** Returns the last line that it printed; an empty one if there is none. */
    public String lastLine() {
        try {
            String text = new String(Files.readAllBytes(output), StandardCharsets.UTF_8).strip();
            return text.substring(text.lastIndexOf('\n') + 1).strip();
        } catch (IOException gone) {
            return "";
        }
    }
}
