package scripts.lib.core.os;

import java.io.*;
import java.nio.ByteBuffer;
import java.nio.channels.*;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.core.util.Notices;

/**
 * Is held by a lab or a failover-matrix for as long as it uses a cluster or writes to a folder. Another one is refused,
 * and so is whoever would end the nodes. However its process ends, the lock ends with it.
 */
public final class RunLock implements Closeable {
    /** Stays there: whoever waited for a file that is deleted would lock it beside the next one of that name. */
    private static final String FILE = ".kraft-lab-lock";
    /** Whoever only looks whether there is a run holds the lock for a moment. */
    private static final int TRIES = 10;
    /** Held by this process, which must not open them again: closing a file drops all locks of its process on it. */
    private static final Set<Path> OWN = ConcurrentHashMap.newKeySet();

    /**
     * The lock covers one byte far beyond the file's text, because Windows doesn't let other processes read a locked
     * region. This byte is also part of the region that earlier releases lock.
     */
    private static final long LOCKED_BYTE = 1L << 30;

    /** The process that holds a lock. The start time distinguishes it from a later process with the same PID. */
    private record Holder(long pid, String start, String run) {
        static Holder self(String run) {
            ProcessHandle self = ProcessHandle.current();
            return new Holder(self.pid(), LocalProcess.startOf(self), run);
        }

        static Optional<Holder> read(FileChannel channel) throws IOException {
            ByteBuffer bytes = ByteBuffer.allocate((int) channel.size());
            channel.read(bytes, 0);
            String[] words = new String(bytes.array(), StandardCharsets.UTF_8).split(" ", 3);
            return words.length < 3
                    ? Optional.empty() // it is being written
                    : Optional.of(new Holder(Long.parseLong(words[0]), words[1], words[2]));
        }

        void write(FileChannel channel) throws IOException {
            String text = pid + " " + start + " " + run;
            channel.truncate(0);
            channel.write(StandardCharsets.UTF_8.encode(text), 0);
        }

        /** Returns its process, if it is one of those that are seen here. */
        Optional<ProcessHandle> process() {
            return ProcessHandle.of(pid).filter(process -> start.equals(LocalProcess.startOf(process)));
        }

        Cli.Exit refusal(String what, String remedy) {
            return new Cli.Exit(
                    Cli.REFUSED,
                    what + " is in use by " + run + " (pid " + pid + "). Wait for it to finish, or " + remedy + ".");
        }
    }

    private final Path file;
    private final FileChannel channel;

    private RunLock(Path file) throws IOException {
        this.file = file;
        channel = FileChannel.open(
                file,
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS);
    }

    private boolean tryLock() throws IOException {
        return channel.tryLock(LOCKED_BYTE, 1, false) != null;
    }

    /**
     * Takes the lock of a folder.
     *
     * @param what the folder stands for, which begins a sentence
     * @param run what the others are told of this one
     */
    public static RunLock take(Path folder, String what, String run) throws IOException, InterruptedException {
        RunLock lock = new RunLock(folder.toRealPath().resolve(FILE));
        try {
            for (int i = 0; !lock.tryLock(); i++) {
                Optional<Holder> holder = Holder.read(lock.channel);
                if (i >= TRIES && holder.isPresent()) {
                    throw holder.get().refusal(what, "stop it with '" + Platform.stopCommand(holder.get().pid) + "'");
                }
                Thread.sleep(10);
            }
            Holder.self(run).write(lock.channel);
        } catch (IOException | InterruptedException | RuntimeException e) {
            lock.channel.close();
            throw e;
        }
        OWN.add(lock.file);
        return lock;
    }

    /** Takes the lock of the containers of compose/compose.yaml, of which a machine has one set. */
    public static RunLock ofContainers(String run) throws IOException, InterruptedException {
        Path folder = Path.of(System.getProperty("java.io.tmpdir"), "kraft-lab-" + System.getProperty("user.name"));
        OwnFiles.makeFolders(folder);
        OwnFiles.requireAlone(folder);
        return take(folder, "The lab's Docker cluster", run);
    }

    /** Returns who else holds the lock of a folder. */
    private static Optional<Holder> holder(Path folder) throws IOException, InterruptedException {
        Path file = folder.toRealPath().resolve(FILE);
        if (OWN.contains(file) || !Files.exists(file)) return Optional.empty();
        RunLock lock = new RunLock(file);
        try (lock.channel) {
            for (int i = 0; !lock.tryLock(); i++) {
                if (i == TRIES) return Holder.read(lock.channel);
                Thread.sleep(10);
            }
            return Optional.empty();
        }
    }

    /** Returns whether this process or another holds the lock of a folder. */
    public static boolean isHeld(Path folder) throws IOException, InterruptedException {
        return OWN.contains(folder.toRealPath().resolve(FILE)) || holder(folder).isPresent();
    }

    /** Refuses to end nodes that another process's run uses. */
    public static void requireNone(Path dataDir) throws IOException, InterruptedException {
        Optional<Holder> holder = holder(dataDir);
        if (holder.isPresent()) throw holder.get().refusal("The cluster in " + dataDir, "use --force to stop it");
    }

    /** Refuses to end nodes that a run uses, or with force ends that first. Another one may still begin. */
    public static void settle(Path dataDir, boolean force, Notices notices) throws Exception {
        if (force) end(dataDir, notices);
        requireNone(dataDir);
    }

    /** Ends the run as Ctrl-C does, and returns when it has cleaned up. */
    private static void end(Path dataDir, Notices notices) throws Exception {
        Optional<Holder> holder = holder(dataDir);
        if (holder.isEmpty()) return;
        notices.say("Stopping %s (pid %d) ...", holder.get().run, holder.get().pid);
        Optional<ProcessHandle> process = holder.get().process();
        if (process.isEmpty()) {
            throw holder.get().refusal("The cluster in " + dataDir, "stop it on the host or container that runs it");
        }

        List<ProcessHandle> processes = new ArrayList<>(List.of(process.get()));
        if (!OperatingSystem.hasSignals()) {
            // The run gets no chance to stop its own clients.
            processes.addAll(OperatingSystem.descendants(process.get()));
        }
        LocalProcess.terminate(processes);
        while (holder(dataDir).equals(holder)) { // and not another one that has begun since
            Thread.sleep(50);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
        OWN.remove(file);
    }
}
