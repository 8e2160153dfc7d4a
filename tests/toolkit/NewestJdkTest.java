package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import support.Jdks;
import support.Repository;
import support.TestCluster;

/** JBang compiles a script with the user's JDK, which prints a note about any API that it has deprecated. */
@Tag("slow")
@Tag("processes")
class NewestJdkTest {
    @Test
    void theScriptsCompileWithoutARemark(@TempDir Path directory) throws Exception {
        List<String> sources;
        try (Stream<Path> files = Files.walk(Repository.ROOT.resolve("scripts"))) {
            sources = files.filter(file -> file.toString().endsWith(".java"))
                    .map(file -> Repository.ROOT.relativize(file).toString())
                    .toList();
        }
        Path list = Files.write(directory.resolve("sources"), sources);

        TestCluster.Run javac = AloneTest.run(
                Repository.ROOT,
                Jdks.newest().resolve("bin/javac").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-encoding",
                "UTF-8",
                "-proc:none",
                "-Xlint:deprecation,removal",
                "--class-path=" + Compilation.libraries(),
                "-d",
                directory.toString(),
                "@" + list);

        assertEquals("", javac.exits(0).out() + javac.err());
    }
}
