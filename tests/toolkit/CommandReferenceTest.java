package toolkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import support.ChildArchive;
import support.Repository;

/** Checks that docs/reference/commands.md is up to date. With {@code GOLDEN=write}, it rewrites the page. */
class CommandReferenceTest {
    private static final long CHILD_TIMEOUT_MINUTES = 3;

    @Test
    void pageIsUpToDate() throws Exception {
        Path page = Repository.ROOT.resolve(CommandReference.PAGE);
        String generated = CommandReference.generate();
        if ("write".equals(System.getenv("GOLDEN"))) {
            Files.writeString(page, generated);
        }

        assertIterableEquals(
                generated.lines().toList(),
                Files.readAllLines(page),
                CommandReference.PAGE + " is out of date. Run 'GOLDEN=write ./jbang test CommandReferenceTest'.");
    }

    @Test
    void commonOptionsAppearOnce() throws Exception {
        long count = CommandReference.generate()
                .lines()
                .filter(line -> line.startsWith("  -v, --verbose"))
                .count();

        assertEquals(1, count);
    }

    @Test
    void pageIsTheSameInAnotherEnvironment(@TempDir Path directory) throws Exception {
        Path page = directory.resolve("commands.md");
        Path log = directory.resolve("child.log");
        List<String> command = new ArrayList<>(ChildArchive.java());
        command.addAll(List.of(
                "-Duser.home=" + directory, "-Duser.name=other", getClass().getName(), page.toString()));

        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment()
                .putAll(Map.of(
                        "KRAFT_LAB_HOME", directory.resolve("lab").toString(),
                        "KAFKA_BOOTSTRAP", "localhost:1",
                        "KAFKA_COMMAND_CONFIG",
                                directory.resolve("client.properties").toString(),
                        "COLUMNS", "40",
                        "CLICOLOR_FORCE", "1"));
        Process child = builder.start();
        try {
            assertTrue(child.waitFor(CHILD_TIMEOUT_MINUTES, TimeUnit.MINUTES), "The child JVM didn't exit.");
        } finally {
            child.destroyForcibly();
        }

        assertEquals(0, child.exitValue(), Files.readString(log));
        assertIterableEquals(CommandReference.generate().lines().toList(), Files.readAllLines(page));
    }

    /** Runs in the child JVM, and writes the page to the given file. */
    public static void main(String... args) throws Exception {
        Files.writeString(Path.of(args[0]), CommandReference.generate(), UTF_8);
    }
}
