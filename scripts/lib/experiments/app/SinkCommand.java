package scripts.lib.experiments.app;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import scripts.lib.checks.output.OutputTally;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.core.cli.TextFile;

/** Runs --output-command, which prints the contents of a database or another sink. */
final class SinkCommand {
    private static final int ATTEMPTS = 3;
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    private final AppSetup setup;
    private final String line;
    private final Cli.Common connection;
    private final Path directory;
    private final OutputTally tally;

    SinkCommand(AppSetup setup, Cli.Common connection, Path directory, OutputTally tally) {
        this.setup = setup;
        this.connection = connection;
        this.directory = directory;
        this.tally = tally;
        line = setup.outputCommand().orElseThrow();
    }

    /** A sink may be locked for a moment, so this throws {@link Cli.Exit} only if the command fails repeatedly. */
    void read(List<AppInstance> instances) throws IOException, InterruptedException {
        Optional<String> problem = tryRead(instances);
        for (int attempt = 1; attempt < ATTEMPTS && problem.isPresent(); attempt++) {
            Thread.sleep(RETRY_DELAY.toMillis());
            problem = tryRead(instances);
        }
        if (problem.isPresent()) {
            throw new Cli.Exit(Cli.INCOMPLETE, "The output command " + problem.get());
        }
    }

    /** Returns the problem if the command fails. It runs once for each instance if it depends on the instance. */
    Optional<String> tryRead(List<AppInstance> instances) throws IOException, InterruptedException {
        boolean isPerInstance = line.contains("{state}") || line.contains("{instance}");
        List<Path> results = new ArrayList<>();
        for (AppInstance instance : isPerInstance ? instances : instances.subList(0, 1)) {
            Path result = directory.resolve("sink-" + instance.number + ".txt");
            Optional<String> problem = run(instance, result);
            if (problem.isPresent()) {
                return problem;
            }
            results.add(result);
        }

        try (Stream<String> lines = results.stream().flatMap(SinkCommand::lines)) {
            tally.replaceSink(
                    lines.map(String::strip).filter(text -> !text.isEmpty()).iterator());
        }
        return Optional.empty();
    }

    private Optional<String> run(AppInstance instance, Path result) throws IOException, InterruptedException {
        Path errors = directory.resolve("sink-errors.log");
        String command = Placeholders.inShellLine(
                line, setup.placeholders(connection.bootstrapServer, instance.number, instance.state));
        ProcessBuilder builder = new ProcessBuilder(OperatingSystem.inShell(command))
                .redirectOutput(result.toFile())
                .redirectError(errors.toFile());
        builder.environment().put("KAFKA_BOOTSTRAP", connection.bootstrapServer);

        ProcessTree process = new ProcessTree(builder);
        try {
            OptionalInt exitCode = process.awaitRoot(connection.timeout);
            if (exitCode.isEmpty()) {
                return Optional.of(
                        "didn't finish within " + connection.timeout.toSeconds() + " s. Increase --timeout.");
            }

            String lastError = AppInstance.tail(errors).stream()
                    .reduce((first, second) -> second)
                    .map(text -> ": " + text)
                    .orElse(".");
            return exitCode.getAsInt() == 0
                    ? Optional.empty()
                    : Optional.of("failed with exit code " + exitCode.getAsInt() + lastError);
        } finally {
            process.kill();
        }
    }

    private static Stream<String> lines(Path file) {
        try {
            BufferedReader reader = TextFile.newReader(file.toFile());
            return reader.lines().onClose(() -> Utils.closeQuietly(reader, file.toString()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
