package scripts.lib.core.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import scripts.FindController;
import support.Repository;
import support.TestCluster;

/** Runs a small program with the JVM options in a standalone script's header. */
@Tag("slow")
class StartCacheTest {
    private static final int EXIT_CODE = 13;
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    @TempDir
    Path directory;

    private Path home;
    private Path cache;
    private Path list;
    private Path jar;

    /** Says on stderr whether it has started from a cache. */
    static final class Program {
        public static void main(String... args) {
            System.out.print("result");
            System.err.print(System.getProperty("java.vm.info").contains("sharing"));
            StartCache.update(System.getProperty("kraft-lab.cache"));
            System.exit(EXIT_CODE);
        }
    }

    /** Goes through the real {@link Runner}, and exits with its argument. */
    @CommandLine.Command(name = "exit", mixinStandardHelpOptions = true)
    static final class ExitCommand implements Callable<Integer> {
        @CommandLine.Parameters(defaultValue = "0")
        int code;

        public static void main(String... args) {
            Runner runner = new Runner(new ExitCommand(), new Output(), new ConnectionOptions());
            System.exit(runner.run(StandardStream.OUT, StandardStream.ERR, args));
        }

        @Override
        public Integer call() {
            return code;
        }
    }

    @BeforeEach
    void packProgram() throws IOException {
        home = directory.resolve("my home");
        cache = home.resolve(".cache/kraft-lab-aot/find-controller");
        list = Path.of(cache + ".list");
        jar = directory.resolve("program.jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
            for (Class<?> type : List.of(Program.class, StartCache.class)) {
                String name = type.getName().replace('.', '/') + ".class";
                out.putNextEntry(new JarEntry(name));
                try (InputStream in = type.getResourceAsStream("/" + name)) {
                    in.transferTo(out);
                }
            }
        }
    }

    @AfterEach
    void awaitBackground() throws Exception {
        TestCluster.await(
                "the end of the background JVMs",
                () -> ProcessHandle.allProcesses()
                        .noneMatch(process ->
                                process.info().commandLine().orElse("").contains(jar.toString())));
    }

    private List<String> javaWithHeaderOptions() throws IOException {
        List<String> command = new ArrayList<>(List.of(JAVA));
        Pattern option = Pattern.compile("\"[^\"]*\"|(?<= )-\\S+");
        Files.readAllLines(Repository.ROOT.resolve("scripts/FindController.java")).stream()
                .filter(line -> line.startsWith("//RUNTIME_OPTIONS "))
                .flatMap(line -> option.matcher(line).results())
                .map(found -> found.group().replace("\"", "").replace("${user.home}", home.toString()))
                .forEach(word -> command.add(word.replaceAll("\\$\\{[^:]*:([^}]*)}", "$1")));
        return command;
    }

    private Process start(String... options) throws IOException {
        List<String> command = javaWithHeaderOptions();
        command.addAll(List.of(options));
        command.addAll(List.of("-cp", jar.toString(), Program.class.getName()));
        return new ProcessBuilder(command).start();
    }

    /** Requires the usual result, and returns true if the run has used a cache. */
    private static boolean finish(Process process) throws Exception {
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        String err = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);

        assertEquals(List.of(EXIT_CODE, "result"), List.of(process.waitFor(), out), err);
        assertTrue(err.matches("true|false"), err);
        return err.equals("true");
    }

    private boolean run(String... options) throws Exception {
        boolean hasUsedCache = finish(start(options));
        awaitBackground();
        return hasUsedCache;
    }

    @Test
    void aCacheIsCreatedOnceAndIsReplacedIfItIsDamagedOrFromAnotherJdk() throws Exception {
        assertFalse(run());
        List<Process> atOnce = List.of(start(), start());
        for (Process process : atOnce) {
            finish(process);
        }
        awaitBackground();
        run();
        assertTrue(run());
        assertTrue(Files.isDirectory(list), "A run with a cache needn't list its classes.");

        byte[] whole = Files.readAllBytes(cache);
        byte[] zeroed = whole.clone();
        Arrays.fill(zeroed, whole.length / 4, whole.length / 2, (byte) 0);
        byte[] foreign = new String(whole, StandardCharsets.ISO_8859_1)
                .replaceFirst("Server VM \\(\\d\\d", "Server VM (99")
                .getBytes(StandardCharsets.ISO_8859_1);
        for (byte[] damaged : List.of(Arrays.copyOf(whole, whole.length / 2), zeroed, foreign)) {
            Files.delete(cache);
            Files.write(cache, damaged);
            Files.delete(list);
            Files.createDirectory(list);

            assertFalse(run());
            Files.createDirectory(list);
        }

        Files.delete(list);
        assertFalse(run());
        assertTrue(run());
        run("-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,quiet=y,address=127.0.0.1:0");
    }

    @Test
    void aDebuggerOrTheUsersOwnSettingLeavesNoCache() throws Exception {
        Files.createDirectories(cache.getParent());

        run("-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,quiet=y,address=127.0.0.1:0");
        run("-Xshare:off");
        run("-Dcom.sun.management.jmxremote.local.only=true");

        assertFalse(Files.exists(cache));
    }

    /** Even root can't create a directory below a file. */
    @Test
    void aHomeThatCannotBeWrittenChangesNothing() throws Exception {
        Files.createFile(home);

        assertFalse(run());
    }

    @Test
    void aListOnAFullDiskChangesNothing() throws Exception {
        assumeTrue(Files.exists(Path.of("/dev/full")), "Only Linux has a device that is always full");
        Files.createDirectories(cache.getParent());
        Files.createSymbolicLink(list, Path.of("/dev/full"));

        assertFalse(run());
        assertFalse(Files.exists(cache));
    }

    /** The background JVM can't replace a directory that contains something. */
    @Test
    void aFailedCreationLeavesNoCacheAndIsRepeated() throws Exception {
        Path obstacle = Files.createDirectories(Path.of(cache + ".new", "obstacle"));

        assertFalse(run());
        assertTrue(Files.exists(Path.of(cache + ".training")), "The background JVM has tried to create the cache.");
        assertFalse(Files.exists(cache));

        Files.delete(obstacle);
        Files.delete(obstacle.getParent());
        assertFalse(run());
        assertTrue(run());
    }

    /** The first usable run creates the directory, so its absence shows that the run wasn't used. */
    @ParameterizedTest
    @CsvSource({"--help, false", "--unknown, false", "10, false", "13, true"})
    void aRunThatLoadsFewClassesDoesNotTrainTheCache(String argument, boolean isUsed) throws Exception {
        List<String> command = javaWithHeaderOptions();
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), ExitCommand.class.getName(), argument));

        new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectErrorStream(true)
                .start()
                .waitFor();

        assertEquals(isUsed, Files.exists(cache.getParent()));
    }

    /** The generator leaves out the members that a script doesn't name. */
    @Test
    void aStandaloneScriptCanCreateItsCache() throws Exception {
        assertEquals(
                void.class,
                FindController.StartCache.class
                        .getMethod("main", String[].class)
                        .getReturnType());
    }
}
