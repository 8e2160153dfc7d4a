package toolkit;

import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.*;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.*;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.*;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine.ParameterException;
import support.Repository;
import support.TestDownloads;

/** Checks that the scripts accept the commands in the documents, and that links resolve. */
public class DocumentsTest {
    private static final Path REPO = Repository.ROOT;
    private static final Pattern LINK = Pattern.compile("!?\\[[^\\]]*\\]\\(([^)\\s]+)\\)");

    /** Returns the READMEs and all Markdown pages under docs/ and examples/. */
    static List<String> documents() throws IOException {
        return files().stream().filter(name -> name.endsWith(".md")).toList();
    }

    /** Skips symbolic links, which only keep old paths working, and the dependencies and builds of the examples. */
    private static List<String> files() throws IOException {
        List<String> names = new ArrayList<>(List.of(
                "README.md",
                "scripts/README.md",
                "scripts/lib/README.md",
                "scripts/crashtest/README.md",
                "tests/README.md",
                "bench/README.md"));
        for (String directory : List.of("docs", "examples")) {
            try (Stream<Path> files = Files.walk(REPO.resolve(directory))) {
                files.filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                        .map(file -> REPO.relativize(file).toString())
                        .filter(name -> !name.matches(".*/(node_modules|bin|build|target)/.*"))
                        .sorted()
                        .forEach(names::add);
            }
        }
        return names;
    }

    private static String read(String name) throws IOException {
        return Files.readString(REPO.resolve(name));
    }

    // ---- Commands ----

    @ParameterizedTest
    @MethodSource("documents")
    void commandsInDocumentsParse(String name) throws Exception {
        List<List<String>> commands = commands(withoutOutput(read(name)));
        int least = switch (name) {
            case "README.md" -> 3;
            case "docs/guides/tutorial.md", "docs/reference/commands.md" -> 20;
            case "docs/guides/local-clusters.md", "docs/reference/cli.md", "docs/guides/external-clusters.md" -> 4;
            case "docs/guides/test-your-client.md" -> 2;
            default -> 0;
        };
        assertTrue(commands.size() >= least, name + " shows only " + commands);
        for (List<String> c : commands)
            assertDoesNotThrow(() -> parse(c), () -> name + ": ./jbang " + String.join(" ", c));
    }

    /** Keeps only the typed commands of a transcript. Its output belongs to the version that made it. */
    private static String withoutOutput(String text) {
        return Pattern.compile("(?ms)^```console\\R.*?^```$")
                .matcher(text)
                .replaceAll(block -> Matcher.quoteReplacement(block.group()
                        .replaceAll("\\\\\\R", " ")
                        .lines()
                        .filter(line -> line.startsWith("$ "))
                        .collect(Collectors.joining("\n", "", "\n"))));
    }

    // ---- Form ----

    /** A placeholder can't be pasted, and a stranger could register it and serve code from it. */
    @Test
    void noAddressHasAPlaceholderForItsOwner() throws Exception {
        Pattern placeholder = Pattern.compile("(\\.com[/:]|@)OWNER\\b");
        List<String> names = new ArrayList<>(files());
        for (String directory : List.of(".github", "compose", "scripts")) {
            try (Stream<Path> files = Files.walk(REPO.resolve(directory))) {
                files.filter(Files::isRegularFile)
                        .forEach(file -> names.add(REPO.relativize(file).toString()));
            }
        }

        for (String name : names) {
            // This charset also accepts binary files.
            Matcher found = placeholder.matcher(Files.readString(REPO.resolve(name), StandardCharsets.ISO_8859_1));
            assertFalse(found.find(), () -> name + " contains " + found.group());
        }
    }

    /** Tables, links, output and data may be wider, and notebooks are written by lab. */
    @ParameterizedTest
    @MethodSource("documents")
    void linesAreAtMost120ColumnsWide(String name) throws Exception {
        if (name.contains("example-notebook")) return;
        List<String> wide = new ArrayList<>();
        String fence = null;
        for (String line : Files.readAllLines(REPO.resolve(name))) {
            if (line.startsWith("```")) fence = fence == null ? line : null;
            boolean free = fence != null && !fence.equals("```bash") || line.startsWith("|");
            if (!free && LINK.matcher(line).replaceAll("").length() > 120) wide.add(line);
        }
        assertEquals(List.of(), wide);
    }

    // ---- Links ----

    @ParameterizedTest
    @MethodSource("documents")
    void linksResolve(String name) throws Exception {
        List<String> broken = new ArrayList<>();
        Path folder = REPO.resolve(name).getParent();
        for (Matcher link = LINK.matcher(withoutCode(read(name))); link.find(); ) {
            String[] target = link.group(1).split("#", 2);
            if (target[0].matches("(https?|mailto):.*")) continue;
            Path file = target[0].isEmpty()
                    ? REPO.resolve(name)
                    : folder.resolve(target[0]).normalize();
            boolean found = file.startsWith(REPO) && Files.exists(file);
            if (found && target.length > 1)
                found = anchors(Files.readString(file)).contains(target[1]);
            if (!found) broken.add(link.group(1));
        }
        assertEquals(List.of(), broken, name);
    }

    @Test
    void readmeLinksEveryPage() throws Exception {
        Set<String> linked = LINK.matcher(withoutCode(read("README.md")))
                .results()
                .map(link -> link.group(1).replaceFirst("#.*", ""))
                .collect(Collectors.toSet());

        List<String> missing = documents().stream()
                .filter(name -> name.startsWith("docs/") && !linked.contains(name))
                .toList();
        assertEquals(List.of(), missing, "README.md must link these pages.");
    }

    @Test
    void anchorsAreThoseOfAGitHost() {
        assertEquals(
                Set.of(
                        "the-same-fault-embedded-and-in-docker",
                        "where-when-and-by-which-fault",
                        "a_b--c",
                        "twice",
                        "twice-1"),
                anchors("# The same fault, embedded and in Docker\n"
                        + "## Where, when, and by which fault\n"
                        + "```\n"
                        + "# no heading\n"
                        + "```\n"
                        + "### `A_b` & c\n"
                        + "## Twice\n"
                        + "## Twice\n"));
    }

    /** Returns the anchors of the headings: lower case, no punctuation, hyphens for spaces, repetitions numbered. */
    private static Set<String> anchors(String text) {
        Set<String> anchors = new TreeSet<>();
        for (Matcher m = Pattern.compile("(?m)^#{1,6} +(.+?)\\s*$").matcher(withoutCode(text)); m.find(); ) {
            String
                    anchor =
                            m.group(1)
                                    .toLowerCase(Locale.ROOT)
                                    .replaceAll("[^\\p{L}\\p{N} _-]", "")
                                    .replace(' ', '-'),
                    unique = anchor;
            for (int i = 1; !anchors.add(unique); i++) unique = anchor + "-" + i;
        }
        return anchors;
    }

    private static String withoutCode(String text) {
        return text.replaceAll("(?ms)^```.*?^```$", "");
    }

    // ---- Reading commands ----

    @Test
    void commandsAreReadAsTheShellWould() throws Exception {
        assertEquals(
                List.of(List.of("kill-node", "1", "--mode", "stop"), List.of("find-controller")),
                commands("```\n$ ./jbang kill-node $(./jbang find-controller) --mode stop # why\n"));
        assertEquals(
                List.of(List.of("watch-isr", "--json"), List.of("perf", "--topic", "a b"), List.of("lab")),
                commands("cd x && ./jbang watch-isr \\\n"
                        + "  --json 2>/dev/null | jq '.a | .b' > x & jbang perf@kraft-lab --topic 'a b'; see"
                        + " `./jbang lab` or jbang catalog add x"));
        parse(List.of("kill-node", "1", "--mode", "stop"));
        assertThrows(AssertionError.class, () -> parse(List.of("kill-nod", "1")), "no such alias");
        for (String bad : List.of(
                "kill-node 1 --mod stop",
                "watch-isr --until never",
                "perf --topic t",
                "find-controller x",
                "watch-isr --timeout soon"))
            assertThrows(ParameterException.class, () -> parse(List.of(bad.split(" "))), bad);
    }

    /**
     * Returns the words of each {@code ./jbang ...} or {@code jbang ...@kraft-lab}. Pipes, redirections and comments
     * belong to the shell; $(...) becomes a word.
     */
    public static List<List<String>> commands(String text) {
        List<List<String>> commands = new ArrayList<>();
        text = text.replaceAll("\\\\\\R\\s*", " ");
        Matcher start = Pattern.compile("(?<![\\w/])(?:\\./jbang|kraft-lab/jbang|jbang(?= +[a-z-]+@kraft-lab)) +")
                .matcher(text);
        Pattern piece = Pattern.compile("\\G(?:[ \\t]+|\\d?(?:>>?|<)(?:&\\d|[ \\t]*[^\\s|;&)`]+)"
                + "|'(?<single>[^']*)'|\"(?<double>[^\"]*)\"|(?<sub>\\$\\([^()]*\\))"
                + "|(?<plain>(?:[^\\s'\"|;&<>()`$]|\\$(?!\\())+))");
        while (start.find()) {
            List<String> words = new ArrayList<>();
            StringBuilder word = null;
            Matcher m = piece.matcher(text).region(start.end(), text.length());
            for (; m.find() && !(word == null && m.group().startsWith("#")); ) {
                String part = Stream.of("single", "double", "plain")
                        .map(m::group)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(m.group("sub") == null ? null : "1");
                if (part != null) word = (word == null ? new StringBuilder() : word).append(part);
                else if (word != null) {
                    words.add(word.toString());
                    word = null;
                }
            }
            if (word != null) words.add(word.toString());
            if (!words.isEmpty()) words.set(0, words.get(0).replace("@kraft-lab", ""));
            commands.add(words);
        }
        return commands;
    }

    /** Returns the arguments of the first crash-test command in a document that mentions the text. */
    public static List<String> crashTestArguments(String document, String text) throws IOException {
        return commands(read(document)).stream()
                .filter(words ->
                        words.indexOf("crash-test") == 0 && words.toString().contains(text))
                .map(words -> words.subList(1, words.size()))
                .findFirst()
                .orElseThrow(() -> new AssertionError(document + " has no crash-test command for " + text));
    }

    /** Fails unless the first word is an alias and the rest are options and parameters that its script accepts. */
    static void parse(List<String> command) throws Exception {
        if (command.isEmpty() || Files.isRegularFile(REPO.resolve(command.get(0)))) return; // ./jbang alone; a file
        if (command.get(0).startsWith("-D")) {
            parse(command.subList(1, command.size()));
            return;
        }
        if (List.of("info", "export").contains(command.get(0))) return; // of JBang
        if (command.get(0).equals(TestDownloads.WIREMOCK)) {
            return;
        }
        if (command.equals(List.of("help")) || command.equals(List.of("--help"))) {
            return;
        }
        if (command.get(0).equals("help")) {
            parse(List.of(command.get(1), "--help"));
            return;
        }
        ContractTest.Alias a = ContractTest.aliases().stream()
                .filter(x -> x.name().equals(command.get(0)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no such alias"));
        if (!a.isScript()) return;
        String level = System.getProperty(
                "org.slf4j.simpleLogger.defaultLogLevel", "off"); // -v would raise it for all later tests
        try {
            List<String> args = new ArrayList<>(a.arguments());
            args.addAll(command.subList(1, command.size()));
            ContractTest.configure(a.instance(), args);
        } catch (InvocationTargetException e) {
            throw (Exception) e.getCause();
        } finally {
            System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", level);
        }
    }
}
