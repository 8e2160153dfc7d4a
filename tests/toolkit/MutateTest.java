package toolkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import support.Repository;
import support.TestCluster.Run;

/** Runs a copy of tests/mutate with a substitute for Maven, which writes a report and then misses the threshold. */
@Tag("processes")
class MutateTest {
    private static final String MAVEN = """
        #!/bin/sh
        mkdir -p target/mutation/verdict
        cat > target/mutation/verdict/mutations.csv <<END
        Rule.java,scripts.Rule,org.pitest.MathMutator,add,31,SURVIVED,none
        Rule.java,scripts.Rule,org.pitest.MathMutator,add,32,KILLED,scripts.RuleTest
        Rule.java,scripts.Rule,org.pitest.VoidMethodCallMutator,result,9,NO_COVERAGE,none
        END
        exit 1
        """;

    @TempDir
    Path root;

    private Run mutate(String name) throws Exception {
        Path script = Files.createDirectory(root.resolve("tests")).resolve("mutate");
        Files.copy(Repository.ROOT.resolve("tests/mutate"), script, StandardCopyOption.COPY_ATTRIBUTES);
        assertTrue(Files.writeString(root.resolve("mvn"), MAVEN).toFile().setExecutable(true));

        Path errors = root.resolve("errors");
        ProcessBuilder builder = new ProcessBuilder(script.toString(), name).redirectError(errors.toFile());
        builder.environment().put("PATH", root + File.pathSeparator + System.getenv("PATH"));
        Process process = builder.start();
        String out = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Run(process.waitFor(), out, Files.readString(errors));
    }

    @Test
    void listsTheSurvivorsEvenIfTheScoreIsTooLow() throws Exception {
        assertEquals(
                List.of(
                        "Survived: Rule.java:9 result, VoidMethodCallMutator (not covered)",
                        "Survived: Rule.java:31 add, MathMutator",
                        "Report: target/mutation/verdict/index.html"),
                mutate("verdict").exits(1).out().lines().toList());
    }

    @Test
    void namesAMisspelledPart() throws Exception {
        String errors = mutate("verdikt").exits(2).err();

        assertTrue(errors.startsWith("No class, package or part is named 'verdikt'."), errors);
    }
}
