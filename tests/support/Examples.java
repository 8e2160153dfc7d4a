package support;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Builds and runs the programs in examples/. */
public final class Examples {
    /** The script in examples/published-bugs, and the versions of its library with and without the bug. */
    public record PublishedBug(String script, String affected, String fixed) {}

    public static final List<PublishedBug> PUBLISHED_BUGS = List.of(
            new PublishedBug("SpringRollback.java", "4.0.5", "4.0.6"),
            new PublishedBug("SpringRetry.java", "4.1.0", "4.1.1"),
            new PublishedBug("ConnectTransform.java", "3.8.1", "4.0.0"),
            new PublishedBug("FlinkSink.java", "3.2.0-1.19", "3.3.0-1.19"),
            new PublishedBug("StreamsTable.java", "2.7.0", "2.7.1"),
            new PublishedBug("ConsumerRebalance.java", "3.2.1", "3.2.3"));

    public static final Path SARAMA = Path.of("/usr/share/gocode/src/github.com/Shopify/sarama");

    private Examples() {}

    /** Returns the JBang scripts in the directories, which are relative to examples/. */
    public static List<Path> scripts(String... directories) throws IOException {
        List<Path> scripts = new ArrayList<>();
        for (String directory : directories) {
            try (Stream<Path> files =
                    Files.walk(Repository.ROOT.resolve("examples").resolve(directory))) {
                for (Path file : files.filter(path -> path.toString().endsWith(".java"))
                        .sorted()
                        .toList()) {
                    if (Files.readString(file).contains("//DEPS ")) {
                        scripts.add(file);
                    }
                }
            }
        }
        return scripts;
    }

    static void downloadPublishedBugs() throws IOException, InterruptedException {
        for (PublishedBug bug : PUBLISHED_BUGS) {
            for (String version : List.of(bug.affected, bug.fixed)) {
                run("./jbang", "build", "-Dversion=" + version, "examples/published-bugs/" + bug.script);
            }
        }
        for (String version : List.of("4.1.0", "4.2.1")) {
            run("./jbang", "build", "-Dversion=" + version, "examples/published-bugs/SpringAsyncStall.java");
        }
    }

    static void downloadFrameworks() throws IOException, InterruptedException {
        download("frameworks");
        run("./jbang", "build", "-Dversion=5.0.0-2.2", "-Dflink=2.2.1", "examples/published-bugs/FlinkSink.java");
        run("npm", "install", "--prefix", "examples/frameworks", "--no-package-lock", "--no-audit");
        run("npm", "install", "--prefix", "examples/frameworks/schemas", "--no-package-lock", "--no-audit");
    }

    static void download(String directory) throws IOException, InterruptedException {
        for (Path script : scripts(directory)) {
            run("./jbang", "build", script.toString());
        }
    }

    /** Runs a command in the repository's root, and returns its stdout. It must succeed. */
    public static String run(String... command) throws IOException, InterruptedException {
        Path errors = Files.createTempFile(TestCluster.HOME, "example", ".err");
        Process process = new ProcessBuilder(command)
                .directory(Repository.ROOT.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectError(errors.toFile())
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(String.join(" ", command) + " failed: " + output + Files.readString(errors));
        }
        return output;
    }

    /** Runs the go command with Debian's libraries. */
    public static String go(String... arguments) throws IOException, InterruptedException {
        Stream<String> go = Stream.of("env", "GO111MODULE=off", "GOPATH=/usr/share/gocode", "go");
        return run(Stream.concat(go, Stream.of(arguments)).toArray(String[]::new));
    }

    /** Skips the test unless Debian's Python has the module. */
    public static void assumePythonModule(String name) {
        assumeTrue(
                Files.exists(Path.of("/usr/lib/python3/dist-packages", name)),
                "/usr/bin/python3 lacks the module " + name);
    }
}
