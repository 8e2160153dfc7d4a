package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import support.Repository;
import support.TestOrder;

/** Enforces the layout that docs/developing.md describes. */
@Order(TestOrder.LONG)
class ArchitectureTest {
    private static final Path SCRIPTS = Repository.ROOT.resolve("scripts");
    private static final Path LIB = SCRIPTS.resolve("lib");
    private static final Path CRASH_TEST = SCRIPTS.resolve("crashtest");
    private static final Path SOURCE_LISTS = SCRIPTS.resolve("sources");
    private static final List<String> AREAS_BOTTOM_UP = List.of(
            "core",
            "steps",
            "cluster",
            "faults",
            "clients",
            "checks",
            "options",
            "analysis",
            "teaching",
            "experiments");
    private static final String STANDALONE =
            "(?:CreateTopic|PerfTest|FindController|KillNode|WatchIsr|ResilientProducer)";

    /** Matches imports and fully qualified names. Group 1 is the area, and group 2 is the package inside it. */
    private static final Pattern LIBRARY_PACKAGE = Pattern.compile("\\bscripts\\.lib\\.(\\w+)((?:\\.[a-z]+)+)");

    /** Group 1 is a package of the library or of crash-test. A name in a string is only loaded at run time. */
    private static final Pattern PACKAGE = Pattern.compile("(?<!\")\\bscripts\\.((?:lib|crashtest)(?:\\.[a-z]+)+)");

    /** Group 1 is the full name, and group 2 is its last part. */
    private static final Pattern IMPORT = Pattern.compile("(?m)^import (?:static )?([\\w.]+\\.([\\w*]+));");

    /** Group 1 is a name, and group 2 is a nested type or a constant that follows it, including the dot. */
    private static final Pattern MEMBER = Pattern.compile("\\b(\\w++)(?=(\\.[A-Z]\\w*))");

    @Test
    void everyClassIsInAPackageOfAnArea() throws IOException {
        Set<String> areas = new TreeSet<>();
        for (Path file : sources(LIB)) {
            assertEquals(3, LIB.relativize(file).getNameCount(), file + " isn't in scripts/lib/AREA/PACKAGE");
            areas.add(areaOf(file));
        }

        assertEquals(new TreeSet<>(AREAS_BOTTOM_UP), areas);
    }

    @Test
    void everyPackageDescribesItsPurpose() throws IOException {
        for (Path file : sources(LIB, CRASH_TEST)) {
            Path description = file.resolveSibling("package-info.java");
            assertTrue(Files.exists(description), description + " is missing");
        }
    }

    @Test
    void areasUseOnlyLowerAreas() throws IOException {
        BiPredicate<Path, MatchResult> pointsUp =
                (file, used) -> AREAS_BOTTOM_UP.indexOf(used.group(1)) > AREAS_BOTTOM_UP.indexOf(areaOf(file));

        assertEquals(List.of(), find(LIB, LIBRARY_PACKAGE, pointsUp));
    }

    @Test
    void packagesFormNoCycle() throws IOException {
        Map<String, Set<String>> dependencies = new TreeMap<>();
        for (Path file : sources(LIB, CRASH_TEST)) {
            String user = SCRIPTS.relativize(file.getParent()).toString().replace(File.separatorChar, '.');
            Set<String> used = dependencies.computeIfAbsent(user, name -> new TreeSet<>());
            PACKAGE.matcher(Files.readString(file)).results().forEach(match -> used.add(match.group(1)));
            used.remove(user);
        }

        assertEquals(List.of(), SourceForm.cycles(dependencies));
    }

    @Test
    void theEngineKnowsNothingAboutTheLab() throws IOException {
        String labConcepts =
                "scripts\\.lib\\.(teaching|experiments\\.(lab|matrix|explore))|critical_data|\"(notebook|mystery)\\.";

        assertEquals(List.of(), find(LIB.resolve("experiments/engine"), labConcepts));
    }

    /** They may still parse a value, such as that of a step in a scenario. */
    @ParameterizedTest
    @ValueSource(strings = {"cluster", "faults", "clients", "checks"})
    void theLowerAreasDeclareNoOptions(String area) throws IOException {
        assertEquals(
                Set.of(), importers(area, "picocli\\.(?!CommandLine\\.(ITypeConverter|TypeConversionException)$).*"));
        assertEquals(Set.of(), importers(area, "scripts\\.lib\\.core\\.cli\\.(Cli\\.Common|Output)"));
    }

    /** Other code takes a connection or a reporter, with which it can't redirect the command to another cluster. */
    @ParameterizedTest
    @CsvSource({"cluster, embedded runtime", "faults, node power", "clients, ''", "checks, stored"})
    void inTheLowerAreasOnlySomePackagesTakeASession(String area, String packages) throws IOException {
        assertEquals(packages, String.join(" ", importers(area, "scripts\\.lib\\.core\\.cli\\.(Session|\\*)")));
    }

    @Test
    void aCheckNeitherPrintsNorEmitsItsResult() throws IOException {
        assertEquals(Set.of("stored"), importers("checks", "scripts\\.lib\\.core\\.util\\.(Reporter|\\*)"));
        assertEquals(List.of(), find(LIB.resolve("checks"), "System\\.(out|err)"));
    }

    /** Returns the packages that import a matching type, or name it as a member of a class that they import. */
    private static Set<String> importers(String area, String type) throws IOException {
        Predicate<String> isWanted = Pattern.compile(type).asMatchPredicate();
        Set<String> packages = new TreeSet<>();
        for (Path file : sources(LIB.resolve(area))) {
            String source = Files.readString(file);
            List<MatchResult> uses = MEMBER.matcher(source).results().toList();
            for (MatchResult imported : IMPORT.matcher(source).results().toList()) {
                Stream<String> members = uses.stream()
                        .filter(use -> use.group(1).equals(imported.group(2)))
                        .map(use -> imported.group(1) + use.group(2));
                if (Stream.concat(Stream.of(imported.group(1)), members).anyMatch(isWanted)) {
                    packages.add(packageOf(file));
                }
            }
        }
        return packages;
    }

    /** The last word is also the name of a field, and one of the states that health reports. */
    @Test
    void onlyOnePackageKnowsTheWordsOfTheVerdicts() throws IOException {
        Pattern word = Pattern.compile("\"(?<!(?:with|list|texts|getOrDefault)\\(\")(pass|fail|incomplete)\"");
        BiPredicate<Path, MatchResult> isOutside =
                (file, match) -> !packageOf(file).equals("verdict") && !file.endsWith("HealthEvent.java");

        assertEquals(List.of(), find(SCRIPTS, word, isOutside));
    }

    @Test
    void oneClassAsksForTheQuorum() throws IOException {
        Pattern request = Pattern.compile("\\.describeMetadataQuorum\\(|new DescribeQuorumRequest\\b");

        assertEquals(List.of(), find(LIB, request, (file, match) -> !file.endsWith("QuorumRequests.java")));
        assertEquals(List.of(), find(CRASH_TEST, request.pattern()));
    }

    @Test
    void aFaultNeverSeesTheRealApplication() throws IOException {
        assertEquals(List.of(), find(CRASH_TEST.resolve("faults"), "crashtest\\.app\\.(live|container)"));
    }

    @Test
    void onlyTheListOfFamiliesNamesAFamily() throws IOException {
        BiPredicate<Path, MatchResult> isOutside =
                (file, family) -> !file.getParent().endsWith(family.group(1)) && !file.endsWith("Families.java");

        assertEquals(List.of(), find(CRASH_TEST, Pattern.compile("crashtest\\.faults\\.([a-z]+)"), isOutside));
    }

    /** A class name in a string is allowed, because it starts a process instead of calling the script. */
    @Test
    void neitherTheLibraryNorCrashTestUsesAScript() throws IOException {
        String script = "(?<!\")\\bscripts\\.[A-Z]\\w*";

        assertEquals(List.of(), find(LIB, "import (?:static )?scripts\\.(?!lib\\.)\\S+|" + script));
        assertEquals(List.of(), find(CRASH_TEST, script));
    }

    /** The report shows a stored crash test, and the completion lists the options of every command. */
    @Test
    void onlyThreeCommandsCompileCrashTest() throws IOException {
        Set<String> lists = new TreeSet<>();
        for (Path list : sources(SOURCE_LISTS)) {
            if (compilesCrashTest(list)) {
                lists.add(list.getFileName().toString().replace(".sources.java", ""));
            }
        }
        lists.removeIf(name -> Files.notExists(SCRIPTS.resolve(name + ".java")));

        assertEquals(Set.of("Completion", "CrashTest", "Report"), lists);
    }

    private static boolean compilesCrashTest(Path list) throws IOException {
        for (String line : Files.readAllLines(list)) {
            String file = line.replace("//SOURCES ", "");
            boolean isList = file.endsWith(".sources.java");
            if (isList ? compilesCrashTest(list.resolveSibling(file)) : file.startsWith("../crashtest/")) {
                return true;
            }
        }
        return false;
    }

    /** The scripts share a package, so they would need no import. */
    @Tag("slow")
    @Test
    void noScriptUsesAnother() throws Exception {
        Map<String, Set<String>> users = new TreeMap<>(SourceForm.dependencies(SourceForm.below(SCRIPTS)));
        users.values().forEach(used -> used.removeIf(name -> !name.matches("scripts\\.[A-Z]\\w*")));
        users.values().removeIf(Set::isEmpty);

        assertEquals(Map.of(), users);
    }

    /** Completion only lists the options. Everything else calls the engines. */
    @Test
    void otherCodeNeverRunsAStandaloneCommand() throws IOException {
        Pattern command = Pattern.compile("\\b(" + STANDALONE + "Command)\\b");
        BiPredicate<Path, MatchResult> isOutside =
                (file, match) -> !file.endsWith(match.group(1) + ".java") && !file.endsWith("Completion.java");

        assertEquals(List.of(), find(SCRIPTS, command, isOutside.and((file, match) -> !file.startsWith(SOURCE_LISTS))));
    }

    @Tag("slow")
    @Test
    void filesDoNotNeedEachOther() throws Exception {
        assertEquals(List.of(), SourceForm.cycles(SourceForm.dependencies(SourceForm.below(SCRIPTS))));
    }

    @Test
    void classesWithTheSameNameNeitherHideNorFakeACycle(@TempDir Path directory) throws Exception {
        Map<String, String> sources = Map.of(
                "a/Owner", "package a; class Owner { Part part; }",
                "a/Part", "package a; class Part { Owner owner; }",
                "b/Part", "package b; class Part { Owner owner; }",
                "b/Owner", "package b; import c.Part; class Owner { Part part; }",
                "c/Part", "package c; class Part { d.User user; }",
                "d/User", "package d; import c.*; class User { Part part; }");
        for (var source : sources.entrySet()) {
            Path file = directory.resolve(source.getKey() + ".java");
            Files.createDirectories(file.getParent());
            Files.writeString(file, source.getValue());
        }

        assertEquals(
                List.of("a.Owner a.Part", "c.Part d.User"),
                SourceForm.cycles(SourceForm.dependencies(SourceForm.below(directory))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"CreateTopic", "PerfTest", "FindController", "KillNode", "WatchIsr", "ResilientProducer"})
    void anEngineNeitherParsesOptionsNorPrints(String script) throws IOException {
        String source = Files.readString(SCRIPTS.resolve(script + ".java"));
        String engine = source.split("// ---- The engine ----")[1].split("// ---- (From the options|The output)")[0];
        String commandLine = "CommandLine|@Option|\\boutput(\\.|::)\\w|PrintWriter|System\\.(out|err)|\\bemit\\(";
        String publicMutableField = "public (?!(static )?final )[\\w.<>, ]+ \\w+( =|;)";

        var violations = Pattern.compile(commandLine + "|" + publicMutableField)
                .matcher(engine)
                .results();

        assertEquals(List.of(), violations.map(MatchResult::group).toList());
    }

    private static List<String> find(Path directory, String regex) throws IOException {
        return find(directory, Pattern.compile(regex), (file, match) -> true);
    }

    private static List<String> find(Path directory, Pattern pattern, BiPredicate<Path, MatchResult> isViolation)
            throws IOException {
        List<String> violations = new ArrayList<>();
        for (Path file : sources(directory)) {
            pattern.matcher(Files.readString(file))
                    .results()
                    .filter(match -> isViolation.test(file, match))
                    .forEach(match -> violations.add(SCRIPTS.relativize(file) + ": " + match.group()));
        }
        return violations;
    }

    private static List<Path> sources(Path... directories) throws IOException {
        List<Path> sources = new ArrayList<>();
        for (Path directory : directories) {
            try (Stream<Path> files = Files.walk(directory)) {
                files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
            }
        }
        return sources;
    }

    private static String packageOf(Path file) {
        return file.getParent().getFileName().toString();
    }

    private static String areaOf(Path file) {
        return LIB.relativize(file).getName(0).toString();
    }
}
