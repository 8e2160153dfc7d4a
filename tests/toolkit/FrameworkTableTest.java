package toolkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import support.Repository;

/** Runs bench/Frameworks.java on copies of its files, without starting any relay. */
@Tag("slow")
@Tag("processes")
class FrameworkTableTest {
    private static final String PAGE = "docs/findings/frameworks.md";
    private static final String DATA = "docs/findings/frameworks.jsonl";
    private static final String CATALOG = "examples/relays/relays.json";

    @TempDir
    Path root;

    @BeforeEach
    void copyFiles() throws IOException {
        for (String name : List.of(PAGE, DATA, CATALOG)) {
            Files.createDirectories(root.resolve(name).getParent());
            Files.copy(Repository.ROOT.resolve(name), root.resolve(name));
        }
    }

    private String run(int exitCode, String... arguments) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(
                Repository.ROOT.resolve("jbang").toString(),
                Repository.ROOT.resolve("bench/Frameworks.java").toString());
        builder.command().addAll(List.of(arguments));
        Process process = builder.directory(root.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .start();

        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(exitCode, process.waitFor(), output);
        return output;
    }

    @Test
    void theTableFollowsFromTheDataFile() throws Exception {
        run(0, "--table-only");

        assertEquals(Files.readString(Repository.ROOT.resolve(PAGE)), Files.readString(root.resolve(PAGE)));
    }

    @Test
    void againKeepsTheResultsIfItCannotReplaceThem() throws Exception {
        Path catalog = root.resolve(CATALOG);
        Files.writeString(catalog, Files.readString(catalog).replace("[\"rsyslogd\"]", "[\"no-such-tool\"]"));

        assertTrue(run(1, "--again", "rsyslog").contains("'no-such-tool'"));
        assertTrue(run(2, "--again").contains("name the relays"));
        assertEquals(Files.readString(Repository.ROOT.resolve(DATA)), Files.readString(root.resolve(DATA)));
    }

    @Test
    void aRowSaysWhatVariesAndAMissingToolIsNamed() throws Exception {
        Files.writeString(root.resolve(CATALOG), """
            [{"name": "x", "source": "x.c",
              "title": "X", "version": "1", "language": "C",
              "needs": ["no-such-tool"], "prepare": "true", "defaults": [], "safe": [], "safeSettings": "Wait"}]
            """);
        String line =
                "{'name':'x','version':'1','variant':'%s','verdict':'fail','count':{'confirmsVerdict':%s},'faults':"
                        + "[{'fault':'Crash before a commit','result':'%s','lost':%d},"
                        + "{'fault':'Lost commit response','result':'pass'},"
                        + "{'fault':'Tombstone','result':'pass','note':'stopped the application'}]}";
        Files.write(
                root.resolve(DATA),
                Stream.of(
                                String.format(Locale.ROOT, line, "defaults", true, "fail", 3),
                                String.format(Locale.ROOT, line, "defaults", true, "pass", 0),
                                String.format(Locale.ROOT, line, "safe", false, "fail", 1))
                        .map(text -> text.replace('\'', '"'))
                        .toList());

        // Only the second run of the safe variant is missing.
        assertEquals(
                1,
                run(1).lines().filter(text -> text.contains("'no-such-tool'")).count());
        assertTrue(
                Files.readString(root.resolve(PAGE))
                        .contains("| **Loses** (varies) | Unknown | Unknown | Stops | Unknown | None found | 2 + 1,"
                                + " unconfirmed |"),
                Files.readString(root.resolve(PAGE)));
    }
}
