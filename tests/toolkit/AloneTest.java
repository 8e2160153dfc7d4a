package toolkit;

import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.nio.file.*;
import java.util.*;
import java.util.concurrent.TimeUnit;
import java.util.stream.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import support.FileServer;
import support.Repository;
import support.TestCluster;

/** Proves that each step script is one file that needs no other, and that composed scripts list all their sources. */
@Tag("slow")
@Tag("processes")
class AloneTest {
    /** Class paths that JBang resolved, by {@code //DEPS} lines, because many scripts have the same dependencies. */
    private static final Map<Set<String>, String> CLASS_PATHS = new HashMap<>();

    static List<Path> steps() throws Exception {
        return SourceFormTest.steps();
    }

    static List<Path> composed() throws Exception {
        List<Path> composed = new ArrayList<>(SourceFormTest.files());
        composed.removeAll(steps());
        return composed;
    }

    /**
     * JBang compiles only the script and the {@code //SOURCES} it lists, followed recursively. One compilation of all
     * says what each source needs; AliasTest and NotebookTest show that the class paths are whole, too.
     */
    @ParameterizedTest(name = "{0}")
    @MethodSource("toolkit.SourceFormTest#files")
    void namesAllOfItsSources(Path script) throws Exception {
        Set<Path> sources = new LinkedHashSet<>();
        collect(script, sources);
        if (steps().contains(script)) assertEquals(Set.of(Repository.ROOT.resolve(script)), sources);
        Set<String> missing = new TreeSet<>();
        for (Path source : sources)
            for (Path needed : Compilation.ofAll().needs.get(source))
                if (!sources.contains(needed)) missing.add(source.getFileName() + " needs " + needed.getFileName());
        assertEquals(Set.of(), missing);
    }

    /** Adds a source and all that it lists, recursively. */
    static void collect(Path source, Set<Path> sources) throws Exception {
        if (!sources.add(Repository.ROOT.resolve(source).normalize())) return;
        for (String line : ContractTest.header(source)) {
            String[] words = line.split(" ");
            if (words[0].equals("//SOURCES"))
                for (String other : words)
                    if (other.endsWith(".java"))
                        collect(source.resolveSibling(other).normalize(), sources);
            if (!words[0].equals("//FILES")) continue;
            Path file = source.resolveSibling(words[1].split("=")[1]).normalize();
            assertTrue(
                    Files.isRegularFile(Repository.ROOT.resolve(file)),
                    source + " has //FILES of " + file + ", which is not there");
        }
    }

    /** Runs {@code jbang outages@HOST} without a clone: sources, nested sources and resources come over HTTP. */
    @Tag("nightly")
    @Test
    void jbangBuildsFromACatalogFarAway(@TempDir Path folder) throws Exception {
        buildFromFarAway(folder, List.of("outages"));
    }

    @Tag("soak") // Repeats the previous test for every composed script.
    @Test
    void jbangBuildsEachComposedAliasFromACatalogFarAway(@TempDir Path folder) throws Exception {
        Set<Path> composed = Set.copyOf(composed());
        buildFromFarAway(
                folder,
                ContractTest.scripts().stream()
                        .filter(a -> composed.contains(a.file()))
                        .map(ContractTest.Alias::name)
                        .toList());
    }

    private static void buildFromFarAway(Path folder, List<String> aliases) throws Exception {
        try (FileServer server = new FileServer(Repository.ROOT)) {
            assertEquals(0, jbang(folder, "trust", "add", server.url()).code());
            for (String alias : aliases) {
                isItsVersion(jbang(folder, alias + "@" + server.url() + "jbang-catalog.json", "--version"));
            }
            assertEquals(List.of(), server.missing);
        }
        try (Stream<Path> files = Files.list(folder)) {
            assertEquals(List.of(), files.toList(), "left in the folder");
        }
    }

    /** Returns the {@code //DEPS} lines of a script and of all the sources that it lists. */
    static Set<String> dependencies(Path script) throws Exception {
        Set<Path> sources = new LinkedHashSet<>();
        collect(script, sources);

        Set<String> dependencies = new TreeSet<>();
        for (Path source : sources) {
            ContractTest.header(source).stream()
                    .filter(line -> line.startsWith("//DEPS "))
                    .forEach(dependencies::add);
        }
        return dependencies;
    }

    /** Returns the class path that JBang resolves for these {@code //DEPS} lines. */
    static synchronized String classPath(Set<String> dependencies) throws Exception {
        if (!CLASS_PATHS.containsKey(dependencies)) {
            Path folder = Files.createTempDirectory(TestCluster.HOME, "dependencies");
            Files.write(folder.resolve("None.java"), dependencies);
            TestCluster.Run info = jbang(folder, "info", "classpath", "None.java");
            assertEquals(0, info.code(), info.toString());
            Stream<String> jars = Stream.of(info.out().strip().split(File.pathSeparator))
                    .filter(jar -> !jar.endsWith(File.separator + "None.jar"));
            CLASS_PATHS.put(dependencies, jars.collect(Collectors.joining(File.pathSeparator)));
        }
        return CLASS_PATHS.get(dependencies);
    }

    /** Runs JBang with a cache of this test run: other lanes build too, and an earlier build would prove nothing. */
    static TestCluster.Run jbang(Path folder, String... args) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "JBANG_CACHE_DIR=" + TestCluster.HOME.resolve("jbang-cache"),
                "JBANG_DIR=" + TestCluster.HOME.resolve("jbang-dir"),
                Repository.ROOT.resolve("jbang").toString()));
        command.addAll(List.of(args));
        return run(folder, command.toArray(String[]::new));
    }

    static TestCluster.Run run(Path folder, String... command) throws Exception {
        Path out = Files.createTempFile(TestCluster.HOME, "alone", ".out");
        Path err = Files.createTempFile(TestCluster.HOME, "alone", ".err");
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            assertTrue(process.waitFor(5, TimeUnit.MINUTES), "does not end: " + List.of(command));
        } finally {
            process.destroyForcibly();
        }
        return new TestCluster.Run(process.exitValue(), Files.readString(out), Files.readString(err));
    }

    private static void isItsVersion(TestCluster.Run run) {
        assertEquals(0, run.code(), run.toString());
        assertTrue(run.out().matches("kraft-lab \\d+\\.\\d+\\.\\d+\\R"), run.toString());
    }
}
