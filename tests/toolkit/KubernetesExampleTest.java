package toolkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.cluster.embedded.BrokerJars;
import scripts.lib.core.cli.Cli;
import support.Repository;
import support.TestCluster;

/** Tests the parts of {@code examples/kubernetes} that need no cluster. */
class KubernetesExampleTest {
    private static final Path EXAMPLE = Repository.ROOT.resolve("examples/kubernetes");

    /** The pods use the image's Kafka libraries, which must be the version that perf is compiled against. */
    @Test
    void imageMatchesKafkaVersionOfScripts() throws Exception {
        String manifest = Files.readString(EXAMPLE.resolve("perf-job.yaml"));
        assertTrue(manifest.contains(" image: apache/kafka:" + BrokerJars.OWN + "\n"), manifest);
    }

    /** The tests' own image has the newest Java, so a run on Kubernetes wouldn't notice. This kubectl is a mock. */
    @Tag("nightly")
    @Test
    void perfIsBuiltForTheJavaOfTheOfficialImage(@TempDir Path directory) throws Exception {
        Path kubectl = Files.writeString(directory.resolve("kubectl"), """
            #!/usr/bin/env bash
            for argument; do
              [[ $argument != --from-file=* ]] || { cp "${argument#*=}/perf.jar" .; exit 1; }
            done
            """);
        assertTrue(kubectl.toFile().setExecutable(true));

        TestCluster.Run run = AloneTest.run(
                directory,
                "env",
                "PATH=" + directory + ":" + System.getenv("PATH"),
                EXAMPLE.resolve("load-test.sh").toString(),
                "--topic=t");

        assertTrue(Files.exists(directory.resolve("perf.jar")), run.toString());
        try (FileSystem jar = FileSystems.newFileSystem(directory.resolve("perf.jar"))) {
            ClassModel perf = ClassFile.of().parse(jar.getPath("scripts/PerfTest.class"));
            assertEquals(ClassFile.JAVA_25_VERSION, perf.majorVersion());
        }
    }

    /** No case has both valid options and options for perf, so none of them can reach the user's own cluster. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --pods 2             | Usage:
        --pods 0             | --pods needs a positive number.
        --pods=two           | --pods needs a positive number.
        --pods               | --pods needs a positive number.
        --cpu 1/2            | --cpu needs a quantity such as 2 or 500m.
        --ready-timeout 5m   | --ready-timeout needs a number of seconds.
        --start-delay -1     | --start-delay needs a number of seconds.
        --output /           | / already exists.
        --hdr-log=total.hlog | This script sets --hdr-log itself.
        """)
    void invalidOptionsAreRejected(String options, String message) throws Exception {
        List<String> command =
                new ArrayList<>(List.of(EXAMPLE.resolve("load-test.sh").toString()));
        command.addAll(List.of(options.split(" ")));

        Process script = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(script.getInputStream().readAllBytes(), UTF_8);

        assertEquals(Cli.USAGE, script.waitFor(), output);
        assertTrue(output.startsWith(message), output);
    }
}
