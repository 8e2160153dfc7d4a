package scripts.crashtest.app;

import java.nio.file.Path;
import java.util.Map;

/**
 * Describes one start of a program.
 *
 * @param variables the program gets these, unless its command sets them itself
 * @param state is mounted at the same path in a container
 * @param log receives the unmasked output, so it must not be in the run directory
 * @param owner a directory that only one run at a time can have
 */
public record Launch(
        Map<String, String> placeholders, Map<String, String> variables, Path state, Path log, Path owner) {}
