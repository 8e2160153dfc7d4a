package toolkit;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.File;
import java.nio.file.*;
import java.util.*;
import java.util.jar.*;
import java.util.stream.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import scripts.Cluster;
import support.AvoidsDefaultPorts;
import support.Repository;
import support.TestCluster;
import support.TestOrder;
import toolkit.CommandTable.Row;

/**
 * Runs each alias as its user does: as a process of its own, with a class path that holds only what the script lists,
 * for the shortest thing that it exists for. The cluster is a single node, which the first of them starts.
 */
@Tag("shell")
@AvoidsDefaultPorts
@Order(TestOrder.BEFORE_SHARED_CLUSTER)
public class AliasTest {
    /** What starts this test, and what SourceFormTest runs through JBang. */
    private static final Set<String> RUN_ELSEWHERE = Set.of("test", "format");

    private static Path folder;

    @BeforeAll
    static void createHome() throws Exception {
        folder = Files.createDirectories(TestCluster.HOME.resolve("aliases"));
        Files.createSymbolicLink(
                folder.resolve("cache"), TestCluster.HOME.resolve("cache").toRealPath());
        Files.writeString(folder.resolve("pause.txt"), "pause 1 for 100ms\n");
        Files.writeString(folder.resolve("crash.txt"), "set nodes 1\ncrash app\n");
    }

    @AfterAll
    static void end() {
        if (folder == null) return; // there is no cluster
        String data = folder.resolve("cluster").toString();
        TestCluster.run(Cluster::run, "down", "--force", "--data-dir", data);
    }

    @Test
    @Order(1)
    void everyAliasIsRun() throws Exception {
        Set<String> run = CommandTable.rows().stream().map(Row::command).collect(Collectors.toCollection(TreeSet::new));
        run.addAll(RUN_ELSEWHERE);
        assertEquals(
                ContractTest.aliases().stream()
                        .map(ContractTest.Alias::name)
                        .sorted()
                        .toList(),
                List.copyOf(run));
    }

    @Tag("nightly")
    @ParameterizedTest(name = "{0}")
    @MethodSource("toolkit.CommandTable#rows")
    @Order(2)
    void doesWhatItExistsFor(Row use) throws Exception {
        Path out = folder.resolve("out");
        Process process = new ProcessBuilder(command(use))
                .directory(folder.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(out.toFile())
                .start();
        if (use.exitCode() == 130) {
            TestCluster.await(
                    "'" + use.expectedOutput() + "'",
                    () -> !process.isAlive() || Files.readString(out).contains(use.expectedOutput()));
            new ProcessBuilder("kill", "-INT", "" + process.pid()).start().waitFor();
        }
        int code = new TestCluster.Child(process, out).awaitExit();
        String said = Files.readString(out);
        assertEquals(use.exitCode(), code, said);
        assertTrue(said.contains(use.expectedOutput()), said);
        ScreenTest.isPlain(said);
    }

    /** Returns the command that JBang would make of the alias. */
    private static List<String> command(Row use) throws Exception {
        Map<?, ?> aliases = (Map<?, ?>) JSON.std
                .mapFrom(Repository.ROOT.resolve("jbang-catalog.json").toFile())
                .get("aliases");
        Map<?, ?> alias = (Map<?, ?>) aliases.get(use.command());
        Path script = Path.of(alias.get("script-ref").toString());
        List<String> command = new ArrayList<>(TestCluster.signalled());
        command.addAll(List.of("env", "-u", "KAFKA_BOOTSTRAP", "KRAFT_LAB_HOME=" + folder));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        strings(alias.get("runtime-options")).forEach(command::add);
        command.addAll(List.of("-cp", classPath(script), ContractTest.className(script)));
        strings(alias.get("arguments")).forEach(command::add);
        command.addAll(use.sample().subList(1, use.sample().size()));
        return command;
    }

    private static Stream<String> strings(Object list) {
        return list == null ? Stream.of() : ((List<?>) list).stream().map(Object::toString);
    }

    // ---- The class path ----

    /** A command may need other versions of a library than the shared build, and this lane can't download them. */
    public static void download() throws Exception {
        for (Path script : SourceFormTest.files()) {
            AloneTest.classPath(AloneTest.dependencies(script));
        }
    }

    private static String classPath(Path script) throws Exception {
        Set<Path> sources = new LinkedHashSet<>();
        AloneTest.collect(script, sources);
        Path jar = folder.resolve(script.getFileName() + ".jar");
        if (Files.notExists(jar)) pack(sources, jar);
        return jar + File.pathSeparator + AloneTest.classPath(AloneTest.dependencies(script));
    }

    /** Packs what JBang would: the classes of these sources, taken from the tests' own jar, and the files they list. */
    private static void pack(Set<Path> sources, Path jar) throws Exception {
        Set<String> names = sources.stream()
                .map(source -> source.getFileName().toString().replace(".java", ""))
                .collect(Collectors.toSet());
        Path own = Path.of(AliasTest.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        try (JarFile all = new JarFile(own.toFile());
                JarOutputStream packed = new JarOutputStream(Files.newOutputStream(jar))) {
            for (JarEntry entry : Collections.list(all.entries())) {
                String name = Path.of(entry.getName()).getFileName().toString();
                if (!name.endsWith(".class") || !names.contains(name.split("[$.]")[0])) continue;
                packed.putNextEntry(new JarEntry(entry.getName()));
                all.getInputStream(entry).transferTo(packed);
            }
            Set<String> files = new HashSet<>();
            for (Path source : sources) {
                for (String line : ContractTest.header(source)) {
                    if (!line.startsWith("//FILES ")) continue;
                    String[] file = line.substring(8).split("=");
                    if (!files.add(file[0])) continue; // two rooms use it
                    packed.putNextEntry(new JarEntry(file[0]));
                    Files.copy(source.resolveSibling(file[1]), packed);
                }
            }
        }
    }
}
