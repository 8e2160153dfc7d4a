package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import support.ChildArchive;

/** Tests the detector in a child JVM, with each of its helpers and without any. */
@Tag("processes")
class BrokenPipeDetectorTest {
    /** Runs in the child JVM. It prints the detector's state. With an argument, it then waits for a broken pipe. */
    public static void main(String... args) throws Exception {
        PrintWriter out = new PrintWriter(System.out, true, UTF_8);
        BrokenPipeDetector detector = new BrokenPipeDetector(out, List.of(args).contains("json"));
        out.println(detector.isBroken());

        while (args.length > 0 && !detector.isBroken()) {
            Thread.sleep(20);
        }
    }

    /** The last two rows imitate a system without Perl whose tail isn't GNU's, and a system without any tool. */
    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"text, perl", "json, perl", "text, tail", "json, test false", "json, ''"})
    void exitsWithItsReader(String format, String tools, @TempDir Path bin) throws Exception {
        for (String tool : tools.split(" ")) {
            if (!tool.isEmpty()) {
                Files.createSymbolicLink(bin.resolve(tool.equals("false") ? "tail" : tool), findOnPath(tool));
            }
        }
        assumeTrue(!tools.equals("tail") || isGnuTail(), "this machine's tail isn't GNU's");

        List<String> command = new ArrayList<>(ChildArchive.java());
        command.addAll(List.of(BrokenPipeDetectorTest.class.getName(), format));
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().put("PATH", bin.toString());

        Process child = builder.start();
        try {
            assertEquals("false", child.inputReader().readLine().strip());
            assertFalse(child.waitFor(1, TimeUnit.SECONDS), "it exited although its reader is still there");

            child.getInputStream().close();
            assertTrue(child.waitFor(60, TimeUnit.SECONDS), "it keeps running without a reader");
            assertEquals(0, child.exitValue());
        } finally {
            child.destroy();
            try (Stream<Path> links = Files.list(bin)) {
                for (Path link : links.toList()) {
                    Files.delete(link);
                }
            }
        }
    }

    private static Path findOnPath(String tool) {
        Optional<Path> found = Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .map(directory -> Path.of(directory, tool))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(found.isPresent(), tool + " isn't installed");
        return found.get();
    }

    private static boolean isGnuTail() throws Exception {
        Process tail = new ProcessBuilder("tail", "--version")
                .redirectErrorStream(true)
                .start();
        return new String(tail.getInputStream().readAllBytes(), UTF_8).contains("GNU coreutils");
    }

    /** Python's subprocess.run reads stdout to the end before it reaps the child. This parent never reaps it. */
    @Test
    void closesStdoutBeforeParentReapsScript() throws Exception {
        List<String> command = new ArrayList<>(List.of("sh", "-c", "\"$@\" & exec sleep 120 > /dev/null", "parent"));
        command.addAll(ChildArchive.java());
        command.add(BrokenPipeDetectorTest.class.getName());

        Process parent = new ProcessBuilder(command).start();
        try {
            byte[] output = assertTimeoutPreemptively(
                    Duration.ofSeconds(60), () -> parent.getInputStream().readAllBytes());
            assertEquals("false\n", new String(output, UTF_8));
        } finally {
            parent.destroy();
        }
    }
}
