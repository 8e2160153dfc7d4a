package toolkit;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.*;
import java.util.*;
import java.util.regex.Pattern;
import java.util.stream.*;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestIdentifier;
import support.Repository;
import support.TestOptions;
import support.TestScheduler;
import support.TestSelection;
import support.TestTier;

/** Checks the test runner: every test runs in exactly one lane, and in exactly one tier. */
@Tag("slow")
class LaneTest {
    @Test
    void aClassOnTheEmbeddedClusterSaysWhichLaneItIsIn() throws Exception {
        List<String> untagged = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Repository.ROOT.resolve("tests"))) {
            for (Path file : files.filter(f -> f.getFileName().toString().matches("(?!Lane).*Test\\.java"))
                    .toList()) {
                String text = Files.readString(file);
                boolean onTheCluster = text.contains("TestCluster.healthy(")
                        || text.contains("TestCluster.down(")
                        || text.contains("new OwnCluster(")
                        || text.contains("@AvoidsDefaultPorts")
                        || text.contains("CrashTestOutcome.")
                        || text.contains("extends DeliveryFixture");
                boolean onDocker = file.getFileName().toString().contains("Docker")
                        || text.contains("TestEngine.up(")
                        || text.contains("@Tag(\"docker\")");
                if (onTheCluster
                        && !onDocker
                        && TestTier.Tags.CLUSTER.stream().noneMatch(tag -> text.contains("@Tag(\"" + tag + "\")")))
                    untagged.add(file.getFileName().toString());
            }
        }
        assertEquals(
                List.of(),
                untagged,
                "they use TestCluster and hold up the tests on Docker, which need its ports: give the class, or each"
                        + " such test, one of the tags "
                        + TestTier.Tags.CLUSTER);
    }

    @Test
    void aUnitTestThatChangesTheWholeJvmIsIsolated() throws Exception {
        // Every lane starts with the log level 'off', and the logger reads it only once.
        Pattern change =
                Pattern.compile("System\\.set(In|Out|Err)\\(|(Locale|TimeZone)\\.setDefault\\(|new PlantedEngine\\("
                        + "|System\\.setProperty\\((?!LOG_LEVEL|\"org\\.slf4j)");
        Set<String> classes = new TreeSet<>();
        for (String method :
                TestSelection.findMethods(TestOptions.parse(List.of()).inLane(TestScheduler.UNIT_LANE))) {
            classes.add(method.replaceFirst(".*\\[class:([\\w.]+).*", "$1"));
        }

        List<String> unmarked = new ArrayList<>();
        for (String name : classes) {
            String source = Files.readString(Repository.ROOT.resolve("tests/" + name.replace('.', '/') + ".java"));
            if (change.matcher(source).find() && !source.contains("@Isolated")) {
                unmarked.add(name);
            }
        }
        assertFalse(classes.isEmpty());
        assertEquals(List.of(), unmarked, "These classes would disturb the classes that run beside them.");
    }

    @Test
    void everyTestRunsInExactlyOneLane() {
        for (String tier : List.of("--all", "--soak")) {
            TestOptions options = TestOptions.parse(List.of(tier));
            List<String> inLanes = new ArrayList<>();
            for (String lane : TestScheduler.LANES) {
                inLanes.addAll(TestSelection.findMethods(options.inLane(lane)));
            }

            TestSelection.findMethods(options)
                    .forEach(method -> assertTrue(inLanes.remove(method), "no lane runs " + method));
            assertEquals(List.of(), inLanes, "methods that run in several lanes");
        }
    }

    @Test
    void everyTestBelongsToExactlyOneTier() {
        List<String> inTiers = new ArrayList<>(methods());
        for (String tier : List.of("--rest", "--nightly", "--weekly", "--soak")) {
            inTiers.addAll(methods(tier));
        }

        for (TestIdentifier test : TestSelection.findAllMethods()) {
            assertTrue(inTiers.remove(test.getUniqueId()), "no tier runs " + test.getUniqueId());
        }
        assertEquals(List.of(), inTiers, "methods that belong to several tiers");
        assertTrue(methods().containsAll(methods("--fast")));
    }

    @Test
    void allSelectsEverythingExceptTheSoakTests() {
        Set<String> expected = new TreeSet<>(methods());
        expected.addAll(methods("--rest"));
        expected.addAll(methods("--nightly"));
        expected.addAll(methods("--weekly"));

        assertEquals(expected, new TreeSet<>(methods("--all")));
    }

    @Test
    void aTagCanBeLeftOut() {
        Set<String> leftOut = new TreeSet<>(methods("--all"));
        leftOut.removeAll(methods("--all", "--without=kubernetes"));

        assertEquals(methods("^Kubernetes(Hooks|Load|Cleanup)"), leftOut);
        assertThrows(IllegalArgumentException.class, () -> methods("--without=kubernets"));
    }

    /** A mistyped tag would silently put a test into another tier. */
    @Test
    void testsUseOnlyKnownTags() {
        Set<String> unknown = new TreeSet<>();
        TestSelection.findAllMethods().forEach(test -> test.getTags().forEach(tag -> unknown.add(tag.getName())));
        unknown.removeAll(TestTier.Tags.NOT_UNIT);
        unknown.removeAll(Set.of(TestTier.Tags.PROCESSES, TestTier.Tags.SIMULATION));

        assertEquals(Set.of(), unknown);
    }

    /** The runner compiles only the directories that AllTests lists. */
    @Test
    void everyTestFileIsCompiled() throws Exception {
        Set<String> compiled = TestSelection.findAllMethods().stream()
                .map(test -> ((MethodSource) test.getSource().orElseThrow()).getClassName())
                .collect(Collectors.toSet());

        Path tests = Repository.ROOT.resolve("tests");
        try (Stream<Path> files = Files.walk(tests)) {
            List<String> missing = files.filter(file -> file.toString().endsWith("Test.java"))
                    .map(file -> tests.relativize(file)
                            .toString()
                            .replace(".java", "")
                            .replace('/', '.'))
                    .filter(name -> !compiled.contains(name))
                    .toList();
            assertEquals(List.of(), missing);
        }
    }

    @Test
    void mavenRunsTheSameUnitTests() throws Exception {
        String pom = Files.readString(Repository.ROOT.resolve("pom.xml"));
        String excluded = pom.replaceFirst("(?s).*<excludedGroups>(.*)</excludedGroups>.*", "$1");

        assertEquals(Set.copyOf(TestTier.Tags.NOT_UNIT), Set.of(excluded.strip().split(",\\s*")));
    }

    private static Set<String> methods(String... args) {
        return TestSelection.findMethods(TestOptions.parse(List.of(args)));
    }
}
