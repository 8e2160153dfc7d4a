package scripts.lib.cluster.embedded;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredClassPathTest {
    @TempDir
    Path directory;

    @Test
    void aJarThatWasReplacedInPlaceMakesItUnusable() throws Exception {
        Path jar = Files.writeString(directory.resolve("kraft-lab.jar"), "a release");
        StoredClassPath classPath = new StoredClassPath(directory.resolve("kafka.args"));
        assertFalse(classPath.isUsable());

        classPath.replace("-cp \"" + jar + "\"\n");
        assertTrue(classPath.isUsable());

        Files.writeString(jar, "a later release");
        assertFalse(classPath.isUsable());
    }

    @Test
    void theFileOfAnEarlierReleaseIsUsableWhileItsJarsExist() throws Exception {
        Path jar = Files.createFile(directory.resolve("kafka-4.4.0.jar"));
        Path file = Files.writeString(directory.resolve("kafka.args"), "-cp \"" + jar + "\"\n");
        assertTrue(new StoredClassPath(file).isUsable());

        Files.delete(jar);
        assertFalse(new StoredClassPath(file).isUsable());
    }
}
