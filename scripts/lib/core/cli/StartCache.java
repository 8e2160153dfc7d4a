package scripts.lib.core.cli;

import java.io.*;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.nio.file.*;
import java.util.*;

/**
 * Turns the classes that a run has listed into a start cache. Only a background JVM writes it, so no run can fail. The
 * cache is created without AOTClassLinking, with which a damaged file or a small heap would stop the JVM.
 */
public final class StartCache {
    /** These entries would link picocli's classes, whose old format the JVM can store only unlinked. */
    private static final String LINKS_PICOCLI = "@cp (picocli|scripts).*|@lambda-proxy .*picocli.*";

    private StartCache() {}

    /** @param isTypical whether this run has loaded the classes that the command usually needs */
    static void update(String path, boolean isTypical) {
        File cache = new File(path), list = new File(path + ".list");
        if (cache.isFile() && System.getProperty("java.vm.info", "").contains("sharing")) {
            // A directory in its place keeps the JVM from writing the list.
            if (list.isFile() && list.delete()) {
                list.mkdir();
            }
        } else if (!(isTypical && list.isFile() && createInBackground(path)) && cache.isAbsolute()) {
            // This lets the next run list its classes. A cache that has appeared during this run may be usable.
            list.delete();
            if (cache.lastModified() < ManagementFactory.getRuntimeMXBean().getStartTime()) {
                cache.delete();
            }
            cache.getParentFile().mkdirs();
        }
    }

    private static boolean createInBackground(String cache) {
        List<String> options = ManagementFactory.getRuntimeMXBean().getInputArguments();
        if (options.stream().anyMatch(option -> option.matches("-(\\w*agent|Xrun|Xshare|XX:StartFl|Dcom.sun.man).*"))) {
            return false;
        }

        ProcessBuilder creator = java(StartCache.class.getName(), cache);
        options.stream()
                .filter(option -> option.matches("-(X(?!X:Dump|log)|-).*"))
                .forEach(creator.command()::add);
        try {
            creator.start();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    public static void main(String... args) throws Exception {
        // The list is complete when the command's exit closes this pipe.
        System.in.read();
        try (var lock = new FileOutputStream(args[0] + ".lock")) {
            if (lock.getChannel().tryLock() != null) {
                create(args[0], Arrays.copyOfRange(args, 1, args.length));
            }
        } finally {
            new File(args[0] + ".list").delete();
        }

        // Version 0.9.0 named its caches without a suffix. They can stop a JVM, and nothing reads them any more.
        File directory = new File(args[0]).getParentFile();
        if (directory.getName().equals("kraft-lab-aot")) {
            Arrays.stream(directory.listFiles((_, name) -> !name.contains(".aot")))
                    .forEach(File::delete);
        }
    }

    private static void create(String cache, String... options) throws IOException, InterruptedException {
        Path list = Path.of(cache + ".training"), draft = Path.of(cache + ".new");
        try {
            Files.move(Path.of(cache + ".list"), list, StandardCopyOption.ATOMIC_MOVE);
            Files.write(
                    list,
                    Files.readAllLines(list).stream()
                            .filter(line -> !line.matches(LINKS_PICOCLI))
                            .toList());

            ProcessBuilder dump = java(options);
            dump.command().addAll(List.of("-Xshare:dump", "-XX:-AOTClassLinking", "-XX:SharedClassListFile=" + list));
            dump.command().add("-XX:SharedArchiveFile=" + draft);
            if (dump.start().waitFor() == 0) {
                Files.move(draft, Path.of(cache), StandardCopyOption.ATOMIC_MOVE);
            }
        } finally {
            Files.deleteIfExists(list);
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
