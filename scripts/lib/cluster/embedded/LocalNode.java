package scripts.lib.cluster.embedded;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.*;
import java.net.*;
import java.nio.channels.*;
import java.nio.file.*;
import java.time.*;
import java.util.*;
import java.util.regex.*;
import java.util.stream.*;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.core.os.LocalProcess;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.core.os.RecordedProcess;

/**
 * A node of the embedded cluster: its folder, its process, and {@code node.json}, by which kill-node finds the process.
 *
 * <p>A process is signalled only if {@link RecordedProcess} recognizes it, and if nobody else could have written
 * {@code node.json}.
 */
public final class LocalNode {
    /** Is in the folder of a power cut that power-off has not finished. */
    public static final String HALF_MADE = "half-made.properties";

    public final NodeSpec spec;
    public final int id;
    public final String name;
    /** The port by which others reach it: its clients', or a dedicated controller's own. */
    final int port;

    public final Path folder;
    public final Path data;
    public final Path settings;
    public final Path log;
    public final Path previousLog;
    /** Has what a power cut took from the disk, until the node starts again. */
    public final Path powerCut;

    public LocalNode(NodeSpec spec, Path dataDir) {
        this.spec = spec;
        id = spec.id();
        name = spec.name();
        port = spec.port();
        folder = dataDir.resolve(name);
        data = folder.resolve("data");
        settings = folder.resolve("server.properties");
        log = folder.resolve("server.log");
        previousLog = folder.resolve("server.log.1");
        powerCut = folder.resolve("power-cut");
    }

    /** Returns whether it has storage, that is, a meta.properties which is not cut off. */
    public boolean isFormatted() {
        try {
            return clusterId() != null;
        } catch (IOException | IllegalArgumentException unreadable) {
            return false;
        }
    }

    /** Returns whether topics are left on its disk without the meta.properties that says of which cluster they are. */
    boolean isDamaged() throws IOException {
        return !isFormatted() && !partitions().isEmpty();
    }

    /** Returns whether it knows of an election, but has no metadata: then no controller was ever active. */
    boolean hasNeverServed() {
        File[] files = data.resolve("__cluster_metadata-0").toFile().listFiles();
        return files != null
                && Stream.of(files).anyMatch(file -> file.getName().equals("quorum-state"))
                && Stream.of(files).noneMatch(LocalNode::hasRecords);
    }

    /** Segments and snapshots are named by their offset; the snapshot at 0 is written by formatting. */
    private static boolean hasRecords(File file) {
        String first = "0".repeat(20);
        String name = file.getName();
        boolean isLater = name.matches("\\d{20}\\D.*") && !name.startsWith(first);
        return isLater || name.equals(first + ".log") && file.length() > 0;
    }

    /** Returns the names of the partitions on its disk, without the metadata log. */
    public List<String> partitions() throws IOException {
        if (!Files.isDirectory(data)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(data)) {
            return files.filter(Files::isDirectory)
                    .map(file -> file.getFileName().toString())
                    .filter(name -> name.matches(".+-\\d+") && !name.equals("__cluster_metadata-0"))
                    .sorted()
                    .toList();
        }
    }

    /** Returns the topics on its disk, without Kafka's own. */
    Set<String> topics() throws IOException {
        return partitions().stream()
                .map(partition -> partition.substring(0, partition.lastIndexOf('-')))
                .filter(topic -> !topic.startsWith("__"))
                .collect(Collectors.toSet());
    }

    // ---- The folder and the ports ----

    /** Creates the folder, with its mark and the node's settings; the log of the life before becomes server.log.1. */
    public void prepare(String properties) throws IOException {
        OwnFiles.makeFolders(folder);
        mark();
        OwnFiles.delete(deletedData());
        OwnFiles.makeFolders(data);
        if (Files.exists(log, LinkOption.NOFOLLOW_LINKS)) {
            OperatingSystem.rename(log, previousLog);
        }
        OwnFiles.replaceSecret(settings, properties); // it may have passwords
    }

    private void mark() throws IOException {
        OwnFiles.mark(folder, OwnFiles.NODE, "cluster up", "'cluster up --fresh' deletes it");
    }

    /** Deletes its folder. A kill meanwhile leaves no part of its data that could start again. */
    void delete() throws IOException {
        if (!OwnFiles.isEmpty(folder) && Files.exists(folder) && !OwnFiles.isNode(folder)) {
            mark(); // or what a kill leaves would not be known as ours
        }
        deleteData();
        OwnFiles.delete(folder);
    }

    void deleteData() throws IOException {
        OwnFiles.delete(deletedData());
        if (Files.exists(data)) {
            OperatingSystem.rename(data, deletedData());
            OwnFiles.delete(deletedData());
        }
    }

    private Path deletedData() {
        return folder.resolve("data.deleted");
    }

    /** Refuses a folder that is not ours, or in which others can write what is run or signalled. */
    void requireOurs() throws IOException {
        if (!Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) return;
        if (!OwnFiles.isEmpty(folder) && !isOurs()) {
            throw new Cli.Exit(
                    Cli.REFUSED,
                    "The directory " + folder + " wasn't created by kraft-lab. Choose another directory with"
                            + " --data-dir.");
        }
        OwnFiles.requireAlone(folder);
    }

    /** Goes by the mark; versions that did not mark folders left settings of just this node beside its data. */
    private boolean isOurs() throws IOException {
        return OwnFiles.isNode(folder)
                || Files.isRegularFile(settings, LinkOption.NOFOLLOW_LINKS)
                        && isFormatted()
                        && data.toString().equals(properties(settings).getProperty("log.dirs"));
    }

    /** Returns the id of its data directory, by which a dynamic quorum knows a voter. */
    String directoryId() throws IOException {
        return properties(data.resolve("meta.properties")).getProperty("directory.id");
    }

    /** Returns the id of the cluster that the data is of. */
    public String clusterId() throws IOException {
        return properties(data.resolve("meta.properties")).getProperty("cluster.id");
    }

    public static Properties properties(Path file) throws IOException {
        Properties properties = new Properties();
        try (InputStream in = Files.newInputStream(file)) {
            properties.load(in); // as Kafka does
        }
        return properties;
    }

    /** Refuses a disk that is between before and after a power cut. */
    private void requireWholeDisk() {
        if (Files.exists(powerCut.resolve(HALF_MADE))) {
            throw new Cli.Exit(
                    Cli.REFUSED,
                    "The simulated power cut on " + name + " was interrupted. Run './jbang power-off " + id + "' to"
                            + " complete it, or './jbang power-off --undo " + id + "' to restore the data.");
        }
    }

    /** The last guard: a living broker holds a lock on its data, whatever node.json says of its process. */
    public void requireUnusedData() throws IOException {
        requireWholeDisk();
        Path held = data.resolve(".lock");
        if (!Files.exists(held)) return;
        try (FileChannel channel = FileChannel.open(held, StandardOpenOption.WRITE)) {
            if (OwnFiles.tryLock(channel) == null) {
                throw new Cli.Exit(
                        Cli.REFUSED,
                        "Another broker process is using " + name + "'s data in " + folder + ", and that process isn't"
                                + " recorded in node.json. If kraft-lab started the process, run "
                                + DataDirs.quotedCommand(folder.getParent(), "down")
                                + ". Otherwise, stop it yourself.");
            }
        }
    }

    /** Returns whether something listens on a port of this machine; a stopped process still does. */
    public static boolean isOpen(int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), port), 500);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    // ---- The process, and node.json ----

    /** Starts the node, with its output in its log, and writes node.json. */
    ProcessHandle start(List<String> jvm, Timeouts timeouts) throws IOException {
        List<String> command = new ArrayList<>(LocalProcess.detached());
        command.addAll(jvm);
        command.addAll(List.of(LocalProcess.NODE + folder, "kafka.Kafka", settings.toString()));
        ProcessHandle process = LocalProcess.launch(command, log);
        try {
            note(process, command, timeouts);
        } catch (IOException e) { // as on a full disk: nobody would find it
            process.destroyForcibly();
            throw e;
        }
        OwnFiles.delete(powerCut);
        return process;
    }

    private void note(ProcessHandle process, List<String> command, Timeouts timeouts) throws IOException {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", id);
        json.put("name", name);
        json.put("pid", process.pid());
        json.put("started", process.info().startInstant().orElse(Instant.EPOCH).toString());
        json.put("startTicks", LocalProcess.startTicks(process.pid()));
        json.put("bootId", LocalProcess.bootId());
        json.put("command", command);
        json.put("port", port);
        json.put("controllerPort", spec.isController() ? spec.controllerPort() : null);
        json.put("roles", spec.role().toString());
        json.put("log", log.toString());
        json.put("timeouts", timeouts.toString());
        json.put("fault", null);
        write(json);
    }

    private Path json() {
        return folder.resolve("node.json");
    }

    /** Returns what node.json says, nothing if there is none, and refuses it if anybody else may have written it. */
    Map<String, Object> read() {
        if (!Files.exists(json(), LinkOption.NOFOLLOW_LINKS)) return Map.of();
        try {
            for (Path path : List.of(folder.getParent().toRealPath(), folder, json())) OwnFiles.requireAlone(path);
            return JSON.std.mapFrom(OperatingSystem.read(json()));
        } catch (IOException e) {
            return Map.of();
        }
    }

    void write(String key, Object value) throws IOException {
        Map<String, Object> json = read();
        if (!json.isEmpty()) {
            json.put(key, value);
            write(json);
        }
    }

    private void write(Map<String, Object> json) throws IOException {
        OwnFiles.replace(json(), JSON.std.with(JSON.Feature.PRETTY_PRINT_OUTPUT).asString(json));
    }

    /** Returns the fault that kill-node noted: its mode and since when. */
    Optional<Map<?, ?>> fault() {
        return Optional.ofNullable(read().get("fault") instanceof Map<?, ?> fault ? fault : null);
    }

    /** Returns whether its process is alive, and neither paused nor being stopped. */
    boolean isRunning() {
        return process().isPresent() && fault().isEmpty();
    }

    /** Notes how it is about to be ended, as kill-node does: then it has not ended by itself. */
    void noteFault(String mode) throws IOException {
        write("fault", Map.of("mode", mode, "since", Cli.timestamp()));
    }

    void forgetFault() throws IOException {
        if (read().get("fault") != null) {
            write("fault", null);
        }
    }

    /** Forgets the process, which has ended. */
    void forget() throws IOException {
        OperatingSystem.delete(json());
    }

    /** Returns the node's process, if its pid is alive and still the one that was started. */
    public Optional<ProcessHandle> process() {
        return RecordedProcess.find(read());
    }

    /** Returns the value of the -Xmx option that the node was started with. */
    Optional<String> recordedHeap() {
        List<?> command = read().get("command") instanceof List<?> words ? words : List.of();
        return command.stream()
                .map(String::valueOf)
                .filter(word -> word.startsWith("-Xmx"))
                .map(word -> word.substring("-Xmx".length()))
                .findFirst();
    }

    /** Returns the processes of nodes: those of their node.json, and those that an interrupted start left. */
    static Set<ProcessHandle> processes(List<LocalNode> nodes) {
        Set<Path> folders = nodes.stream().map(node -> node.folder).collect(Collectors.toSet());
        Set<ProcessHandle> processes =
                LocalProcess.jvmsWith(LocalProcess.NODE, folders::contains).collect(Collectors.toSet());
        nodes.forEach(node -> node.process().ifPresent(processes::add));
        return processes;
    }
}
