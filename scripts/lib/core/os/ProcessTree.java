package scripts.lib.core.os;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.core.util.Await;

/** A process and all processes that it starts, including those whose parents have exited. This class is thread-safe. */
public final class ProcessTree implements Program {
    /** Every process in the tree inherits this variable, which identifies an orphan on Linux. */
    private static final String MARK_VARIABLE = "KRAFT_LAB_PROCESS_TREE";

    /** Names the cluster of the run that started the tree, so that the next run there can find what is left. */
    private static final String OWNER_VARIABLE = "KRAFT_LAB_PROCESS_OWNER";

    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    private final String mark = UUID.randomUUID().toString();
    private final Process root;
    private final Set<ProcessHandle> members = new CopyOnWriteArraySet<>();

    public interface Starter {
        Starter PLAIN = (builder, _) -> builder.start();

        /** @param onMember takes the processes that belong to the tree, even if they have dropped its mark */
        Process start(ProcessBuilder builder, Consumer<ProcessHandle> onMember) throws IOException;
    }

    public ProcessTree(ProcessBuilder builder) throws IOException {
        this(builder, Starter.PLAIN);
    }

    private ProcessTree(ProcessBuilder builder, Starter starter) throws IOException {
        builder.environment().put(MARK_VARIABLE, mark);
        root = starter.start(builder, members::add);
        members.add(root.toHandle());
        LivePrograms.add(this);
    }

    /**
     * Starts a tree without any input, which {@link #killLeftOver} can find.
     *
     * @param owner a directory that only one run at a time can have
     */
    public static ProcessTree ownedBy(Path owner, ProcessBuilder builder) throws IOException {
        return ownedBy(owner, builder, Starter.PLAIN);
    }

    public static ProcessTree ownedBy(Path owner, ProcessBuilder builder, Starter starter) throws IOException {
        builder.environment().put(OWNER_VARIABLE, LivePrograms.markOf(owner));
        return new ProcessTree(builder.redirectInput(OperatingSystem.NULL_DEVICE), starter);
    }

    /** Kills the processes of an earlier run that got SIGKILL. The caller must have reserved the directory. */
    public static void killLeftOver(Path owner) {
        ProcessHandle.allProcesses()
                .filter(process -> hasVariable(process, OWNER_VARIABLE, LivePrograms.markOf(owner)))
                .forEach(ProcessHandle::destroyForcibly);
    }

    /** Returns the first process. */
    public Process root() {
        return root;
    }

    @Override
    public List<ProcessHandle> processes(Search search) {
        if (search == Search.ORPHANS) {
            refreshFully();
        } else if (search == Search.DESCENDANTS) {
            refresh();
        }
        return List.copyOf(members);
    }

    /** Remembers the current descendants. Without /proc, that is the only way to find them once they are orphans. */
    private void refresh() {
        members.removeIf(member -> !member.isAlive());
        for (ProcessHandle member : List.copyOf(members)) {
            if (member.parent().filter(members::contains).isEmpty()) {
                members.addAll(OperatingSystem.descendants(member));
            }
        }
    }

    private void refreshFully() {
        refresh();
        ProcessHandle.allProcesses()
                .filter(process -> hasVariable(process, MARK_VARIABLE, mark))
                .forEach(members::add);
    }

    private static boolean hasVariable(ProcessHandle process, String name, String value) {
        return LocalProcess.readProcFile(process, "environ").contains(name + "=" + value);
    }

    /** An orphan that has exited stays visible until init reaps it, but it no longer has a command. */
    private boolean isAnyRunning() {
        return root.isAlive()
                || members.stream()
                        .anyMatch(member ->
                                member.isAlive() && member.info().command().isPresent());
    }

    /** A launcher that exits with 0 may leave the program running. */
    @Override
    public OptionalInt exitCode() {
        if (root.isAlive()) {
            return OptionalInt.empty();
        }
        if (root.exitValue() == 0 && !isAnyRunning()) {
            refreshFully();
        }
        return root.exitValue() == 0 && isAnyRunning() ? OptionalInt.empty() : OptionalInt.of(root.exitValue());
    }

    /** Waits for the first process alone. Returns its exit code, or nothing after the timeout. */
    public OptionalInt awaitRoot(Duration timeout) throws InterruptedException {
        return root.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)
                ? OptionalInt.of(root.exitValue())
                : OptionalInt.empty();
    }

    /** A search for further processes would take time, so this kills only the known ones. */
    @Override
    public void killAtOnce() {
        members.forEach(ProcessHandle::destroyForcibly);
    }

    @Override
    public void kill() {
        long deadlineNanos = System.nanoTime() + KILL_TIMEOUT.toNanos();
        refreshFully();
        while (isAnyRunning() && System.nanoTime() - deadlineNanos < 0) {
            killAtOnce();
            new CompletableFuture<Boolean>()
                    .completeOnTimeout(true, POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
            refreshFully();
        }
        LivePrograms.remove(this);
    }

    /** Sends SIGTERM to all processes, because wrappers rarely forward it. On Windows, that kills them at once. */
    @Override
    public boolean stop(Duration timeout) throws InterruptedException {
        try {
            refreshFully();
            members.forEach(ProcessHandle::destroy);
            return Await.within(timeout, () -> !isAnyRunning());
        } finally {
            kill();
        }
    }

    @Override
    public void pause() throws IOException {
        signal("STOP");
    }

    @Override
    public void resume() throws IOException {
        signal("CONT");
    }

    private void signal(String signal) throws IOException {
        refreshFully();
        for (ProcessHandle member : members) {
            OperatingSystem.signal(member, signal);
        }
    }
}
