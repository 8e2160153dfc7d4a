package support;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs Maven on kraft-lab itself, or on an example. */
public final class MavenBuild {
    /** {@code mvn package} writes the release JAR and its catalog to this directory. */
    public static final Path RELEASE = Repository.ROOT.resolve("target/release");

    public static final int TIMEOUT_MINUTES = 30;

    private MavenBuild() {}

    /** Aborts the test if Maven isn't installed. */
    public static TestCluster.Run run(String... arguments) throws IOException, InterruptedException {
        return runIn(Repository.ROOT, Map.of(), arguments);
    }

    /** Copies the Spring Boot example into a directory that doesn't exist yet, as a team would. */
    public static Path copyService(Path copy) throws IOException, InterruptedException {
        Examples.run("cp", "-R", "examples/spring-boot-service", copy.toString());
        return copy;
    }

    public static TestCluster.Run runIn(Path project, Map<String, String> variables, String... arguments)
            throws IOException, InterruptedException {
        assumeTrue(Terminal.has("mvn"), "Maven isn't installed");
        List<String> command = new ArrayList<>(List.of("mvn", "--batch-mode"));
        command.addAll(List.of(arguments));

        Path log = Files.createTempFile(TestCluster.HOME, "maven", ".log");
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putAll(variables);
        Process maven = builder.directory(project.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        if (!maven.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES)) {
            maven.descendants().forEach(ProcessHandle::destroyForcibly);
            maven.destroyForcibly().waitFor();
        }
        return new TestCluster.Run(maven.exitValue(), Files.readString(log), "");
    }
}
