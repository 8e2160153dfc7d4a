package scripts.lib.options.checks;

import java.nio.file.Path;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.HelpLayout;

/** The --junit option, and the report that it asks for. */
public final class JUnitOption extends JUnitReport {
    @Spec(Spec.Target.MIXEE)
    CommandSpec command;

    @HelpLayout.Group("Output options")
    @Option(
            names = "--junit",
            paramLabel = "FILE",
            description = "Write the verdict to this file as JUnit XML, which CI servers can display.")
    void setFile(Path chosen) {
        file = chosen;
    }

    @Override
    protected void warn(String warning) {
        command.commandLine().getErr().println(warning);
    }

    @Override
    protected String mask(String text) {
        return command == null ? text : Cli.secretsOf(command).hideInOwnText(text);
    }
}
