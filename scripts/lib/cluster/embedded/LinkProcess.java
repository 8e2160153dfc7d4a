package scripts.lib.cluster.embedded;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import scripts.lib.cluster.network.LinkForwarder;
import scripts.lib.core.cli.Jvm;
import scripts.lib.core.os.LocalProcess;
import scripts.lib.core.os.OwnFiles;

/**
 * The process that forwards what nodes send each other. A shell starts it again if a signal ends it; it is noted by pid
 * and start, as nodes are. It runs from a copy of its classes: those of a script are gone when that is built anew.
 */
final class LinkProcess {
    private static final String AGAIN = "while \"$@\"; [ $? -gt 128 ]; do :; done";

    private final Path folder;
    private final Path note;

    LinkProcess(Path folder) {
        this.folder = folder;
        note = folder.resolve("process");
    }

    void start() throws IOException {
        end();
        copyClasses();
        List<String> command = new ArrayList<>(LocalProcess.detached());
        command.addAll(List.of("sh", "-c", AGAIN, "links", ClassArchive.java(), "-Xmx64m", "-Xss512k"));
        command.addAll(Jvm.LIGHT);
        command.add("-XX:-UsePerfData");
        command.addAll(List.of("-XX:+CrashOnOutOfMemoryError", "-XX:-CreateCoredumpOnCrash"));
        command.addAll(List.of(
                LocalProcess.NODE + folder, "-cp", folder.resolve("classes").toString()));
        command.addAll(List.of(LinkForwarder.class.getName(), folder.toString()));
        ProcessHandle shell = LocalProcess.launch(command, folder.resolve("links.log"));
        OwnFiles.replace(note, identity(shell.pid()));
    }

    private static String identity(long pid) {
        return pid + " " + LocalProcess.startTicks(pid) + " " + LocalProcess.bootId() + "\n";
    }

    private void copyClasses() throws IOException {
        Path target = folder.resolve("classes")
                .resolve(LinkForwarder.class.getPackageName().replace('.', '/'));
        OwnFiles.makeFolders(target);
        for (String name : LinkForwarder.CLASSES) {
            try (InputStream in = LinkForwarder.class.getResourceAsStream(name + ".class")) {
                Files.copy(in, target.resolve(name + ".class"), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    boolean isRunning() throws IOException {
        return shell().isPresent();
    }

    /** Returns the shell, if its pid is alive and still the one that was started. */
    private Optional<ProcessHandle> shell() throws IOException {
        if (!Files.exists(note)) {
            return Optional.empty();
        }
        OwnFiles.requireAlone(note);
        String noted = Files.readString(note);
        long pid = Long.parseLong(noted.split(" ")[0]);
        return ProcessHandle.of(pid)
                .filter(LocalProcess::isAlive)
                .filter(p -> identity(pid).equals(noted));
    }

    /** Ends it: the shell first, which would start another. */
    void end() throws IOException {
        Set<ProcessHandle> all = new LinkedHashSet<>();
        shell().ifPresent(all::add);
        all.forEach(ProcessHandle::destroyForcibly);
        LocalProcess.jvmsWith(LocalProcess.NODE)
                .filter(p -> LocalProcess.markedPath(p, LocalProcess.NODE)
                        .filter(folder::equals)
                        .isPresent())
                .forEach(all::add);
        all.forEach(ProcessHandle::destroyForcibly);
        if (LocalProcess.awaitEnd(all)) {
            Thread.currentThread().interrupt();
        }
        Files.deleteIfExists(note);
    }
}
