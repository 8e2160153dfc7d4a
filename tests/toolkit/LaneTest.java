package toolkit;

import static org.junit.jupiter.api.Assertions.*;

import java.nio.file.*;
import java.util.*;
import java.util.stream.*;
import org.junit.jupiter.api.Test;
import support.Repository;
import support.TestExecution;
import support.TestOptions;
import support.TestScheduler;
import support.TestTier;

/** Checks the test runner: every test runs in exactly one lane, and in one of the tiers that CI runs. */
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
                        || text.contains("extends DeliveryFixture");
                boolean onDocker = file.getFileName().toString().contains("Docker") || text.contains("TestEngine.up(");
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
    void everyTestRunsInExactlyOneLane() {
        for (String tier : List.of("--all", "--soak")) {
            TestOptions options = TestOptions.parse(List.of(tier));
            List<String> inLanes = new ArrayList<>();
            for (String lane : TestScheduler.LANES) {
                inLanes.addAll(TestExecution.findMethods(options.inLane(lane, List.of())));
            }

            TestExecution.findMethods(options)
                    .forEach(method -> assertTrue(inLanes.remove(method), "no lane runs " + method));
            assertEquals(List.of(), inLanes, "methods that run in several lanes");
        }
    }

    @Test
    void theTwoTiersOfCiTogetherRunEveryTestOnce() {
        List<String> both = new ArrayList<>(methods());
        both.addAll(methods("--rest"));

        assertEquals(
                methods("--all").stream().sorted().toList(),
                both.stream().sorted().toList());
        assertTrue(methods().containsAll(methods("--fast")));
    }

    private static Set<String> methods(String... args) {
        return TestExecution.findMethods(TestOptions.parse(List.of(args)));
    }
}
