package toolkit;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import support.Repository;

/** JBang merges the headers of all included sources, and applies them with any JDK on any system. */
class ScriptHeadersTest {
    private static List<String> directives(String names, String... directories) throws Exception {
        List<String> found = new ArrayList<>();
        for (String directory : directories) {
            try (Stream<Path> files = Files.walk(Repository.ROOT.resolve(directory))) {
                for (Path file :
                        files.filter(path -> path.toString().endsWith(".java")).toList()) {
                    Files.readAllLines(file).stream()
                            .filter(line -> line.matches("//(" + names + ") .*"))
                            .forEach(found::add);
                }
            }
        }
        return found;
    }

    /** On Windows, JBang passes a long command in a file, in which javac rejects -J. */
    @Test
    void noHeaderHasAnOptionForTheCompilersJvm() throws Exception {
        List<String> options = directives("JAVAC_OPTIONS|COMPILE_OPTIONS", "scripts", "tests", "bench", "examples");

        assertEquals(
                List.of(), options.stream().filter(line -> line.contains(" -J")).toList());
        assertFalse(
                Files.readString(Repository.ROOT.resolve("jbang-catalog.json")).contains("compile-options"));
    }

    @Test
    void theScriptsNeedOnlyOptionsWithWhichEveryJvmStarts() throws Exception {
        String catalog = Files.readString(Repository.ROOT.resolve("jbang-catalog.json"));

        // The next test checks the catalog's options.
        assertEquals(
                Set.of(
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-XX:+VerifySharedSpaces",
                        "-XX:-AutoCreateSharedArchive",
                        "-XX:SharedArchiveFile",
                        "-XX:DumpLoadedClassList",
                        "-Dkraft-lab.cache"),
                directives("RUNTIME_OPTIONS|JAVA_OPTIONS", "scripts").stream()
                        .flatMap(line -> Stream.of(line.split(" ")).skip(1))
                        .filter(option -> !catalog.contains('"' + option + '"'))
                        .map(option -> option.replaceFirst("^\"([^=]*)=.*/kraft-lab-aot/.*", "$1"))
                        .collect(Collectors.toSet()));

        // The catalog's options let a JVM ignore the -XX options that it lacks.
        for (ContractTest.Alias alias : ContractTest.scripts()) {
            String script = Files.readString(Repository.ROOT.resolve(alias.file()));
            assertEquals(
                    script.contains("//RUNTIME_OPTIONS -XX:"),
                    script.contains("//RUNTIME_OPTIONS -XX:+IgnoreUnrecognizedVMOptions"),
                    alias.name());
        }
    }

    @Test
    void aJvmMayIgnoreEveryOptionInTheCatalog() throws Exception {
        Map<?, ?> catalog =
                JSON.std.mapFrom(Repository.ROOT.resolve("jbang-catalog.json").toFile());
        ((Map<?, ?>) catalog.get("aliases")).forEach((name, alias) -> {
            if (((Map<?, ?>) alias).get("runtime-options") instanceof List<?> options) {
                assertEquals("-XX:+IgnoreUnrecognizedVMOptions", options.get(0), name.toString());

                // OpenJ9 understands these options, and then rejects the heap's sizes or logs every collection.
                String harmful = "-X(ms|mn|log:(gc|all)).*|-XX:InitialRAMPercentage=0";
                assertFalse(
                        options.stream().anyMatch(option -> option.toString().matches(harmful)), name.toString());
            }
        });
    }
}
