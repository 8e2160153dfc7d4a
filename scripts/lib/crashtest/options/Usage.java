package scripts.lib.crashtest.options;

import scripts.lib.core.cli.Cli;

/** Rejects invalid options. */
final class Usage {
    private Usage() {}

    static void require(boolean condition, String problem) {
        if (!condition) {
            throw new Cli.Exit(Cli.USAGE, problem);
        }
    }
}
