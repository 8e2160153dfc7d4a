package scripts.lib.experiments.app;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import scripts.lib.checks.output.InputRecords;
import scripts.lib.checks.output.OutputRecorder;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.core.cli.TextFile;

/** Runs --output-command, which prints the contents of a database or another sink. */
final class SinkCommand {
    private static final int ATTEMPTS = 3;
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);
    private static final Duration WATCH_INTERVAL = Duration.ofMillis(1);

    private final AppSetup setup;
    private final String line;
    private final Cli.Common connection;
    private final AppDirectories directories;
    private final ConnectionGuard guard;
    private final OutputRecorder output;

    SinkCommand(
            AppSetup setup,
            Cli.Common connection,
            AppDirectories directories,
            ConnectionGuard guard,
            OutputRecorder output) {
        this.setup = setup;
        this.connection = connection;
        this.directories = directories;
        this.guard = guard;
        this.output = output;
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

    /** Returns the problem if the command fails. */
    Optional<String> tryRead(List<AppInstance> instances) throws IOException, InterruptedException {
        return tryRead(instances, lines -> output.replaceSink(lines.iterator(), false));
    }

    /** The command may need the running application, so a failure only leaves the previous result in place. */
    void readAfterStop(List<AppInstance> instances) throws IOException, InterruptedException {
        tryRead(instances, lines -> output.replaceSink(lines.iterator(), true));
    }

    /**
     * Makes sure that no row of an earlier run can hide a loss. The command may fail here, because the application may
     * still have to create its tables. If it reads {state}, it doesn't run, because that directory is new.
     */
    void requireUnused(List<AppInstance> instances) throws IOException, InterruptedException {
        if (line.contains("{state}")) {
            return;
        }

        InputRecords input = setup.input();
        tryRead(instances, lines -> {
            if (input.limit() == InputRecords.UNLIMITED) {
                input.avoidIdsIn(lines);
            } else if (lines.anyMatch(text -> input.sourceOfLine(text, setup.idLocation()) != InputRecords.NOT_FOUND)) {
                throw new Cli.Exit(
                        Cli.INCOMPLETE,
                        "The sink already contains output, which would hide a loss. Empty it before the run, or keep it"
                                + " in {state}.");
            }
        });
    }

    boolean isPerInstance() {
        return line.contains("{state}") || line.contains("{instance}");
    }

    /** The command runs once for each instance if it depends on the instance. */
    private synchronized Optional<String> tryRead(List<AppInstance> instances, Consumer<Stream<String>> reader)
            throws IOException, InterruptedException {
        List<Path> results = new ArrayList<>();
        for (AppInstance instance : isPerInstance() ? instances : instances.subList(0, 1)) {
            Path result = resultFile(instance);
            Optional<String> problem = run(instance, result);
            if (problem.isPresent()) {
                return problem;
            }
            results.add(result);
        }

        try (Stream<String> lines = results.stream().flatMap(SinkCommand::lines)) {
            reader.accept(lines.map(String::strip).filter(text -> !text.isEmpty()));
        }
        return Optional.empty();
    }

    private Optional<String> run(AppInstance instance, Path result) throws IOException, InterruptedException {
        Path errors = directories.run().resolve("sink-errors.log");
        String command = Placeholders.inShellLine(
                line,
                setup.placeholders(connection.bootstrapServer, instance.number, instance.state, setup.realAddresses()));
        ProcessBuilder builder = new ProcessBuilder(OperatingSystem.inShell(command))
                .redirectOutput(result.toFile())
                .redirectError(errors.toFile());
        builder.environment().put("KAFKA_BOOTSTRAP", connection.bootstrapServer);

        ProcessTree process = new ProcessTree(builder, directories.cluster());
        try {
            OptionalInt exitCode =
                    instance.isWanted() ? process.awaitRoot(connection.timeout) : awaitWhileWatching(process);
            if (exitCode.isEmpty()) {
                return Optional.of(
                        "didn't finish within " + connection.timeout.toSeconds() + " s. Increase --timeout.");
            }

            String lastError = AppInstance.tail(errors, setup.secrets()).stream()
                    .reduce((first, second) -> second)
                    .map(text -> ": " + text)
                    .orElse(".");
            return exitCode.getAsInt() == 0
                    ? Optional.empty()
                    : Optional.of("failed with exit code " + exitCode.getAsInt() + lastError);
        } finally {
            process.kill();
            setup.secrets().hideIn(errors);
        }
    }

    /** The command's connections show whether the sink is a second Kafka cluster. They may last only a moment. */
    private OptionalInt awaitWhileWatching(ProcessTree process) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + connection.timeout.toNanos();
        Destinations destinations = new Destinations();
        List<InetSocketAddress> used = new ArrayList<>();
        OptionalInt exitCode = OptionalInt.empty();
        while (exitCode.isEmpty() && System.nanoTime() - deadlineNanos < 0) {
            process.refresh();
            used.addAll(destinations.pollNew(process.members()));
            exitCode = process.awaitRoot(WATCH_INTERVAL);
        }

        used.forEach(guard::onSinkConnection);
        return exitCode;
    }

    /** Call this after the last read. */
    void hideSecrets(List<AppInstance> instances) throws IOException {
        for (AppInstance instance : instances) {
            setup.secrets().hideIn(resultFile(instance));
        }
    }

    private Path resultFile(AppInstance instance) {
        return directories.run().resolve("sink-" + instance.number + ".txt");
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
