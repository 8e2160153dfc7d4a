package scripts.lib.cluster.embedded;

import java.io.*;
import java.nio.channels.*;
import java.nio.file.*;
import java.time.*;
import java.util.*;
import java.util.stream.*;
import scripts.lib.core.cli.OperatingSystem;
import scripts.lib.core.os.LocalProcess;
import scripts.lib.core.os.OwnFiles;
import scripts.lib.core.os.Platform;

/**
 * The CDS archive of the broker's classes, one for each Java and Kafka version: with it, nodes start in half the time.
 *
 * <p>Without one, a first node lists the classes that it loads. When all nodes are down, a JVM of the lowest priority
 * creates the archive from that list, in the background. A start of nodes ends that JVM, so that it never competes with
 * a run, and the end of the run starts it again.
 */
public final class ClassArchive {
    private static final String MARK = "-Dkraft-lab.archive=";
    /** Among the last classes that a starting broker loads: a list without it is of one that did not get that far. */
    private static final String LATE_CLASS = "\nkafka/server/KafkaApis";
    /** Moves the archive into place. After a signal it is tried again soon; any other failure leaves an empty file. */
    private static final String CREATE =
            "\"$@\" && mv -f \"$0.new\" \"$0\" || { e=$?; rm -f \"$0.new\"; [ $e -gt 128 ]; } || : > \"$0\"";
    /** After a failure, such as a full disk, it is tried again. */
    private static final Duration RETRY = Duration.ofDays(1);

    private final String kafka;
    private final Path archive;
    private final Path classes;
    private final Path classPath;

    /** Uses the folder that all clusters of this user share, or one in the data directory where others can write. */
    public ClassArchive(Path dataDir, String kafka) throws IOException {
        this.kafka = kafka;
        Path shared = DataDirs.defaultDataDir().resolveSibling("cache");
        Path folder = OwnFiles.canKeep(shared) ? shared : dataDir.resolve("cache");
        OwnFiles.makeFolders(folder);
        String key = "kafka-" + kafka + "-java-" + System.getProperty("java.vm.version") + "-"
                + Integer.toHexString(java().hashCode());
        Path real = folder.toRealPath(); // of one archive, all processes have the same mark
        archive = real.resolve(key + ".jsa");
        classes = real.resolve(key + ".classes");
        classPath = real.resolve(key + ".args");
    }

    public static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    /** Returns true if the archive still has to be created. */
    public boolean isMissing() throws IOException {
        return Platform.canArchiveClasses() && (!Files.exists(archive) || (Files.size(archive) == 0 && isOld(archive)));
    }

    private static boolean isOld(Path file) throws IOException {
        return Files.getLastModifiedTime(file)
                .toInstant()
                .isBefore(Instant.now().minus(RETRY));
    }

    public boolean isBeingCreated() {
        return creators().findAny().isPresent();
    }

    private Stream<ProcessHandle> creators() {
        return LocalProcess.jvmsWith(MARK, archive::equals);
    }

    private static Path listOf(LocalNode node) {
        return node.folder.resolve("classes.list");
    }

    // ---- Used by a node ----

    /** Returns what concerns the classes of a node's JVM: the class path, and the archive or the list to write. */
    List<String> options(LocalNode node) throws IOException {
        if (!Platform.canArchiveClasses()) {
            // An argument file would garble non-ASCII paths, because Java on Windows doesn't read it as UTF-8.
            return List.of("-cp", BrokerJars.classPath(kafka));
        }

        List<String> options = new ArrayList<>();
        if (Files.exists(archive) && Files.size(archive) > 0) {
            // Without a word about an archive that does not fit: the node then starts without it.
            options.addAll(List.of("-Xlog:disable", "-Xlog:all=error:stderr", "-XX:SharedArchiveFile=" + archive));
            // A damaged archive would otherwise crash the node.
            options.add("-XX:+VerifySharedSpaces");
        } else if (isMissing() && !Files.exists(classes) && node.id == 1) {
            options.add("-XX:DumpLoadedClassList=" + listOf(node));
        }
        // A file: some 4 KiB of class path on the command line would hide the rest of it from ps and ProcessHandle.
        options.add("@" + classPath);
        return options;
    }

    /** Keeps the stored class path if it is usable. A new one needs a new archive. */
    void settleClassPath() throws IOException {
        StoredClassPath stored = new StoredClassPath(classPath);
        if (!stored.isUsable()) {
            Files.deleteIfExists(archive);
            stored.replace(BrokerJars.argument(kafka));
        }
    }

    // ---- Creation ----

    /** Ends its creation, if it is going on. */
    void abandon() throws IOException {
        if (isMissing()) {
            LocalProcess.kill(creators().toList());
        }
    }

    /** Starts its creation if there is none, the classes are known and no node runs. Returns whether it did. */
    boolean createInBackground(LocalNode node) throws IOException {
        if (isMissing()) keepList(listOf(node));
        if (!isMissing() || !Files.exists(classes) || !Files.exists(classPath)) return false;
        try (FileChannel channel = FileChannel.open(classes, StandardOpenOption.WRITE);
                FileLock lock = OwnFiles.tryLock(channel)) {
            boolean isBusy = lock == null
                    || isBeingCreated()
                    || LocalProcess.jvmsWith(LocalProcess.NODE).findAny().isPresent();
            return !isBusy && startCreation();
        }
    }

    /** Takes the list of a node that got far enough; the last line of one that was killed may be half of one. */
    private void keepList(Path list) throws IOException {
        if (!Files.isRegularFile(list, LinkOption.NOFOLLOW_LINKS)) return;
        String text = Files.readString(list);
        if (text.contains(LATE_CLASS)) OwnFiles.replace(classes, text.substring(0, text.lastIndexOf('\n') + 1));
        Files.delete(list);
    }

    private boolean startCreation() throws IOException {
        List<String> command = new ArrayList<>(LocalProcess.detached());
        command.addAll(List.of("sh", "-c", CREATE, archive.toString(), "nice", "-n", "19", java()));
        // By G1, the only collector that also archives objects; the serial collector can load them.
        command.addAll(List.of("-Xshare:dump", "-XX:+UseG1GC", "-XX:SharedClassListFile=" + classes));
        // The archived modules fit only a JVM with the same native access.
        command.add("--enable-native-access=ALL-UNNAMED");
        command.addAll(
                List.of("-XX:SharedArchiveFile=" + archive + ".new", "-Xlog:disable", MARK + archive, "@" + classPath));
        Process process = new ProcessBuilder(command)
                .redirectInput(OperatingSystem.NULL_DEVICE)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        // Others see it by its mark, so the lock is held until it has that.
        while (process.isAlive() && !isBeingCreated()) {
            try {
                Thread.sleep(10);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return true;
            }
        }
        return true;
    }
}
