package compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.ElectionType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import scripts.common.connection.ReachTest;
import scripts.lib.cluster.embedded.NodeSpec;
import scripts.lib.core.cli.Cli;
import scripts.lib.steps.watchisr.Snapshot;
import support.Inconclusive;
import support.Repository;
import support.TestCluster;

/** Runs the latest release next to the working tree, and fails if an interface in its manual differs. */
@Tag("releases")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CompatibilityTest {
    private static final String INTENDED_DIFFERENCES = "tests/compatibility/intended-differences.txt";

    /** The test runner truncates a longer failure message. */
    private static final int MAX_LINES_IN_MESSAGE = 100;

    private final Map<String, String> placeholders = new HashMap<>();

    private Release baseline;
    private Comparison comparison;
    private IntendedDifferences intended;
    private Inputs inputs;
    private List<String> storedRuns;

    /** The topics of other tests. This is null until a test uses the cluster. */
    private Set<String> existingTopics;

    private Set<String> inputTopics = Set.of();
    private int targetNode;

    @BeforeAll
    void buildReleases() throws Exception {
        Optional<ReleaseBuild> latest = ReleaseBuild.findLatest();
        assumeTrue(
                latest.isPresent(), "This checkout has no git history with the release " + ReleaseBuild.LATEST + ".");

        baseline = Release.of(latest.orElseThrow().classPath());
        Path outputDirectory = Files.createTempDirectory(TestCluster.HOME, "outputs");
        comparison = new Comparison(baseline, Release.ofWorkingTree(), outputDirectory);
        intended = new IntendedDifferences(Files.readString(Repository.ROOT.resolve(INTENDED_DIFFERENCES)));

        Path inputDirectory = Files.createTempDirectory(TestCluster.HOME, "inputs");
        inputs = new Inputs(inputDirectory);
        storedRuns = inputs.createFiles();
        placeholders.put("{in}", inputDirectory.toString());
        placeholders.put("{data}", TestCluster.DATA);
    }

    @AfterAll
    void restoreCluster() throws Exception {
        if (existingTopics == null) {
            return;
        }

        TestCluster.startNode("all").exits(0);
        TestCluster.healthy();
        List<String> ownTopics = new ArrayList<>(topics());
        ownTopics.removeAll(existingTopics);
        TestCluster.deleteTopics(ownTopics);
    }

    /** A new command needs a case only once it has been released. */
    @Test
    @Order(1)
    void everyReleasedCommandHasACase() throws Exception {
        Set<String> commands = new TreeSet<>(baseline.commands());
        Stream.of(Cases.storedRuns(storedRuns), Cases.withoutCluster(), Cases.healthy(), Cases.nodeDown())
                .flatMap(List::stream)
                .forEach(testCase -> testCase.commands().forEach(commands::remove));

        assertEquals(Set.of(), commands, "Add these commands to Cases.java");
    }

    @Test
    @Order(2)
    void optionsAreCompatible() throws Exception {
        assertNone(Situation.OPTIONS, intended.unintended(comparison.compareOptions()));
    }

    @Test
    @Order(3)
    void outputIsCompatibleWithoutACluster() throws Exception {
        List<Case> cases = new ArrayList<>(Cases.usage(baseline.commands()));
        cases.addAll(Cases.storedRuns(storedRuns));
        cases.addAll(Cases.withoutCluster());

        try (ReachTest.Planted webServer = new ReachTest.Planted(ReachTest.Kind.STRANGE)) {
            placeholders.put("{not-kafka}", webServer.address());
            assertCompatible(Situation.NO_CLUSTER, cases);
        }
    }

    @Tag("nightly")
    @Test
    @Order(4)
    void outputIsCompatibleOnAHealthyCluster() throws Exception {
        assertCompatible(Situation.HEALTHY, Cases.healthy());
    }

    @Tag("nightly")
    @Test
    @Order(5)
    void outputIsCompatibleWithANodeDown() throws Exception {
        assertCompatible(Situation.NODE_DOWN, Cases.nodeDown());
    }

    private void assertCompatible(Situation situation, List<Case> cases) throws Exception {
        establish(situation);

        List<Difference> differences = new ArrayList<>();
        for (Case testCase : cases) {
            differences.addAll(Inconclusive.ask(testCase.toString(), () -> compare(situation, testCase)));
        }
        assertNone(situation, differences);
    }

    /** If a busy cluster changes its leaders between the two runs, their differences say nothing about the code. */
    private List<Difference> compare(Situation situation, Case testCase) throws Exception {
        List<Object> before = readLeadership(situation);
        List<Difference> differences = intended.unintended(comparison.compare(situation, testCase, placeholders));
        if (!differences.isEmpty() && !readLeadership(situation).equals(before)) {
            establish(situation);
            throw new Inconclusive("the cluster changed meanwhile\n" + differences);
        }
        return differences;
    }

    /** Returns the quorum's epoch, the unfenced brokers, and the leaders and ISRs of the topics that the cases use. */
    private List<Object> readLeadership(Situation situation) throws Exception {
        if (situation == Situation.NO_CLUSTER) {
            return List.of();
        }

        try (Admin admin = TestCluster.admin()) {
            return List.of(
                    admin.describeMetadataQuorum().quorumInfo().get().leaderEpoch(),
                    Set.copyOf(admin.describeCluster().nodes().get()),
                    admin.describeTopics(inputTopics).allTopicNames().get());
        }
    }

    private void assertNone(Situation situation, List<Difference> differences) {
        List<String> problems = new ArrayList<>();
        differences.forEach(difference -> problems.add(difference.toString()));
        intended.unused(situation).forEach(pattern -> problems.add("This entry matches nothing: " + pattern));

        String list = String.join("\n", problems);
        if (problems.size() > MAX_LINES_IN_MESSAGE) {
            System.err.println(list);
            list = "See the " + problems.size() + " lines above.";
        }
        assertTrue(
                problems.isEmpty(), "Fix these differences, or update " + INTENDED_DIFFERENCES + ":\n" + list + "\n");
    }

    /** Brings the cluster into a situation, and waits until it is at rest. */
    private void establish(Situation situation) throws Exception {
        if (situation == Situation.NO_CLUSTER) {
            return;
        }

        if (situation == Situation.HEALTHY || existingTopics == null) {
            startCluster();
        }
        if (situation != Situation.HEALTHY) {
            killTargetNode();
        }

        // Kafka moves the leaders back only every five minutes, and until then, health has a note about them.
        try (Admin admin = TestCluster.admin()) {
            admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
        }
    }

    private void startCluster() throws Exception {
        TestCluster.healthy();
        if (existingTopics == null) {
            existingTopics = topics();
            inputs.createTopicsAndLedgers(baseline);
            inputTopics = new TreeSet<>(topics());
            inputTopics.removeAll(existingTopics);
        }

        targetNode = TestCluster.follower();
        placeholders.put("{node}", String.valueOf(targetNode));
    }

    private void killTargetNode() throws Exception {
        if (TestCluster.runs(targetNode)) {
            TestCluster.awaitInSync();
            TestCluster.killNode(String.valueOf(targetNode), "--force").exits(0);
        }

        Snapshot fenced = TestCluster.awaitSnapshot(
                Cli.Common.LAB_NODES,
                Set.of(),
                snapshot -> snapshot.controller() >= 0
                        && snapshot.brokers().size() == NodeSpec.IDS.size() - 1
                        && !snapshot.brokers().contains(targetNode));
        placeholders.put("{controller}", String.valueOf(fenced.controller()));
    }

    private static Set<String> topics() throws Exception {
        try (Admin admin = TestCluster.admin()) {
            return admin.listTopics().names().get();
        }
    }
}
