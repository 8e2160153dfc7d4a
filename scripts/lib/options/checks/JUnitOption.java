package scripts.lib.options.checks;

import java.io.File;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.HelpLayout;
import scripts.lib.core.cli.InputParser;

/** The --junit option, and the report that it asks for. */
public final class JUnitOption extends JUnitReport {
    @Spec(Spec.Target.MIXEE)
    CommandSpec command;

    private PrintWriter warnings;

    @HelpLayout.Group("Output options")
    @Option(
            names = "--junit",
            paramLabel = "FILE",
            description = "Write the verdict to this file as JUnit XML, which CI servers can display.")
    void setFile(Path chosen) {
        file = chosen;
    }

    /**
     * Runs a command, and returns its exit code. If the command fails before it has prepared its report, an earlier
     * report gets another name, so that a CI server can't show it as this run's result.
     */
    public int around(IntSupplier run, PrintWriter err, String... typed) {
        warnings = err;
        int code = run.getAsInt();
        if (code != Cli.OK) {
            file().or(() -> namedIn(arguments(typed))).ifPresent(this::setAsideEarlierReport);
            err.flush();
        }
        return exitCode(code);
    }

    /** Returns the arguments with those of each @FILE, if the command has got as far as reading them. */
    private List<String> arguments(String... typed) {
        return Optional.ofNullable(command)
                .map(spec -> spec.commandLine().getParseResult())
                .map(ParseResult::originalArgs)
                .orElse(InputParser.unprotect(typed));
    }

    /** The parser stops at the first mistake, which may come before the option. */
    private static Optional<Path> namedIn(List<String> arguments) {
        return arguments.stream()
                .takeWhile(argument -> !argument.equals("--"))
                .flatMap(argument -> Stream.of(argument.split("(?<=^--junit)=")))
                .dropWhile(argument -> !argument.equals("--junit"))
                .skip(1)
                .findFirst()
                .map(File::new)
                .filter(File::isFile)
                .map(File::toPath);
    }

    @Override
    protected void warn(String warning) {
        (command == null ? warnings : command.commandLine().getErr()).println(warning);
    }

    @Override
    protected String mask(String text) {
        return command == null ? text : Cli.secretsOf(command).hideInOwnText(text);
    }
}
