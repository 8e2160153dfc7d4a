package scripts.crashtest.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Model.CommandSpec;
import scripts.CrashTest;
import scripts.crashtest.app.Observation;
import scripts.lib.core.cli.ProgramSecrets;

class FoundOptionsTest {
    @TempDir
    Path directory;

    private List<String> log = List.of();

    private FoundOptions find(Optional<String> input, List<String> outputs, String... command) {
        var seen = new Observation(
                input,
                List.of("payments"),
                outputs,
                true,
                List.of("prices"),
                List.of("127.0.0.1:5432"),
                List.of(8080),
                Optional.empty());
        return new FoundOptions(seen, log, List.of(), List.of(command), ProgramSecrets.in(List.of(command), Map.of()));
    }

    private List<String> readBack(FoundOptions found) throws IOException {
        Path file = Files.write(directory.resolve("app.args"), found.lines());
        return ArgumentFiles.expand(List.of("@" + file), CommandSpec.forAnnotatedObject(new CrashTest()));
    }

    @Test
    void theFileGivesTheCommandBackWithThePlaceholderOfADependency() throws IOException {
        String awkward = "it's \"#1\" \\d+\t\u00fc %20\n";

        FoundOptions found =
                find(Optional.of("orders"), List.of("invoices"), "app", "db://localhost:5432/shop", awkward, "");

        assertTrue(found.isComplete());
        assertEquals(
                List.of(
                        "--input",
                        "orders",
                        "--output",
                        "invoices",
                        "--create-topic",
                        "prices",
                        "--dependency",
                        "db=127.0.0.1:5432",
                        "--",
                        "app",
                        "db://{db}/shop",
                        awkward,
                        ""),
                readBack(found));
    }

    @Test
    void deadLettersAloneMeanThatTheRecordsWereRejected() {
        FoundOptions found = find(Optional.of("orders"), List.of("orders.DLT"), "app");

        assertFalse(found.isComplete());
        assertTrue(
                found.lines().containsAll(List.of("# --input payments", "# --input-value '{\"id\":\"{id}\"}'")),
                found.lines().toString());
    }

    @Test
    void whateverTheUserMustFillInIsAComment() throws IOException {
        FoundOptions found = find(Optional.empty(), List.of(), "PASSWORD=made-up-secret", "app");

        assertFalse(found.isComplete());
        assertEquals(List.of("--create-topic", "prices", "--", "PASSWORD=***", "app"), readBack(found));
        for (String text :
                List.of("Put your secrets back", "--input-url http://127.0.0.1:8080/", "psql -h", "--dependency db=")) {
            assertTrue(found.lines().toString().contains(text), found.lines().toString());
        }
    }

    @Test
    void theErrorOfADeserializerSelectsTheKey() {
        Map.of("Integer", "{id.int}", "Long", "{id.long}").forEach((type, key) -> {
            log = List.of("SerializationException: Size of data received by " + type + "Deserializer is wrong");

            assertTrue(find(Optional.of("orders"), List.of(), "app").lines().contains("--input-key " + key));
        });
    }

    @Test
    void anUnusedUrlIsSuggestedAsADependency() {
        FoundOptions found = find(
                Optional.of("orders"),
                List.of(),
                "app:17",
                "jdbc:mysql://shop:1234@localhost:3306/shop",
                "jdbc:postgresql://localhost:5432/shop",
                "--listen=http://localhost:8080");

        assertEquals(
                List.of("--dependency db=127.0.0.1:5432", "# --dependency db2=localhost:3306"),
                found.lines().stream()
                        .filter(line -> line.contains("--dependency"))
                        .toList());
    }

    @Test
    void theFirstLineSaysThatNoTopicWasRead() {
        assertTrue(find(Optional.empty(), List.of(), "app").lines().get(0).contains("read no topic"));
    }
}
