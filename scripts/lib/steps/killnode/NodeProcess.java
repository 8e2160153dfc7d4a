package scripts.lib.steps.killnode;

import static java.nio.file.StandardOpenOption.WRITE;
import static scripts.lib.core.util.ExitCodes.FAILED;
import static scripts.lib.core.util.ExitCodes.REFUSED;

import com.fasterxml.jackson.jr.ob.JSON;
import com.sun.security.auth.module.UnixSystem;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.utils.Utils;
import scripts.lib.core.cli.Invocation;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.core.cli.WindowsAcl;
import scripts.lib.core.connection.Endpoint;
import scripts.lib.core.kafka.PortState;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.core.os.RecordedProcess;
import scripts.lib.core.util.ExitCodes.Exit;

/** A local node, as its node.json describes it. */
final class NodeProcess {
    private static final int GROUP_WRITE = 0020;
    private static final int OTHERS_WRITE = 0002;

    private final Path directory;
    final Map<String, Object> fields;

    NodeProcess(Path directory) throws IOException {
        this.directory = directory;
        Path file = directory.resolve("node.json");
        for (Path path : List.of(directory.getParent().toRealPath(), directory, file)) {
            requirePrivate(path);
        }
        fields = JSON.std.mapFrom(OperatingSystem.read(file));
    }

    void signal(String... signals) throws IOException {
        for (String signal : signals) {
            Optional<ProcessHandle> process = RecordedProcess.find(fields);
            if (process.isPresent()) {
                OperatingSystem.signal(process.get(), signal);
            }
        }
    }

    /** The new process ID is saved by the next call of {@link #recordFault}. */
    void start() throws IOException {
        // On a full disk, this fails before there is a process that can't be recorded.
        recordFault(fields.get("fault"));
        requireUsableData();
        requireFreePorts();

        // Without setsid, as on macOS, the node stays in this process group, and gets its signals.
        List<?> words = (List<?>) fields.get("command");
        List<String> command = words.stream().map(Object::toString).toList();
        Process process = OperatingSystem.launch(
                OperatingSystem.ignoringTerminalSignals(command), new File((String) fields.get("log")));
        fields.put("pid", process.pid());
        fields.put("started", Instant.now().toString());
        fields.putAll(RecordedProcess.identity(process.toHandle()));
        Utils.delete(directory.resolve("power-cut").toFile());
    }

    Target toTarget() {
        String roles = (String) fields.getOrDefault("roles", "broker,controller");
        int port = (int) fields.get("port");
        return new Target((int) fields.get("id"), (String) fields.get("name"), "localhost", port, roles, state());
    }

    Target.State state() {
        if (RecordedProcess.find(fields).isEmpty()) {
            return Target.State.DOWN;
        }
        if (fields.get("fault") instanceof Map<?, ?> fault) {
            var states = Map.of(
                    "pause",
                    Target.State.PAUSED,
                    "disconnect",
                    Target.State.DISCONNECTED,
                    "isolate",
                    Target.State.ISOLATED);
            return states.getOrDefault(fault.get("mode"), Target.State.STOPPING);
        }
        return Target.State.RUNNING;
    }

    /** Saves node.json with this fault, or without any if it is null. */
    void recordFault(Object fault) {
        fields.put("fault", fault);
        Path draft = directory.resolve("node.json.new");
        try {
            JSON.std.with(JSON.Feature.PRETTY_PRINT_OUTPUT).write(fields, draft.toFile());
            if (!WindowsAcl.governs(draft)) {
                Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString("rw-r--r--"));
            }
            OperatingSystem.rename(draft, directory.resolve("node.json"));
        } catch (IOException e) {
            throw new Exit(FAILED, "Cannot write " + draft + ": " + e.getMessage() + ". Fix that first.");
        }
    }

    /** The file names a command to run and a process to signal, so other users must be unable to change it. */
    private void requirePrivate(Path path) throws IOException {
        if (WindowsAcl.governs(path)) {
            WindowsAcl.requirePrivate(path);
            return;
        }

        // For a user without a name, UnixSystem reports the ID of root.
        Path self = Path.of("/proc/self");
        Object user = Files.exists(self) ? Files.getAttribute(self, "unix:uid") : (int) new UnixSystem().getUid();
        var file = Files.readAttributes(path, "unix:uid,mode,isSymbolicLink", LinkOption.NOFOLLOW_LINKS);
        int mode = (int) file.get("mode");

        // In a directory that kraft-lab has marked, the group's write access comes from the umask, and is removed.
        int forbidden = OwnFiles.isNode(directory) ? OTHERS_WRITE : OTHERS_WRITE | GROUP_WRITE;
        if ((boolean) file.get("isSymbolicLink") || !file.get("uid").equals(user) || (mode & forbidden) != 0) {
            String rules = "must not be writable by other users, and must not be a symbolic link.";
            throw new Exit(REFUSED, path + " must be owned by you, " + rules);
        }
        if ((mode & GROUP_WRITE) != 0) {
            Files.setAttribute(path, "unix:mode", mode & ~GROUP_WRITE);
        }
    }

    private void requireUsableData() throws IOException {
        if (Files.exists(directory.resolve("power-cut/half-made.properties"))) {
            String advice = "To complete it, run power-off again. To revert it, run power-off with --undo.";
            throw new Exit(REFUSED, "A power cut of this node was interrupted. " + advice);
        }

        // A running broker locks its data, whatever node.json says about its process.
        Path file = directory.resolve("data/.lock");
        try (FileChannel lock = Files.exists(file) ? FileChannel.open(file, WRITE) : null) {
            if (lock != null && !tryLock(lock)) {
                String dataDir = directory.getParent().toString();
                String down = Invocation.command("cluster", List.of("down", "--data-dir", dataDir));
                String problem = "Another process is using " + directory;
                throw new Exit(REFUSED, problem + ". Stop that process with `" + down + "`.");
            }
        }
    }

    /** The node would exit, and the other program would be mistaken for it. With links, a proxy owns the ports. */
    private void requireFreePorts() throws IOException {
        for (String name : List.of("port", "controllerPort")) {
            if (fields.get(name) instanceof Integer port && !Files.exists(directory.resolveSibling("links/rules"))) {
                if (Endpoint.knock(new Node(-1, "127.0.0.1", port)) == PortState.OPEN) {
                    String advice = "Find it with '" + OperatingSystem.portLookupCommand(port) + "' and stop it.";
                    throw new Exit(FAILED, "Another program is using port " + port + ". " + advice);
                }
            }
        }
    }

    static boolean tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException heldByThisProcess) {
            return false;
        }
    }
}
