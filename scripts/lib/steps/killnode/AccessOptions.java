package scripts.lib.steps.killnode;

import java.nio.file.Path;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import scripts.lib.core.cli.HelpLayout;

/** Declares how to reach the nodes. Other commands that reach the nodes have these options too. */
public class AccessOptions {

    @HelpLayout.Group("Access to the nodes")
    @Option(
            names = "--runtime",
            paramLabel = "auto|embedded|docker|external",
            description = "How the nodes run (default: auto). 'embedded' means local processes, 'docker' means the"
                    + " containers with the cluster's ports, and 'external' means a cluster that you control with your"
                    + " own commands. 'auto' detects which kind of cluster is running.")
    RuntimeKind kind = RuntimeKind.AUTO;

    @Option(
            names = "--kill-command",
            paramLabel = "COMMAND",
            description = "The shell command that kraft-lab runs to inject a fault into a node of an external"
                    + " cluster. It can contain the placeholders {id}, {name}, {host} and {mode}.")
    String killCommand;

    @Option(
            names = "--start-command",
            paramLabel = "COMMAND",
            description = "The shell command that kraft-lab runs to restore a node of an external cluster. It can"
                    + " contain the placeholders {id}, {name} and {host}.")
    String startCommand;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "The data directory of the local cluster (default: $$KRAFT_LAB_HOME/cluster, or "
                    + "~/.kraft-lab/cluster if the variable isn't set).",
            defaultValue = "${KRAFT_LAB_HOME:-${sys:user.home}/.kraft-lab}/cluster")
    Path dataDir;

    @CommandLine.Spec(CommandLine.Spec.Target.MIXEE)
    CommandLine.Model.CommandSpec command;

    /** A data directory names a cluster, so the containers must not be used in its place. */
    public Access access() {
        boolean isEmbedded = kind == RuntimeKind.AUTO && isDataDirTyped() && !hasCommands();
        return new Access(isEmbedded ? RuntimeKind.EMBEDDED : kind, dataDir, killCommand, startCommand);
    }

    public void warnAboutUnused(Consumer<String> warnings) {
        if (hasCommands() && (kind == RuntimeKind.EMBEDDED || kind == RuntimeKind.DOCKER)) {
            warnings.accept("Warning: --runtime has no effect, because your own commands control the nodes.");
        }
        if (isDataDirTyped() && (access().isExternal() || kind == RuntimeKind.DOCKER)) {
            warnings.accept("Warning: --data-dir doesn't choose the nodes, because it applies only to embedded ones.");
        }
    }

    private boolean hasCommands() {
        return killCommand != null || startCommand != null;
    }

    private boolean isDataDirTyped() {
        return command.commandLine().getParseResult().hasMatchedOption("--data-dir");
    }
}
