package toolkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import support.Jdks;
import support.Repository;
import support.Terminal;
import support.TestCluster;
import support.TestOrder;

/** Runs the README's blocks as a new user would. */
@Tag("shell")
@Order(TestOrder.STOPS_SHARED_CLUSTER)
class ReadmeBlocksTest {
    private NewUser user;

    @AfterEach
    void stopNodes() {
        if (user != null) {
            user.close();
        }
    }

    /** JBang itself builds and starts these commands, with the JDK that a new user is most likely to download. */
    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void thePipelineAndALoadTestWorkThroughTheCatalog() throws Exception {
        String load = """
            jbang create-topic@kraft-lab load --partitions 1
            jbang perf@kraft-lab --topic load --num-records 1000 --record-size 100 --throughput -1 > perf.txt
            """;
        user = new NewUser(Jdks.newest());
        user.installJBang();

        // The load comes directly after the start, while every node is running.
        checkThePipeline(NewUser.readmeBlocks().get(1).replaceFirst("cluster@kraft-lab up.*\n", "$0" + load));

        String result = Files.readString(user.clone.resolve("perf.txt"));
        assertTrue(result.contains("1000 records sent"), result);
    }

    @Test
    void theNightlyTestRunsEveryBlock() throws Exception {
        assertEquals(5, NewUser.readmeBlocks().size(), "Add the new block to theLabAndTheScriptsWorkAsWritten.");
    }

    static Stream<Path> oldestAndNewestJdk() throws IOException {
        return Stream.of(Jdks.byVersion().firstEntry().getValue(), Jdks.newest())
                .distinct();
    }

    @Tag("nightly")
    @ParameterizedTest
    @MethodSource("oldestAndNewestJdk")
    @Timeout(value = 25, unit = TimeUnit.MINUTES)
    void theLabAndTheScriptsWorkAsWritten(Path jdk) throws Exception {
        assumeTrue(Terminal.has("mvn"), "Without a network, the launcher needs Maven to fetch JBang.");
        List<String> blocks = NewUser.readmeBlocks();
        user = new NewUser(jdk);

        // The launcher's block comes first, because it must work without an installed JBang.
        checkTheLab(blocks.get(0));
        user.installJBang();
        checkThePipeline(blocks.get(1));
        checkTheDrill(blocks.get(2));
        user.paste(blocks.get(3));
        checkTheLabByHand(blocks.get(4));
    }

    /** CI runs the block's test command itself, so it isn't repeated inside a test. */
    private void checkTheLab(String block) throws Exception {
        String testCommand = "./jbang test\n";
        assertTrue(block.endsWith(testCommand), block);

        TestCluster.Run lab = user.paste(block.replace(testCommand, ""));

        assertTrue(lab.out().contains("\nPASS: "), lab.toString());
        assertTrue(Files.isDirectory(user.clone.resolve("runs")), lab.toString());
    }

    private void checkThePipeline(String block) throws Exception {
        TestCluster.Run run = user.paste(block);

        assertTrue(run.out().matches("(?s).*kafka0\\d killed.*"), run.toString());
        assertEquals(List.of(), TestCluster.processesOf(user.home));
    }

    /** The limit would make this a test of the machine's speed. */
    private void checkTheDrill(String block) throws Exception {
        TestCluster.Run run = user.paste(block.replace("stall=8s", "stall=25s"));

        assertTrue(run.out().contains("\nPASS: every injected fault met stall=25s"), run.toString());
    }

    private void checkTheLabByHand(String block) throws Exception {
        // The producer must have run until its SIGTERM.
        TestCluster.Run run =
                user.paste(block.replace("wait $producer $watcher", "wait $watcher $producer; [[ $? == 143 ]]"));
        assertTrue(
                Files.readString(user.clone.resolve("report.html")).contains("class=\"verdict pass\""), run.toString());

        String steps = "(?s).*100000 records sent.*kafka0\\d killed.*32 of 48.*kafka0\\d killed.*(?i:quorum).*kafka0\\d"
                + " restored.*48 of 48.*";
        assertTrue(run.out().matches(steps), run.toString());
        assertTrue(Files.readString(user.clone.resolve("sent.txt")).contains("Sent: 1\n"), run.toString());

        String cleanup = "jbang cluster@kraft-lab delete";
        assertTrue(Files.readString(Repository.ROOT.resolve("README.md")).contains("`" + cleanup + "`"));
        user.paste(cleanup);
        assertEquals(List.of(), TestCluster.processesOf(user.home));
        assertFalse(Files.exists(user.home.resolve("kraft-lab/cluster/kafka01")), run.toString());
    }
}
