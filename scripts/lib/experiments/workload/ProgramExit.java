package scripts.lib.experiments.workload;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import scripts.lib.core.cli.ProgramSecrets;
import scripts.lib.core.cli.Secrets;

/**
 * An exit of the user's program that the lab didn't request.
 *
 * @param output the file that contains the program's stdout and stderr, without their secrets
 * @param original the unmasked file, which is always up to date, and exists until the run ends
 */
public record ProgramExit(int code, Instant at, Path output, Path original) {
    /** Returns the last line of the program's output, or an empty string if the output is empty or unreadable. */
    public String lastLine(Secrets secrets) {
        try {
            String text = new String(Files.readAllBytes(original), StandardCharsets.UTF_8).strip();
            return ProgramSecrets.hideInQuotedLine(
                    secrets, text.substring(text.lastIndexOf('\n') + 1).strip());
        } catch (IOException e) {
            return "";
        }
    }
}
