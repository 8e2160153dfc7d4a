import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The clone that contains the working directory. The generators' paths are all relative to its root. */
record Checkout(Path root) {
    private static final Path WORKING_DIRECTORY = Path.of("").toAbsolutePath();

    static Optional<Checkout> find() {
        return Stream.iterate(WORKING_DIRECTORY, Objects::nonNull, Path::getParent)
                .filter(directory -> Files.isRegularFile(directory.resolve("generators/Format.java")))
                .findFirst()
                .map(Checkout::new);
    }

    boolean isWorkingDirectory() {
        return root.equals(WORKING_DIRECTORY);
    }

    /** A JVM can't change its working directory, so this starts another one in the root. Returns its exit code. */
    int runInRoot(Class<?> program, List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), program.getName()));
        command.addAll(arguments);
        return new ProcessBuilder(command)
                .directory(root.toFile())
                .inheritIO()
                .start()
                .waitFor();
    }
}
