package toolkit;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.*;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.util.*;
import java.util.regex.*;
import java.util.stream.*;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.utils.internals.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.lib.cluster.embedded.BrokerJars;
import scripts.lib.core.cli.Jvm;
import support.Jdks;
import support.Repository;
import support.TestOrder;

/** Proves that compared commands run with the same JVM options, and that no JVM warns about native code. */
@Tag("slow")
@Order(TestOrder.LONG)
class JvmOptionsTest {
    private static final String NATIVE = "--enable-native-access=ALL-UNNAMED";

    private static List<?> options(String alias) throws IOException {
        Map<?, ?> catalog = JSON.std.mapFrom(Files.readString(Repository.ROOT.resolve("jbang-catalog.json")));
        Map<?, ?> found = (Map<?, ?>) ((Map<?, ?>) catalog.get("aliases")).get(alias);
        return (List<?>) found.get("runtime-options");
    }

    /** Their figures must be comparable, and each of them is several times slower over TLS without C2. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "perf-test",
                "consumer-perf",
                "find-max-rate",
                "compare-settings",
                "resilient-producer",
                "resilient-consumer",
                "witness",
                "check-delivery",
                "check-processing",
                "check-topic",
                "check-replicas"
            })
    void everyCommandThatMovesManyRecordsHasTheOptionsOfPerf(String alias) throws Exception {
        assertEquals(options("perf"), options(alias));
    }

    /**
     * The lab shares a laptop with three brokers, and its large records don't need as much space between collections.
     */
    @Test
    void theLabDiffersFromPerfOnlyInASmallerYoungGeneration() throws Exception {
        List<String> expected = options("perf").stream()
                .map(option -> option.toString().replaceFirst("NewSize=.*", "NewSize=96m"))
                .toList();

        assertEquals(expected, options("lab"));
    }

    @Test
    void thePodsOfALoadTestHaveTheOptionsOfPerf() throws Exception {
        String manifest = Files.readString(Repository.ROOT.resolve("examples/kubernetes/perf-job.yaml"));

        assertEquals(
                options("perf"),
                Pattern.compile("-X[^\\s']+")
                        .matcher(manifest)
                        .results()
                        .map(MatchResult::group)
                        .toList());
    }

    /** A JVM silently ignores an option that it doesn't know, so this asks for the effect, even with one core. */
    @Test
    void perfHasC2AndTheDefaultMaximumHeapOnEveryInstalledJvm() throws Exception {
        List<String> options = options("perf").stream().map(Object::toString).toList();
        String printFlags = "-XX:ActiveProcessorCount=1 -XX:+PrintFlagsFinal";

        for (Path jvm : Jdks.byVersion().values()) {
            String ours = printVersion(jvm, options, printFlags).err();
            String defaults = printVersion(jvm, List.of(), printFlags).out();

            assertEquals("4", flag(ours, "TieredStopAtLevel"), jvm.toString());
            assertEquals("true", flag(ours, "UseG1GC"), jvm.toString());
            assertEquals("0", flag(ours, "G1ExpandByPercentOfAvailable"), jvm.toString());

            // G1 rounds the maximum up to whole regions.
            long maxHeapBytes = Long.parseLong(flag(ours, "MaxHeapSize"));
            assertTrue(maxHeapBytes >= Long.parseLong(flag(defaults, "MaxHeapSize")), jvm + ": " + maxHeapBytes);
        }
    }

    private static String flag(String flags, String name) {
        Matcher value = Pattern.compile(" " + name + " += (\\S+)").matcher(flags);
        assertTrue(value.find(), "The JVM has no flag " + name + ".");
        return value.group(1);
    }

    /**
     * JAVA_TOOL_OPTIONS is often set for all JVMs of a machine. A JVM doesn't start if it has two collectors, or an
     * initial heap that is larger than the maximum.
     */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "-XX:+UseG1GC",
                "-XX:+UseSerialGC",
                "-XX:+UseParallelGC",
                "-XX:+UseZGC",
                "-XX:+UseShenandoahGC",
                "-Xmx128m",
                "-Xmx64m",
                "-Xms64m"
            })
    void everyInstalledJvmStartsWithOurOptionsAndTheUsers(String usersOption) throws Exception {
        Map<?, ?> catalog = JSON.std.mapFrom(Files.readString(Repository.ROOT.resolve("jbang-catalog.json")));
        Set<List<String>> all = new HashSet<>(Set.of(Jvm.LIGHTWEIGHT_OPTIONS));
        for (Object alias : ((Map<?, ?>) catalog.get("aliases")).keySet()) {
            List<?> options = options(alias.toString());
            if (options != null) all.add(options.stream().map(Object::toString).toList());
        }
        for (Path jvm : Jdks.byVersion().values()) {
            // Some builds of the JDK have no Shenandoah.
            if (printVersion(jvm, List.of(), usersOption).code() != 0) {
                continue;
            }
            for (List<String> options : all) {
                ContractTest.Ended ended = printVersion(jvm, options, usersOption);
                assertEquals(0, ended.code(), jvm + " " + options + ": " + ended);
                assertEquals("", ended.out(), "a warning on stdout would damage --json: " + jvm + " " + options);
            }
        }
    }

    /** Without large pages in the system, the first option gives a warning. The second one prints a line anywhere. */
    @Test
    void noCommandHasAMessageOfTheJvmOnStdout() throws Exception {
        String talkative = "-XX:+UseLargePages -XX:+PrintCommandLineFlags -Xlog:gc";
        Set<List<String>> sets = new HashSet<>();
        for (ContractTest.Alias alias : ContractTest.scripts()) {
            sets.add(options(alias.name()).stream().map(Object::toString).toList());
        }

        for (Path jvm : Jdks.byVersion().values()) {
            assertNotEquals("", printVersion(jvm, List.of(), talkative).out());
            for (List<String> options : sets) {
                assertEquals("", printVersion(jvm, options, talkative).out(), jvm + " " + options);
            }
        }
    }

    /**
     * By default, the initial heap is 1/64 of the machine's memory. The collector lets garbage fill it, so a
     * long run would need more memory on a larger machine. A short benchmark doesn't show this.
     */
    @ParameterizedTest
    @CsvSource({"perf, 224", "lab, 160", "crash-test, 160"})
    void aLongLoadStartsWithASmallHeapOnALargeMachine(String alias, int limitMebibytes) throws Exception {
        Path jvm = Path.of(System.getProperty("java.home"));
        List<String> options = options(alias).stream().map(Object::toString).toList();

        ContractTest.Ended ended = printVersion(jvm, options, "-XX:MaxRAM=32g -XX:+PrintFlagsFinal");

        Matcher initialHeap = Pattern.compile(" InitialHeapSize += ([0-9]+)").matcher(ended.err());
        assertTrue(initialHeap.find(), ended.err());
        long mebibytes = Long.parseLong(initialHeap.group(1)) / (1024 * 1024);
        assertTrue(mebibytes <= limitMebibytes, alias + " starts with a heap of " + mebibytes + " MiB");
    }

    private static ContractTest.Ended printVersion(Path jvm, List<String> options, String usersOption)
            throws Exception {
        List<String> command = new ArrayList<>(List.of(jvm.resolve("bin/java").toString()));
        command.addAll(options);
        command.add("-version");
        ProcessBuilder java = new ProcessBuilder(command);
        java.environment().put("JAVA_TOOL_OPTIONS", usersOption);

        // The flags don't fit into a pipe, so they would block the JVM while stdout is being read.
        Path err = Files.createTempFile("jvm", ".err");
        try {
            Process process = java.redirectError(err.toFile()).start();
            String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new ContractTest.Ended(process.waitFor(), out, Files.readString(err));
        } finally {
            Files.delete(err);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "create-topic, CreateTopic",
        "perf, PerfTest",
        "find-controller, FindController",
        "kill-node, KillNode",
        "watch-isr, WatchIsr",
        "resilient-producer, ResilientProducer"
    })
    void aCopiedScriptHasTheOptionsOfItsAlias(String alias, String script) throws Exception {
        List<String> own = Files.readAllLines(Repository.ROOT.resolve("scripts/" + script + ".java")).stream()
                .filter(line -> line.startsWith("//RUNTIME_OPTIONS -X") && !line.contains("VerifySharedSpaces"))
                .flatMap(line -> Stream.of(line.split(" ")).skip(1))
                .toList();

        assertEquals(options(alias), own);
    }

    /** JBang puts JBANG_JAVA_OPTIONS after the options in a script's header. */
    @Test
    void aCopyOfPerfStartsIfTheUserSelectsAnotherCollector() throws Exception {
        List<String> options = Stream.concat(
                        options("perf").stream().map(Object::toString), Stream.of("-XX:+UseSerialGC"))
                .toList();

        ContractTest.Ended ended = printVersion(Path.of(System.getProperty("java.home")), options, "-Dunused=1");

        assertEquals(0, ended.code(), ended.err());
    }

    /** Collects the script and all sources that it is built from. */
    private static Set<Path> closure(Path script, Set<Path> into) throws IOException {
        if (!into.add(script)) return into;
        for (String line : Files.readAllLines(script)) {
            if (!line.startsWith("//SOURCES ")) continue;
            for (String name : line.substring(10).trim().split(" +"))
                closure(script.resolveSibling(name).normalize(), into);
        }
        return into;
    }

    @Test
    void whatSendsOrReadsRecordsMayLoadNativeCode() throws Exception {
        Pattern client = Pattern.compile("new KafkaProducer<|new KafkaConsumer<");
        List<String> checked = new ArrayList<>();
        for (ContractTest.Alias alias : ContractTest.scripts()) {
            StringBuilder text = new StringBuilder();
            for (Path part : closure(Repository.ROOT.resolve(alias.file()), new LinkedHashSet<>()))
                text.append(Files.readString(part));
            if (!client.matcher(text).find()) continue;
            checked.add(alias.name());
            assertTrue(text.indexOf("\n//RUNTIME_OPTIONS " + NATIVE + "\n") > 0, alias + " would warn on newer JVMs");
        }
        assertTrue(
                checked.containsAll(
                        List.of("perf", "resilient-producer", "check-delivery", "probe", "lab", "find-max-rate")),
                checked.toString());
    }

    /** Compresses and decompresses in its own JVM. */
    public static void main(String... args) throws Exception {
        for (Compression compression : List.of(
                Compression.zstd().build(),
                Compression.snappy().build(),
                Compression.lz4().build())) {
            ByteBufferOutputStream bytes = new ByteBufferOutputStream(1000);
            try (OutputStream out = compression.wrapForOutput(bytes, (byte) 2)) {
                out.write(new byte[500]);
            }
            ByteBuffer buffer = bytes.buffer();
            buffer.flip();
            try (InputStream in = compression.wrapForInput(buffer, (byte) 2, BufferSupplier.create())) {
                System.out.println(in.readAllBytes().length);
            }
        }
    }

    /** The repository is an empty directory, so the download fails before anything starts. */
    @ParameterizedTest
    @ValueSource(strings = {"Cluster", "Lab", "CrashTest"})
    void aScriptThatDownloadsLibrariesHasNoWarningOfTheJvm(String script, @TempDir Path directory) throws Exception {
        List<String> command = new ArrayList<>(List.of("env", "COURSIER_REPOSITORIES=" + directory.toUri()));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        Files.readAllLines(Repository.ROOT.resolve("scripts/" + script + ".java")).stream()
                .filter(line -> line.startsWith("//RUNTIME_OPTIONS "))
                .forEach(line -> command.add(line.substring("//RUNTIME_OPTIONS ".length())));
        command.addAll(List.of(Jvm.ONLY_C1, "-cp", System.getProperty("java.class.path"), Download.class.getName()));

        String err = AloneTest.run(directory, command.toArray(String[]::new)).err();

        assertTrue(err.contains("Couldn't download Kafka 0.0.1"), err);
        assertFalse(err.contains("WARNING"), err);
    }

    static final class Download {
        public static void main(String... args) {
            BrokerJars.classPath("0.0.1");
        }
    }

    private static ContractTest.Ended compress(Path jvm, String... options) throws Exception {
        List<String> command = new ArrayList<>(List.of(jvm.resolve("bin/java").toString()));
        command.addAll(List.of(options));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), JvmOptionsTest.class.getName()));
        Path err = Files.createTempFile("native", ".err");
        try {
            Process p = new ProcessBuilder(command).redirectError(err.toFile()).start();
            String out = new String(p.getInputStream().readAllBytes(), "UTF-8");
            return new ContractTest.Ended(p.waitFor(), out, Files.readString(err));
        } finally {
            Files.delete(err);
        }
    }

    @Test
    void compressionWarnsOfNothingOnAnyInstalledJvm() throws Exception {
        for (Path jvm : Jdks.byVersion().values()) {
            assertEquals(new ContractTest.Ended(0, "500\n500\n500\n", ""), compress(jvm, NATIVE), jvm.toString());
            assertTrue(compress(jvm).err().contains(NATIVE), "Without the option, " + jvm + " must warn.");
        }
    }
}
