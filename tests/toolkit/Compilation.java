package toolkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.nio.file.*;
import java.util.*;
import java.util.stream.*;
import support.Repository;
import support.TestCluster;

/** What {@code tests/Compile.java} says of all sources. It takes long, so the tests that ask share one run. */
final class Compilation {
    private static Compilation only;

    final String findings;
    /** The sources that each source needs, itself among them. */
    final Map<Path, Set<Path>> needs = new HashMap<>();

    static synchronized Compilation ofAll() throws Exception {
        if (only == null) {
            only = new Compilation();
        }
        return only;
    }

    private Compilation() throws Exception {
        Path pairs = TestCluster.HOME.resolve("needs"), err = TestCluster.HOME.resolve("compile.err");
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

    /** Returns the jars on the tests' class path, without the scripts' own classes. */
    private static String libraries() throws Exception {
        Path own = Path.of(Compilation.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(jar -> !Path.of(jar).toAbsolutePath().equals(own))
                .collect(Collectors.joining(File.pathSeparator));
    }
}
