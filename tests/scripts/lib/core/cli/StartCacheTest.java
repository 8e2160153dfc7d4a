package scripts.lib.core.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import scripts.FindController;
import scripts.Outages;
import support.Repository;
import support.TestCluster;

/** Runs a small program with the JVM options in a standalone script's header. */
@Tag("slow")
class StartCacheTest {
    private static final int EXIT_CODE = 13;
    private static final int BLOCK_BYTES = 4096;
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
            StartCache.update(System.getProperty("kraft-lab.cache"), true);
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
        cache = home.resolve(".cache/kraft-lab-aot/find-controller.aot");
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
        Files.delete(cache);
        byte[] zeroed = whole.clone();
        Arrays.fill(zeroed, whole.length / 4, whole.length / 2, (byte) 0);
        byte[] foreign = new String(whole, StandardCharsets.ISO_8859_1)
                .replaceFirst("Server VM \\(\\d\\d", "Server VM (99")
                .getBytes(StandardCharsets.ISO_8859_1);
        for (byte[] damaged : List.of(Arrays.copyOf(whole, whole.length / 2), zeroed, foreign)) {
            Files.write(cache, damaged);

            assertFalse(run());
            assertEquals(List.of("find-controller.aot.lock"), filesBesideCache());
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

        assertEquals(List.of(), filesBesideCache());
    }

    private List<String> filesBesideCache() {
        return Stream.of(cache.getParent().toFile().list()).sorted().toList();
    }

    @Test
    void aCacheThatAnotherRunHasCreatedMeanwhileStays() throws Exception {
        Files.createDirectories(list);
        Files.setLastModifiedTime(
                Files.createFile(cache), FileTime.from(Instant.now().plusSeconds(3600)));

        assertFalse(run());
        assertEquals(List.of("find-controller.aot"), filesBesideCache());
    }

    /** The user's cache from 0.9.0 may be one with which no JVM starts. */
    @Test
    void theFilesOfTheEarlierReleaseAreIgnoredAndDeleted() throws Exception {
        Path earlier = Files.createDirectories(cache.getParent());
        for (String name : List.of("find-controller", "find-controller.training", "lab", "lab.lock", "perf.aot")) {
            Files.writeString(earlier.resolve(name), "");
        }
        Files.createDirectory(earlier.resolve("lab.list"));

        assertFalse(run());

        assertEquals(List.of("find-controller.aot", "find-controller.aot.lock", "perf.aot"), filesBesideCache());
    }

    /** The heap's objects and the map of pointers are at the end of the file, so that part gets more of the damage. */
    @Test
    void noDamageCollectorOrHeapChangesTheResultOfARealCommand() throws Exception {
        Files.createDirectories(cache.getParent());
        String classPath = classPathOfJars();
        List<Object> expected = runOutages(classPath, "");
        assertEquals(Cli.MISSED, expected.getFirst());
        awaitBackground();
        byte[] whole = Files.readAllBytes(cache);

        List<String> heaps = new ArrayList<>(List.of("-XX:+UseSerialGC -Xmx64m -XX:NewSize=62m"));
        for (String collector : List.of("G1", "Serial", "Parallel", "Z", "Shenandoah")) {
            heaps.add("-XX:+Use" + collector + "GC -Xmx24m");
        }
        heaps.add("-XX:+UnlockExperimentalVMOptions -XX:+UseEpsilonGC -Xmx256m");
        for (String heap : heaps) {
            plantCache(whole);
            assertEquals(expected, runOutages(classPath, heap), heap);
        }

        Random random = new Random(1);
        for (int place = 0; place < 20; place++) {
            int start = switch (place % 4) {
                case 0 -> random.nextInt(1024);
                case 1 -> random.nextInt(whole.length - BLOCK_BYTES);
                default -> whole.length - BLOCK_BYTES - random.nextInt(whole.length / 16);
            };
            byte[] damaged = whole.clone();
            Arrays.fill(damaged, start, start + BLOCK_BYTES, (byte) (random.nextBoolean() ? 0 : random.nextInt()));
            plantCache(damaged);

            String heap = heaps.get(place % heaps.size());
            assertEquals(expected, runOutages(classPath, heap), "damage at " + start + " with " + heap);
        }
    }

    private void plantCache(byte[] content) throws IOException {
        Files.deleteIfExists(cache);
        Files.write(cache, content);
        Files.createDirectories(list);
    }

    /** A cache can't hold the classes of a directory, in which Maven keeps ours. */
    private String classPathOfJars() throws Exception {
        Path ours = Path.of(Outages.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Files.delete(jar);
        if (Files.isDirectory(ours)) {
            ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
            assertEquals(0, tool.run(System.out, System.err, "c0f", jar.toString(), "-C", ours.toString(), "."));
        } else {
            Files.copy(ours, jar);
        }

        Stream<String> libraries = Stream.of(
                        System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(path -> path.matches(".*(picocli|kafka-clients|jackson|slf4j|commons-io)[^/]*[.]jar"));
        return Stream.concat(Stream.of(jar.toString()), libraries).collect(Collectors.joining(File.pathSeparator));
    }

    /** Returns the exit code and stdout. */
    private List<Object> runOutages(String classPath, String userOptions) throws Exception {
        Path events = Repository.ROOT.resolve("tests/released/b6def437/run/events.jsonl");
        List<String> command = javaWithHeaderOptions();
        command.addAll(List.of("-cp", classPath, Outages.class.getName(), events.toString(), "--slo", "stall=1ms"));
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().put("JAVA_TOOL_OPTIONS", userOptions);

        Process process = builder.directory(directory.toFile()).start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return List.of(process.waitFor(), out);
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
        assertEquals(List.of("find-controller.aot.lock", "find-controller.aot.new"), filesBesideCache());

        Files.delete(obstacle);
        Files.delete(obstacle.getParent());
        assertFalse(run());
        assertTrue(run());
    }

    /** Only the background JVM creates the lock file. */
    @ParameterizedTest
    @CsvSource({"--help, false", "--unknown, false", "10, false", "13, true"})
    void aRunThatLoadsFewClassesDoesNotTrainTheCache(String argument, boolean isUsed) throws Exception {
        Files.createDirectories(cache.getParent());
        List<String> command = javaWithHeaderOptions();
        // The jar lets awaitBackground recognize the background JVM.
        String classPath = jar + File.pathSeparator + System.getProperty("java.class.path");
        command.addAll(List.of("-cp", classPath, ExitCommand.class.getName(), argument));

        new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectErrorStream(true)
                .start()
                .waitFor();
        awaitBackground();

        assertEquals(isUsed, Files.exists(Path.of(cache + ".lock")));
        assertFalse(Files.exists(list));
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
