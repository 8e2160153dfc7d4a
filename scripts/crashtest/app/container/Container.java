package scripts.crashtest.app.container;

import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.model.Frame;
import com.github.dockerjava.api.model.WaitResponse;
import java.io.Closeable;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.LivePrograms;
import scripts.lib.core.os.Program;
import scripts.lib.core.os.TcpSockets;

/** A container from its start to its removal. This class is thread-safe. */
final class Container implements Program {
    private static final int KILLED_EXIT_CODE = 137;
    private static final Duration LAST_OUTPUT_TIMEOUT = Duration.ofSeconds(2);

    private final EngineClient engine;
    private final String id;
    private final AppNetwork network;
    private final CompletableFuture<Integer> exit = new CompletableFuture<>();
    private final CompletableFuture<Boolean> outputEnd = new CompletableFuture<>();
    private final long pid;

    private volatile List<ProcessHandle> processes = List.of();

    /** Starts a container that has been created, and appends its output to the log. */
    Container(EngineClient engine, String id, AppNetwork network, Path log) throws IOException {
        this.engine = engine;
        this.id = id;
        this.network = network;
        LivePrograms.add(this);
        try {
            copyOutput(log);
            engine.ask(client -> client.startContainerCmd(id).exec());
            engine.ask(client -> client.waitContainerCmd(id).exec(new ExitWatcher()));
            pid = engine.stateOf(id).path("Pid").asLong();
        } catch (Cli.Exit e) {
            kill();
            throw new IOException(e.getMessage().replaceFirst("(?s).*\\{\"message\":\"(.*)\"}.*", "$1"));
        }
    }

    /** Unlike the engine's logs, an attachment works with every logging driver. */
    private void copyOutput(Path log) {
        OutputCopier copier = new OutputCopier(log);
        engine.ask(client -> client.attachContainerCmd(id)
                .withStdOut(true)
                .withStdErr(true)
                .withFollowStream(true)
                .exec(copier));
        CompletableFuture.anyOf(copier.start, outputEnd).join();
    }

    private final class OutputCopier extends ResultCallback.Adapter<Frame> {
        final CompletableFuture<Boolean> start = new CompletableFuture<>();

        private final Path log;

        OutputCopier(Path log) {
            this.log = log;
        }

        @Override
        public void onStart(Closeable stream) {
            super.onStart(stream);
            start.complete(true);
        }

        @Override
        public void onNext(Frame frame) {
            try (OutputStream out = new FileOutputStream(log.toFile(), true)) {
                out.write(frame.getPayload());
            } catch (IOException e) {
                // A full disk also stops the history, which reports it.
            }
        }

        @Override
        public void close() throws IOException {
            outputEnd.complete(true);
            super.close();
        }
    }

    private final class ExitWatcher extends ResultCallback.Adapter<WaitResponse> {
        @Override
        public void onNext(WaitResponse response) {
            exit.complete(response.getStatusCode());
        }

        /** The engine has failed, or someone else has removed the container. */
        @Override
        public void onError(Throwable error) {
            exit.complete(KILLED_EXIT_CODE);
            super.onError(error);
        }
    }

    @Override
    public OptionalInt exitCode() {
        return exit.isDone() ? OptionalInt.of(exit.join()) : OptionalInt.empty();
    }

    /** The engine responds once the container is dead, which takes a tenth of a second or more. */
    @Override
    public void killAtOnce() {
        if (!exit.isDone()) {
            engine.askIfPossible(client -> client.killContainerCmd(id).exec());
        }
    }

    @Override
    public void kill() {
        if (exit.isDone()) {
            outputEnd
                    .completeOnTimeout(true, LAST_OUTPUT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
        engine.remove(id);
        LivePrograms.remove(this);
    }

    /** Like "docker stop", this sends the image's stop signal to the first process alone. */
    @Override
    public boolean stop(Duration timeout) {
        try {
            engine.askIfPossible(client -> client.stopContainerCmd(id)
                    .withTimeout((int) timeout.toSeconds())
                    .exec());
            return exit.completeOnTimeout(KILLED_EXIT_CODE, timeout.toMillis(), TimeUnit.MILLISECONDS)
                            .join()
                    != KILLED_EXIT_CODE;
        } finally {
            kill();
        }
    }

    @Override
    public void pause() {
        engine.askIfPossible(client -> client.pauseContainerCmd(id).exec());
    }

    @Override
    public void resume() {
        if (engine.stateOf(id).path("Paused").asBoolean()) {
            engine.askIfPossible(client -> client.unpauseContainerCmd(id).exec());
        }
    }

    private boolean isObservable() {
        return network.isLocal() && pid != 0 && !exit.isDone();
    }

    @Override
    public List<ProcessHandle> processes(Search search) {
        if (search != Search.KNOWN && isObservable() && network.isHost()) {
            processes = findProcesses();
        }
        return processes;
    }

    private List<ProcessHandle> findProcesses() {
        return ProcessHandle.of(pid).stream()
                .flatMap(first -> Stream.concat(Stream.of(first), first.descendants()))
                .toList();
    }

    @Override
    public Duration cpuTime() {
        return Program.cpuTimeOf(isObservable() ? findProcesses() : List.of());
    }

    @Override
    public List<TcpSockets.TcpSocket> isolatedSockets() {
        return isObservable() && !network.isHost() ? TcpSockets.includingClosed(pid) : List.of();
    }
}
