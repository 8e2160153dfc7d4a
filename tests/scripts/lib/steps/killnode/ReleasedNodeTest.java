package scripts.lib.steps.killnode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.cluster.embedded.LocalCluster;
import scripts.lib.cluster.embedded.NodeFileTest;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.LocalProcess;
import scripts.lib.core.util.ExitCodes.Exit;
import support.MacOsImitation;
import support.Repository;

/** kill-node and the library must agree on whether a process is the node of a released node.json. */
@Tag("processes")
class ReleasedNodeTest {
    private static final int CLOCK_STEP_SECONDS = 10;

    @TempDir
    Path directory;

    private Path node;
    private Process process;

    @AfterEach
    void stopProcess() {
        if (process != null) {
            process.destroyForcibly();
        }
    }

    private Map<String, Object> copyNode(String release) throws Exception {
        node = Files.createDirectory(directory.resolve("kafka01"));
        try (Stream<Path> files =
                Files.list(Repository.ROOT.resolve("tests/released/" + release + "/cluster/kafka01"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, node.resolve(file.getFileName()));
            }
        }
        Files.setPosixFilePermissions(node, PosixFilePermissions.fromString("rwxr-xr-x"));
        return JSON.std.mapFrom(node.resolve("node.json").toFile());
    }

    /** Returns whether kill-node and the library each take the process for the node. */
    public static final class Opinions implements Function<Path, List<Boolean>> {
        @Override
        public List<Boolean> apply(Path node) {
            try {
                return List.of(
                        new NodeProcess(node).state() == Target.State.RUNNING,
                        new LocalCluster(node.getParent()).node(1).process().isPresent());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "829ca37, true, true, true, true",
        "829ca37, true, false, true, true",
        "829ca37, true, true, false, false",
        "829ca37, false, false, true, true",
        "829ca37, false, true, false, true",
        "829ca37, false, false, false, false",
        "dab7af2, true, true, false, true",
        "dab7af2, true, false, true, false",
        "dab7af2, false, true, false, true",
        "dab7af2, false, false, true, false"
    })
    void bothRecognizeTheSameProcess(
            String release, boolean hasProc, boolean hasSameStart, boolean hasSameCommand, boolean isNode)
            throws Exception {
        assumeTrue(!hasProc || Files.exists(Path.of("/proc/self/stat")), "This system has no /proc.");
        Map<String, Object> fields = copyNode(release);
        List<String> command = List.of("sh", "-c", "echo; read line", LocalProcess.NODE + node);
        process = new ProcessBuilder(command).start();
        process.inputReader().readLine();

        int offset = hasSameStart ? 0 : CLOCK_STEP_SECONDS;
        fields.put("pid", process.pid());
        fields.put(
                "started",
                process.info().startInstant().orElseThrow().plusSeconds(offset).toString());
        if (hasSameCommand) {
            fields.put("command", command);
        }
        if (hasProc && fields.containsKey("startTicks")) {
            fields.put("startTicks", LocalProcess.startTicks(process.pid()) + offset);
            fields.put("bootId", LocalProcess.bootId());
        }
        NodeFileTest.writeNode(node.resolve("node.json"), fields);

        assertEquals(List.of(isNode, isNode), hasProc ? new Opinions().apply(node) : askWithoutProc());
    }

    @Test
    void aProgramThatOnlyOpensTheNodesSettingsIsNotTheNode() throws Exception {
        Map<String, Object> fields = copyNode("829ca37");
        process = new ProcessBuilder("cat", "-").start();
        fields.put("pid", process.pid());
        fields.put("command", List.of("java", LocalProcess.NODE + node, "kafka.Kafka", "-"));
        NodeFileTest.writeNode(node.resolve("node.json"), fields);

        assertEquals(List.of(false, false), new Opinions().apply(node));
    }

    /** Whatever the umask is, nobody else may choose the process that gets the node's signals. */
    @Test
    void aRewrittenNodeFileIsWritableOnlyByItsOwner() throws Exception {
        NodeFileTest.writeNode(directory.resolve("kafka01/node.json"), copyNode("dab7af2"));
        Path draft = Files.createFile(node.resolve("node.json.new"));
        Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString("rw-rw-rw-"));

        new NodeProcess(node).recordFault(null);

        assertEquals(
                "rw-r--r--", PosixFilePermissions.toString(Files.getPosixFilePermissions(node.resolve("node.json"))));
    }

    private Object askWithoutProc() throws Exception {
        Object opinions =
                MacOsImitation.loadWithoutProc(Opinions.class).getConstructor().newInstance();
        return Function.class.getMethod("apply", Object.class).invoke(opinions, node);
    }

    /** Only in a directory that kraft-lab has made is the group's write access known to come from the umask. */
    @ParameterizedTest
    @CsvSource({"829ca37, .kraft-lab-node", "dab7af2, .kraft-lab"})
    void theStepReadsTheMarkerOfAGroupWritableDirectory(String release, String marker) throws Exception {
        NodeFileTest.writeNode(directory.resolve("kafka01/node.json"), copyNode(release));
        Set<PosixFilePermission> shared = PosixFilePermissions.fromString("rwxrwxr-x");

        Files.setPosixFilePermissions(node, shared);
        new NodeProcess(node);
        assertFalse(Files.getPosixFilePermissions(node).contains(PosixFilePermission.GROUP_WRITE));

        Files.writeString(node.resolve(marker), "Somebody else's file");
        Files.setPosixFilePermissions(node, shared);
        assertEquals(Cli.REFUSED, assertThrows(Exit.class, () -> new NodeProcess(node)).code);
    }
}
