package toolkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.crashtest.input.schema.CodecLibraries;
import scripts.crashtest.input.schema.SchemaFormat;
import support.Repository;
import support.TestCluster;

/** The result of {@code tests/Compile.java}. It is slow, so all tests share one run. */
final class Compilation {
    private static Compilation shared;

    /** The warnings and errors, or an empty string if there are none. */
    final String findings;

    /** For each source file, the files that it needs to compile, including itself. */
    final Map<Path, Set<Path>> needs = new HashMap<>();

    static synchronized Compilation ofAll() throws Exception {
        if (shared == null) {
            shared = new Compilation();
        }
        return shared;
    }

    private Compilation() throws Exception {
        Path pairs = TestCluster.HOME.resolve("needs");
        Path err = TestCluster.HOME.resolve("compile.err");
        Process process = new ProcessBuilder("./jbang", "tests/Compile.java", libraries(), pairs.toString())
                .directory(Repository.ROOT.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectError(err.toFile())
                .start();

        findings = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), () -> findings + err);

        for (String pair : Files.readAllLines(pairs)) {
            String[] sources = pair.split(" ");
            needs.computeIfAbsent(Repository.ROOT.resolve(sources[0]), source -> new HashSet<>())
                    .add(Repository.ROOT.resolve(sources[1]));
        }
    }

    /**
     * Returns the jars on the tests' class path and those for the codecs and the formatter, without the jar of the
     * scripts and tests.
     */
    static String libraries() throws Exception {
        Path testJar = Path.of(Compilation.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        String ofCodecs = Stream.of(SchemaFormat.AVRO, SchemaFormat.PROTOBUF)
                .flatMap(format -> CodecLibraries.jars(format).stream())
                .map(File::toString)
                .collect(Collectors.joining(File.pathSeparator));
        String ofFormatter = AloneTest.classPath(ContractTest.header(Path.of("generators/Format.java")).stream()
                .filter(line -> line.startsWith("//DEPS "))
                .collect(Collectors.toSet()));
        String ofTests = System.getProperty("java.class.path");
        return Stream.of(ofTests, ofCodecs, ofFormatter)
                .flatMap(classPath -> Stream.of(classPath.split(File.pathSeparator)))
                .filter(jar -> !Path.of(jar).toAbsolutePath().equals(testJar))
                .collect(Collectors.joining(File.pathSeparator));
    }
}
