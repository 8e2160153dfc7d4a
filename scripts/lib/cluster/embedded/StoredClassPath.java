package scripts.lib.cluster.embedded;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.core.os.OwnFiles;

/**
 * The brokers' class path, stored as an argument file for java. A CDS archive fits only one class path, so all commands
 * use the first one for as long as its jars are unchanged. The release JAR keeps its path when it is upgraded, and may
 * then contain another Kafka version.
 */
final class StoredClassPath {
    private final Path file;
    private final Path jarStates;

    StoredClassPath(Path file) {
        this.file = file;
        jarStates = file.resolveSibling(file.getFileName() + ".jars");
    }

    /** Earlier releases didn't record the state of the jars, but their jars had a version in the name. */
    boolean isUsable() throws IOException {
        List<File> jars = jars();
        if (jars.isEmpty() || !jars.stream().allMatch(File::exists)) {
            return false;
        }
        return Files.notExists(jarStates) || Files.readString(jarStates).equals(describe(jars));
    }

    /** @param argument the class path as {@link BrokerJars#argument} returns it */
    void replace(String argument) throws IOException {
        OwnFiles.replace(file, argument);
        OwnFiles.replace(jarStates, describe(jars()));
    }

    private List<File> jars() throws IOException {
        String classPath = Files.exists(file) ? Files.readString(file).replaceAll("-cp \"|\"\\s*", "") : "";
        return Stream.of(classPath.split(File.pathSeparator))
                .filter(jar -> !jar.isEmpty())
                .map(File::new)
                .toList();
    }

    /** The JVM rejects an archive if the size or the modification time of a jar has changed. */
    private static String describe(List<File> jars) {
        return jars.stream()
                .map(jar -> jar.length() + " " + jar.lastModified() + " " + jar + "\n")
                .collect(Collectors.joining());
    }
}
