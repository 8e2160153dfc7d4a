package scripts.crashtest.app.live;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import scripts.crashtest.input.InputRecords;
import scripts.crashtest.logs.LogFile;
import scripts.crashtest.output.OutputRecorder;
import scripts.lib.core.cli.CapturedLog;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.os.ProcessTree;
import scripts.lib.core.os.Program;
import scripts.lib.core.util.Checksum;

/** Runs --output-command, which prints the contents of a database or another sink. */
final class SinkCommand {
    private static final int ATTEMPTS = 3;
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);
    private static final Duration WATCH_INTERVAL = Duration.ofMillis(1);

    private static final Duration REPEAT_INTERVAL = Duration.ofMillis(200);

    private final AppSetup setup;
    private final String line;
    private final Duration timeout;
    private final AppServices services;
    private final ServerPolicy policy;
    private final OutputRecorder output;

    /** Is present in a reference run, and has read the sink of the run before it. */
    private Optional<SinkCommand> predecessor = Optional.empty();

    /** Is 0 for an empty sink, and doesn't depend on the order of the lines. */
    private volatile long lastChecksum;

    SinkCommand(AppServices services, ServerPolicy policy, OutputRecorder output) {
        this.services = services;
        this.policy = policy;
        this.output = output;
        setup = services.setup;
        timeout = services.connection.timeout();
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

    /** Reads the sink again and again whenever the condition holds. Runs until it is interrupted. */
    Void readWhile(BooleanSupplier isAwaited, Supplier<List<AppInstance>> instances)
            throws IOException, InterruptedException {
        while (true) {
            Thread.sleep(REPEAT_INTERVAL.toMillis());
            if (isAwaited.getAsBoolean()) {
                tryRead(instances.get());
            }
        }
    }

    /** Returns the problem if the command fails. */
    Optional<String> tryRead(List<AppInstance> instances) throws IOException, InterruptedException {
        return tryRead(instances, lines -> record(lines, false));
    }

    /** The command may need the running application, so a failure only leaves the previous result in place. */
    void readAfterStop(List<AppInstance> instances) throws IOException, InterruptedException {
        tryRead(instances, lines -> record(lines, true));
    }

    /**
     * Makes sure that no row of an earlier run can hide a loss. The command may fail here, because the application may
     * still have to create its tables. If it reads {state}, it doesn't run, because that directory is new.
     */
    void requireUnused(List<AppInstance> instances) throws IOException, InterruptedException {
        if (line.contains("{state}")) {
            return;
        }

        InputRecords input = setup.run().records();
        tryRead(instances, lines -> {
            if (predecessor.isPresent()) {
                requireReset(lines, input, predecessor.get().lastChecksum);
            } else if (input.limit() == InputRecords.UNLIMITED) {
                input.avoidIdsIn(lines);
            } else if (lines.anyMatch(this::hasId)) {
                throw new Cli.Exit(
                        Cli.INCOMPLETE,
                        "The sink already contains output, which would hide a loss. Empty it with --setup, or keep it"
                                + " in {state}.");
            }
        });
    }

    private boolean hasId(String text) {
        return setup.ids().sourceOfLine(text) != InputRecords.NOT_FOUND;
    }

    void expectResetSince(SinkCommand earlier) {
        predecessor = Optional.of(earlier);
    }

    /** An idempotent application would leave the old rows as they are, and both runs would seem to agree. */
    private void requireReset(Stream<String> lines, InputRecords input, long earlierChecksum) {
        List<String> all = lines.toList();
        long checksum = all.stream().mapToLong(SinkCommand::checksumOf).sum();
        boolean hasGeneratedId = all.stream()
                .flatMapToInt(text -> input.sourcesIn(text.getBytes(UTF_8)))
                .findAny()
                .isPresent();
        if (hasGeneratedId || (checksum != 0 && checksum == earlierChecksum)) {
            throw new Cli.Exit(
                    Cli.INCOMPLETE, "The sink still contains the output of the previous run. Empty it with --setup.");
        }
    }

    private static long checksumOf(String text) {
        return Checksum.of(ByteBuffer.wrap(text.getBytes(UTF_8)));
    }

    private void record(Stream<String> lines, boolean isAfterStop) {
        AtomicLong checksum = new AtomicLong();
        output.replaceSink(
                lines.peek(text -> checksum.addAndGet(checksumOf(text))).iterator(), isAfterStop);
        if (checksum.get() != 0 || !isAfterStop) {
            lastChecksum = checksum.get();
        }
    }

    boolean isPerInstance() {
        return line.contains("{state}") || line.contains("{instance}");
    }

    /** The command runs once for each instance if it depends on the instance. */
    private synchronized Optional<String> tryRead(List<AppInstance> instances, Consumer<Stream<String>> reader)
            throws IOException, InterruptedException {
        List<Path> results = new ArrayList<>();
        for (AppInstance instance : isPerInstance() ? instances : instances.subList(0, 1)) {
            CapturedLog result = services.openLog("sink-" + instance.number + ".txt");
            Optional<String> problem = run(instance, result);
            if (problem.isPresent()) {
                return problem;
            }
            results.add(result.original());
        }

        try (Stream<String> lines = results.stream().flatMap(SinkCommand::lines)) {
            reader.accept(lines.map(String::strip).filter(text -> !text.isEmpty()));
        }
        return Optional.empty();
    }

    private Optional<String> run(AppInstance instance, CapturedLog result) throws IOException, InterruptedException {
        CapturedLog errors = services.openLog("sink-errors.log");
        result.clear();
        errors.clear();

        ProcessBuilder builder = services.toShell(line, instance.number, instance.state)
                .redirectOutput(result.original().toFile())
                .redirectError(errors.original().toFile());

        ProcessTree process = ProcessTree.ownedBy(services.directories.cluster(), builder);
        try {
            OptionalInt exitCode = instance.isWanted() ? process.awaitRoot(timeout) : awaitWhileWatching(process);
            if (exitCode.isEmpty()) {
                return Optional.of("didn't finish within " + timeout.toSeconds() + " s. Increase --timeout.");
            }

            String lastError = new LogFile(errors, setup.secrets()).lastWords();
            return exitCode.getAsInt() == 0
                    ? Optional.empty()
                    : Optional.of("failed with exit code " + exitCode.getAsInt() + lastError);
        } finally {
            process.kill();
        }
    }

    /** The command's connections show whether the sink is a second Kafka cluster. They may last only a moment. */
    private OptionalInt awaitWhileWatching(ProcessTree process) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        Destinations destinations = new Destinations();
        List<InetSocketAddress> used = new ArrayList<>();
        OptionalInt exitCode = OptionalInt.empty();
        while (exitCode.isEmpty() && System.nanoTime() - deadlineNanos < 0) {
            used.addAll(destinations.pollNew(() -> process.processes(Program.Search.DESCENDANTS)));
            exitCode = process.awaitRoot(WATCH_INTERVAL);
        }

        used.forEach(policy::onSinkConnection);
        return exitCode;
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
