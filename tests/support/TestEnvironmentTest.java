package support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import scripts.lib.core.cli.Jvm;

/** Checks the environment that the current runner provides, and that pom.xml agrees with the lanes. */
class TestEnvironmentTest {
    @Test
    void stdinIsEmpty() {
        assertTimeoutPreemptively(TestCluster.PATIENCE, () -> assertEquals(-1, System.in.read()));
    }

    @Test
    void theDevelopersVariablesAreRemoved() throws IOException {
        TestEnvironment.REMOVED_VARIABLES.forEach(
                name -> assertFalse(System.getenv().containsKey(name), name));
        assertEquals(TestEnvironment.REMOVED_VARIABLES, wordsInPom("excludedEnvironmentVariables"));
    }

    @Test
    void mavenUsesTheJvmOptionsOfALane() throws IOException {
        List<String> options = wordsInPom("argLine");

        assertTrue(options.containsAll(Jvm.LIGHTWEIGHT_OPTIONS), options.toString());
    }

    @Test
    void everyResourceOfTheTestsIsOnTheClassPath() throws IOException {
        for (String line : Files.readAllLines(Repository.ROOT.resolve("tests/AllTests.java"))) {
            if (line.startsWith("//FILES ")) {
                assertNotNull(ClassLoader.getSystemResource(line.replaceAll("//FILES |=.*", "")), line);
            }
        }
    }

    private static List<String> wordsInPom(String element) throws IOException {
        String pom = Files.readString(Repository.ROOT.resolve("pom.xml"));
        String text = pom.replaceFirst("(?s).*<%1$s>(.*)</%1$s>.*".formatted(element), "$1");
        return List.of(text.strip().split("[,\\s]+"));
    }
}
