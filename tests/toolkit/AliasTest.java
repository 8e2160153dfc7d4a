package toolkit;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.File;
import java.nio.file.*;
import java.util.*;
import java.util.jar.*;
import java.util.stream.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import scripts.Cluster;
import support.Repository;
import support.TestCluster;

/**
 * Runs each alias as its user does: as a process of its own, with a class path that holds only what the script lists,
 * for the shortest thing that it exists for. The cluster is a single node, which the first of them starts.
 */
@Order(90)
@Tag("shell")
class AliasTest {
    /**
     * Commands, with their exit code and a word that they print. Where the code is 130, Ctrl-C follows as soon as that
     * is printed.
     */
    private static final String USES = """
        0   | Up in            | cluster up --nodes 1 --timeouts fast
        0   | t                | create-topic t --partitions 1 --replication-factor 1
        0   | 99 records       | perf --topic t --num-records 99 --throughput -1 --record-size 9 --hdr-log a.hlog
        0   | 9 records        | perf-test --topic t --num-records 9 --throughput -1 --record-size 9
        0   | 108,             | consumer-perf --topic t --num-records 99
        0   | P99              | merge-latency a.hlog
        0   | 1                | find-controller
        0   | kafka01          | nodes
        0   | in-sync          | watch-isr --once
        0   | All is well      | health
        130 | controller       | watch-leaders
        130 | http://127.0.0.1 | dashboard --port 0
        0   | ok               | probe
        0   | Sent: 9          | resilient-producer --topic t --count 9 --rate 9 --ledger sent.jsonl --events run.jsonl
        0   | Processed 117    | resilient-consumer --topic t --ledger read.jsonl --until-caught-up
        0   | PASS             | check-delivery sent.jsonl
        0   | PASS             | check-processing read.jsonl
        130 | Give clients     | witness --listen 0
        0   | 117              | check-topic --topic t
        0   | t                | check-replicas --topic t
        0   | kafka01 killed   | kill-node 1 --force --events run.jsonl
        0   | kill node 1      | outages run.jsonl
        0   | kafka01 restored | start-node 1 --timeout 2m
        15  | No rate          | find-max-rate --topic t --record-size 9 --slo avg=1us --step 1s --from 4
        0   | acks=all         | compare-settings --topic t --record-size 9 --rounds 2 --duration 1s \
        --throughput 99 --setting acks=1 --setting acks=all
        0   | PASS             | lab --scenario pause.txt --records 99 --out run
        0   | report.html      | report run
        0   | Files agree: 1   | grade run
        0   | wait             | guess wait=4s --json
        0   | acks=all         | failover-matrix --list
        0   | complete         | completion bash
        0   | kafka01          | power-off 1 --force
        """;
    /** What starts this test, and what SourceFormTest runs through JBang. */
    private static final Set<String> RUN_ELSEWHERE = Set.of("test", "format");

    private static Path folder;

    record Use(int code, String answer, List<String> words) {
        String alias() {
            return words.get(0);
        }

        @Override
        public String toString() {
            return String.join(" ", words);
        }
    }

    static List<Use> uses() {
        return USES.lines()
                .map(line -> line.split(" *\\| "))
                .map(cell -> new Use(Integer.parseInt(cell[0]), cell[1], List.of(cell[2].split(" "))))
                .toList();
    }

    @BeforeAll
    static void makeRoom() throws Exception {
        TestCluster.down();
        folder = Files.createDirectories(TestCluster.HOME.resolve("aliases"));
        Files.createSymbolicLink(
                folder.resolve("cache"), TestCluster.HOME.resolve("cache").toRealPath());
        Files.writeString(folder.resolve("pause.txt"), "pause 1 for 100ms\n");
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
        Set<String> run = uses().stream().map(Use::alias).collect(Collectors.toCollection(TreeSet::new));
        run.addAll(RUN_ELSEWHERE);
        assertEquals(
                ContractTest.aliases().stream()
                        .map(ContractTest.Alias::name)
                        .sorted()
                        .toList(),
                List.copyOf(run));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("uses")
    @Order(2)
    void doesWhatItExistsFor(Use use) throws Exception {
        Path out = folder.resolve("out");
        Process process = new ProcessBuilder(command(use))
                .directory(folder.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(out.toFile())
                .start();
        if (use.code == 130) {
            TestCluster.await(
                    "'" + use.answer + "'",
                    () -> !process.isAlive() || Files.readString(out).contains(use.answer));
            new ProcessBuilder("kill", "-INT", "" + process.pid()).start().waitFor();
        }
        int code = new TestCluster.Child(process, out).awaitExit();
        String said = Files.readString(out);
        assertEquals(use.code, code, said);
        assertTrue(said.contains(use.answer), said);
        ScreenTest.isPlain(said);
    }

    /** Returns the command that JBang would make of the alias. */
    private static List<String> command(Use use) throws Exception {
        Map<?, ?> aliases = (Map<?, ?>) JSON.std
                .mapFrom(Repository.ROOT.resolve("jbang-catalog.json").toFile())
                .get("aliases");
        Map<?, ?> alias = (Map<?, ?>) aliases.get(use.alias());
        Path script = Path.of(alias.get("script-ref").toString());
        List<String> command = new ArrayList<>(TestCluster.signalled());
        command.addAll(List.of("env", "-u", "KAFKA_BOOTSTRAP", "KRAFT_LAB_HOME=" + folder));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        strings(alias.get("runtime-options")).forEach(command::add);
        command.addAll(List.of("-cp", classPath(script), ContractTest.className(script)));
        strings(alias.get("arguments")).forEach(command::add);
        command.addAll(use.words.subList(1, use.words.size()));
        return command;
    }

    private static Stream<String> strings(Object list) {
        return list == null ? Stream.of() : ((List<?>) list).stream().map(Object::toString);
    }

    // ---- The class path ----

    private static String classPath(Path script) throws Exception {
        Set<Path> sources = new LinkedHashSet<>();
        AloneTest.collect(script, sources);
        Set<String> dependencies = new TreeSet<>();
        for (Path source : sources) {
            ContractTest.header(source).stream()
                    .filter(line -> line.startsWith("//DEPS "))
                    .forEach(dependencies::add);
        }
        Path jar = folder.resolve(script.getFileName() + ".jar");
        if (Files.notExists(jar)) pack(sources, jar);
        return jar + File.pathSeparator + AloneTest.classPath(dependencies);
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
