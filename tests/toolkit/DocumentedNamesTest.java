package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine.Model.CommandSpec;
import support.Repository;

/**
 * Checks that the options in the manual's sentences exist, and so do the pages that the code refers to. {@link
 * DocumentsTest} parses the whole commands, and follows the links between the pages.
 */
class DocumentedNamesTest {
    private static final Pattern INLINE_CODE = Pattern.compile("`([^`]+)`");
    private static final Pattern OPTION = Pattern.compile("(?<=^|\\s)--[a-z][a-z0-9-]*");
    private static final Pattern PAGE = Pattern.compile("\\bdocs/[a-z/-]+\\.md");

    /** Maps each option of an example to the file that must define it. */
    private static final Map<String, String> OPTIONS_OF_EXAMPLES = Map.of(
            "--bug", "examples/your-application/Invoicer.java",
            "--dual-write", "examples/frameworks/SpringBootOutbox.java",
            "--ready-timeout", "examples/kubernetes/load-test.sh",
            "--start-delay", "examples/kubernetes/load-test.sh");

    private static final Set<String> OPTIONS_OF_DOCKER_AND_JBANG =
            Set.of("--network", "--rm", "--user", "--class-path", "--deps");

    private static final Set<String> COMMANDS = new TreeSet<>();
    private static final Set<String> OPTIONS = new TreeSet<>();

    @BeforeAll
    static void collectOptions() throws Exception {
        for (ContractTest.Alias alias : ContractTest.scripts()) {
            COMMANDS.add(alias.name());
            addOptions(alias.model());
        }
        for (Map.Entry<String, String> option : OPTIONS_OF_EXAMPLES.entrySet()) {
            assertTrue(read(option.getValue()).contains(option.getKey()), option.toString());
            OPTIONS.add(option.getKey());
        }
        OPTIONS.addAll(OPTIONS_OF_DOCKER_AND_JBANG);
    }

    private static void addOptions(CommandSpec command) {
        OPTIONS.addAll(command.optionsMap().keySet());
        OPTIONS.addAll(command.negatedOptionsMap().keySet());
        command.subcommands().values().forEach(subcommand -> addOptions(subcommand.getCommandSpec()));
    }

    static List<String> manual() throws IOException {
        return DocumentsTest.documents().stream()
                .filter(name -> name.matches("README\\.md|docs/(guides|reference)/.*"))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("manual")
    void everyMentionedOptionExists(String page) throws IOException {
        assertEquals(List.of(), unknownOptions(read(page)), page);
    }

    @Test
    void aMisspelledOptionIsFoundOnlyIfItIsOurs() {
        String text = "Use `--scenaro all --rate 5`, `cluster up --fersh` or `git clone --depth 1`.";

        assertEquals(List.of("--scenaro", "--fersh"), unknownOptions(text));
    }

    @Test
    void everyPageThatTheCodeNamesExists() throws IOException {
        List<String> missing = new ArrayList<>();
        for (String directory : List.of("scripts", "compose")) {
            try (Stream<Path> files = Files.walk(Repository.ROOT.resolve(directory))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    PAGE.matcher(Files.readString(file))
                            .results()
                            .map(MatchResult::group)
                            .filter(page -> !Files.exists(Repository.ROOT.resolve(page)))
                            .forEach(page -> missing.add(page + " in " + file));
                }
            }
        }

        assertEquals(List.of(), missing);
    }

    /** Looks at the inline code that starts with an option, or with one of kraft-lab's commands. */
    private static List<String> unknownOptions(String markdown) {
        return INLINE_CODE
                .matcher(markdown.replaceAll("(?ms)^ *```.*?^ *```$", ""))
                .results()
                .map(code -> code.group(1))
                .filter(code -> code.startsWith("--") || COMMANDS.contains(code.split("\\s")[0]))
                .flatMap(code -> OPTION.matcher(code).results().map(MatchResult::group))
                .filter(option -> !OPTIONS.contains(option))
                .toList();
    }

    private static String read(String name) throws IOException {
        return Files.readString(Repository.ROOT.resolve(name));
    }
}
