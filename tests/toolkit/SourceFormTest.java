package toolkit;

import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.source.tree.*;
import com.sun.source.util.JavacTask;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.util.*;
import java.util.regex.*;
import java.util.stream.*;
import javax.tools.*;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.*;
import support.Repository;
import support.TestCluster;
import support.TestOrder;

/** Tests that sources have one form, share one text for what is common, and name no machine of ours. */
@Order(TestOrder.LONG)
class SourceFormTest {
    private static final Path REPO = Repository.ROOT;
    /** They stand alone; all other scripts are composed through //SOURCES. */
    private static final Set<String> STEPS = Set.of(
            "CreateTopic.java",
            "PerfTest.java",
            "FindController.java",
            "KillNode.java",
            "WatchIsr.java",
            "ResilientProducer.java");

    static List<Path> files() throws Exception {
        return ContractTest.scripts().stream()
                .map(ContractTest.Alias::file)
                .distinct()
                .toList();
    }

    static List<Path> steps() throws Exception {
        return files().stream().filter(f -> !isComposite(f)).toList();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("files")
    void scriptHasTheForm(Path file) throws Exception {
        List<String> header = header(file);
        boolean composite = isComposite(file);
        assertEquals("///usr/bin/env jbang \"$0\" \"$@\" ; exit $?", header.get(0));
        assertEquals("//JAVA 25+", header.get(1));
        assertTrue(
                header.get(header.size() - 1).startsWith("//DESCRIPTION "),
                "the header ends with " + header.get(header.size() - 1));
        for (String line : header.subList(2, header.size())) {
            String directive = "//(DEPS [\\w.-]+:[\\w.-]+:\\d[\\w.]*(-jre)?|RUNTIME_OPTIONS .+|DESCRIPTION .+| .+"
                    + (composite
                            ? "|SOURCES sources/"
                                    + file.getFileName().toString().replace(".java", "")
                                    + "\\.sources\\.java|(REQUIRES|RESOURCES) \\S+"
                            : "")
                    + ")";
            assertTrue(
                    line.matches(directive),
                    "not a header line of a " + (composite ? "composite" : "step") + " script: " + line);
        }
        assertEquals(composite, header.stream().anyMatch(l -> l.startsWith("//SOURCES ")), "has //SOURCES");
        for (int i = 1; i < header.size(); i++)
            assertTrue(
                    !header.get(i).startsWith("//RUNTIME_OPTIONS")
                            || header.get(i - 1).matches("//(RUNTIME_OPTIONS)? .*"),
                    "//RUNTIME_OPTIONS without its reason in the line before");
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"scripts", "tests", "bench", "generators"})
    void sourcesHaveNoWideLinesOrNestedConditionals(String directory) throws Exception {
        List<String> problems = new ArrayList<>();
        for (SourceForm form : SourceForm.below(REPO.resolve(directory))) {
            Path file = REPO.relativize(form.file);
            if (form.wideLines() > 0) {
                problems.add(file + " has " + form.wideLines() + " lines over 120 columns");
            }
            if (form.nestedConditionals > 0) {
                problems.add(file + " has " + form.nestedConditionals + " nested conditional expressions");
            }
        }
        assertEquals(List.of(), problems);
    }

    /** This also checks that the standalone scripts and the generated source lists are current. */
    @Tag("slow")
    @Test
    void sourcesAreFormatted(@TempDir Path folder) throws Exception {
        String formatted = Files.readString(REPO.resolve("tests/support/TestRun.java"));
        Path planted = Files.writeString(folder.resolve("TestRun.java"), formatted.replace(" {", "  {"));
        TestCluster.Run format = AloneTest.jbang(REPO, "format", "--check");
        assertEquals("", format.out(), "not formatted; ./jbang format does it");
        assertEquals(0, format.code(), format.err());
        TestCluster.Run changed = AloneTest.jbang(REPO, "format", "--check", planted.toString());
        assertEquals(planted + "\n", changed.exits(15).out(), "what was formatted before it was changed");

        // The launcher prints the stored help for --help, and leaves -h to the command.
        assertEquals(
                AloneTest.jbang(REPO, "format", "-h").out(),
                AloneTest.jbang(REPO, "format", "--help").out());
    }

    // ---- What all sources have in common ----

    @ParameterizedTest(name = "{0}")
    @MethodSource("files")
    void scriptIsOneClassOfTheirPackage(Path file) throws Exception {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        JavacTask task = (JavacTask) compiler.getTask(
                null,
                null,
                problem -> {},
                List.of(),
                null,
                compiler.getStandardFileManager(null, null, null).getJavaFileObjects(REPO.resolve(file)));
        CompilationUnitTree unit = task.parse().iterator().next();
        assertEquals("scripts", "" + unit.getPackageName());
        assertEquals(1, unit.getTypeDecls().size(), "top-level classes");
        ClassTree type = (ClassTree) unit.getTypeDecls().get(0);
        assertEquals(file.getFileName().toString(), type.getSimpleName() + ".java");
    }

    @Test
    void dependenciesHaveOneVersion() throws Exception {
        Map<String, Map<String, List<Path>>> versions = new TreeMap<>();
        List<Path> sources = SourceForm.below(REPO.resolve("scripts")).stream()
                .map(form -> form.file)
                .toList();
        for (Path file : sources)
            for (String line : header(file)) {
                Matcher m = Pattern.compile("//DEPS (.+):(.+?)(?:@\\w+)?").matcher(line);
                if (m.matches())
                    versions.computeIfAbsent(m.group(1), k -> new TreeMap<>())
                            .computeIfAbsent(m.group(2), k -> new ArrayList<>())
                            .add(file);
            }
        assertTrue(versions.containsKey("org.apache.kafka:kafka-clients"), "read only " + versions.keySet());
        versions.forEach((dependency, by) -> assertEquals(1, by.size(), dependency + " has several versions: " + by));
    }

    @Test
    void treeNamesNoRegistryAndNoMachine() throws Exception {
        Process git = new ProcessBuilder("git", "-C", REPO.toString(), "ls-files", "-co", "--exclude-standard")
                .redirectErrorStream(true)
                .start();
        List<String> files = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .filter(f -> Files.isRegularFile(REPO.resolve(f)))
                .toList();
        assumeTrue(git.waitFor() == 0, "not a git working tree");
        assertTrue(files.contains("jbang") && files.contains("jbang-catalog.json"), "git lists only " + files);
        for (String file : files) {
            String text = new String(Files.readAllBytes(REPO.resolve(file)), StandardCharsets.ISO_8859_1);
            assertEquals(List.of(), strangers(text), file + " names a registry or a place on somebody's machine");
        }
    }

    @Test
    void strangersAreRecognised() {
        String slash = "/"; // or this file would name them
        for (String bad : List.of(
                "http:" + slash + "/10.1.2.3:8081/x",
                "https:" + slash + "/nexus.firm.example/maven",
                "https:" + slash + "/repo1.mav" + "en.org/maven2",
                "http:" + slash + "/cache:3128/",
                slash + "home/joe/kraft-lab",
                "in " + slash + "root/.m2",
                slash + "work/main/jbang",
                "/" + "/REPOS central")) assertEquals(1, strangers(bad).size(), bad);
        assertEquals(
                List.of(),
                strangers("https:" + slash + "/kafka.apache.org/43/ http:" + slash + "/localhost:8080/ " + "http:"
                        + slash + "/127.0.0.1:1/ ~/.kraft-lab scripts/home/x ${TMPDIR:-/tmp}/k /usr/bin/java"));
    }

    /**
     * Finds hosts in URLs that are a registry's or known on one network only, absolute paths of a person's or build's
     * folder, and directives that name a repository.
     */
    private static List<String> strangers(String text) {
        List<String> found = new ArrayList<>();
        Matcher url =
                Pattern.compile("https?://(?:[^\\s/@]*@)?([\\w.-]+)(:\\d+)?").matcher(text);
        while (url.find()) {
            String host = url.group(1).toLowerCase(Locale.ROOT);
            if (host.matches("localhost|127\\.0\\.0\\.1|\\w+\\.example")) continue;
            if (!host.contains(".")
                    || host.startsWith("repo")
                    || host.matches("[\\d.]+|.*\\.(local|internal|corp|lan)"
                            + "|.*(maven|nexus|artifactory|registry|mirror|proxy|jitpack|jcenter).*"))
                found.add(url.group());
        }
        Matcher path = Pattern.compile("(?<![\\w.~/$}-])/(?:work|root|home|Users|mnt|tmp/x)/[\\w.]+|//" + "REPOS\\b")
                .matcher(text);
        while (path.find()) found.add(path.group());
        return found;
    }

    private static boolean isComposite(Path file) {
        return !STEPS.contains(file.getFileName().toString());
    }

    private static List<String> header(Path file) throws Exception {
        return ContractTest.header(file);
    }
}
