package scripts.lib.cluster.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the class path from which nodes load the broker's classes. */
class BrokerJarsTest {
    /**
     * An exported jar contains the broker's classes or refers to their jars. The user may run it by a relative path,
     * but its nodes may be started later from another directory.
     */
    @Test
    void resolvesTheClassPathOfAnExportedJarToAbsolutePaths() {
        Path script = Path.of("lab.jar").toAbsolutePath();
        for (String argument :
                List.of("lab.jar", "./lab.jar", "../" + script.getParent().getFileName() + "/lab.jar")) {
            assertEquals(
                    List.of(script.toString()),
                    BrokerJars.beside(script, argument).toList(),
                    argument);
        }

        String classPath = "lab.jar" + File.pathSeparator + "lib/kafka.jar" + File.pathSeparator + "classes";
        Path library = Path.of("lib/kafka.jar").toAbsolutePath();
        assertEquals(
                List.of(library.toString()),
                BrokerJars.beside(script, classPath).toList());
    }
}
