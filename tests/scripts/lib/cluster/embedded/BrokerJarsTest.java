package scripts.lib.cluster.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests where nodes find the broker's classes. */
class BrokerJarsTest {
    /** An exported jar has them, or names their jars. It may be called as ./lab.jar, and its nodes be started later. */
    @Test
    void anExportedScriptIsFoundFromEachFolder() {
        Path script = Path.of("lab.jar").toAbsolutePath();
        for (String typed :
                List.of("lab.jar", "./lab.jar", "../" + script.getParent().getFileName() + "/lab.jar")) {
            assertEquals(
                    List.of(script.toString()), BrokerJars.beside(script, typed).toList(), typed);
        }
        String libraries = "lab.jar" + File.pathSeparator + "lib/kafka.jar" + File.pathSeparator + "classes";
        Path library = Path.of("lib/kafka.jar").toAbsolutePath();
        assertEquals(
                List.of(library.toString()),
                BrokerJars.beside(script, libraries).toList());
    }
}
