package scripts.lib.core.cli;

import java.io.*;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.nio.file.*;
import java.util.*;

/** Turns the classes that a run has listed into an AOT cache. Only a background JVM writes it, so no run can fail. */
public final class StartCache {
    private StartCache() {}

    static void update(String cache) {
        File list = new File(cache + ".list");
        if (new File(cache).isFile() && System.getProperty("java.vm.info", "").contains("sharing")) {
            // A directory in its place keeps the JVM from writing the list.
            if (list.isFile() && list.delete()) list.mkdir();
        } else if (list.isFile()) {
            createInBackground(cache, ManagementFactory.getRuntimeMXBean().getInputArguments());
        } else if (!list.delete() && list.isAbsolute()) {
            list.getParentFile().mkdirs();
        }
    }

    private static void createInBackground(String cache, List<String> options) {
        if (options.stream().anyMatch(option -> option.matches("-(\\w*agent|Xrun|Xshare|XX:StartFl|Dcom.sun.man).*")))
            return;
        ProcessBuilder creator = java(StartCache.class.getName(), cache);
        options.stream()
                .filter(option -> option.matches("-(X(?!X:Dump|log)|-).*"))
                .forEach(creator.command()::add);
        try {
            creator.start();
        } catch (IOException e) {
            // The next run tries again.
        }
    }

    public static void main(String... args) throws Exception {
        // The list is complete when the command's exit closes this pipe.
        System.in.read();
        Path list = Path.of(args[0] + ".training"), draft = Path.of(args[0] + ".new");
        try (var lock = new FileOutputStream(args[0] + ".lock")) {
            if (lock.getChannel().tryLock() == null) return;
            Files.move(Path.of(args[0] + ".list"), list, StandardCopyOption.ATOMIC_MOVE);
            ProcessBuilder dump = java(Arrays.copyOfRange(args, 1, args.length));
            dump.command().addAll(List.of("-Xshare:dump", "-XX:+AOTClassLinking", "-XX:SharedClassListFile=" + list));
            dump.command().add("-XX:SharedArchiveFile=" + draft);
            if (dump.start().waitFor() == 0) Files.move(draft, Path.of(args[0]), StandardCopyOption.ATOMIC_MOVE);
            Files.deleteIfExists(draft);
        }
    }

    private static ProcessBuilder java(String... arguments) {
        List<String> command = new ArrayList<>(File.separatorChar == '/' ? List.of("nice", "-n", "19") : List.of());
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        command.addAll(List.of(java, "-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).redirectOutput(Redirect.DISCARD).redirectErrorStream(true);
    }
}
