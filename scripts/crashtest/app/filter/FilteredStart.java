package scripts.crashtest.app.filter;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import scripts.lib.core.cli.ProgramEnvironment;
import scripts.lib.core.os.ProcessTree;

/** Starts a process tree behind the filter. On a system without one, the tree starts unfiltered. */
public record FilteredStart(ConnectJudge judge) implements ProcessTree.Starter {
    private static final int SPARE_REAPERS = 2;

    /** The filter belongs to the thread that installs it, so a thread of its own starts the process. */
    @Override
    public Process start(ProcessBuilder builder, Consumer<ProcessHandle> onMember) throws IOException {
        Optional<Kernel> kernel = Kernel.current();
        if (kernel.isEmpty()) {
            return builder.start();
        }

        var descriptor = new CompletableFuture<OptionalInt>();
        Thread.ofPlatform()
                .daemon()
                .name("connect-filter")
                .start(() -> descriptor
                        .join()
                        .ifPresent(listened -> new FilterListener(kernel.get(), listened, judge, onMember).run()));

        provideReapers();
        var started = new CompletableFuture<Process>();
        Thread.ofPlatform().name("filtered-start").start(() -> {
            try {
                OptionalInt installed = new FilterProgram(kernel.get()).install();
                installed.ifPresent(_ -> judge.onFilterInstalled());
                descriptor.complete(installed);
                started.complete(builder.start());
            } catch (IOException | RuntimeException | LinkageError e) {
                descriptor.complete(OptionalInt.empty());
                started.completeExceptionally(e);
            }
        });

        // An interrupt doesn't end this wait, so that it can't leave an unknown process behind.
        try {
            return started.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        }
    }

    /**
     * The JDK waits for each process in a pooled thread. If the filtered thread had to create that one, it would pass
     * the filter on to other parts of crash-test.
     */
    private static void provideReapers() throws IOException {
        List<Process> waiting = new ArrayList<>();
        while (waiting.size() < SPARE_REAPERS) {
            waiting.add(ProgramEnvironment.withoutClientFile(List.of("/bin/sh", "-c", "read line"))
                    .start());
        }
        for (Process process : waiting) {
            process.getOutputStream().close();
            process.onExit().join();
        }
    }
}
