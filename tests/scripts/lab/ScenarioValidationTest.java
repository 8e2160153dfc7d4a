package scripts.lab;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.Lab;
import scripts.lib.core.cli.Cli;
import support.TestCluster;

/** The lab reports a mistake in a scenario before it starts a node. */
class ScenarioValidationTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        kil 1 | Did you mean 'kill'?
        kill-node 1 | Did you mean 'kill'?
        kill controler | Did you mean 'controller'?
        kill 1 as victim;start victm | Did you mean 'victim'?
        kill 1;await insync | Did you mean 'in-sync'?
        set record 5;kill 1 | Did you mean 'records'?
        kill leader:critical-data-0 | Did you mean 'critical_data'?
        cut 1->follower:critical_data-8 | has only the partitions 0 to 7
        cut 1-7 | line 1: The cluster has no node 7.
        cut 2-kafka02 | A link needs two different nodes.
        drop produce node 9 | The cluster has no node 9.
        wait 1s;power-off rack:a | line 2: The cluster has no rack 'a'. Choose from rack1, rack2, rack3.
        wait 5 minutes | 'minutes' isn't a unit. Write '5m'.
        kill 1 for 200 milliseconds | Write '200ms'.
        kill-member m2 | Did you mean 'm-2'?
        pause-member 2 for 5s | Did you mean 'm-2'?
        kill coordinator:orders | The cluster won't have a group 'orders'. Use coordinator:lab.
        add-member;kill-member m-4;stop-member m-5 | line 3: The group won't have a member m-5 here.
        kill-member;stop-member m-3;kill-member;kill-member | line 4: No member will be running here.
        """)
    void explainsTheMistake(String steps, String message, @TempDir Path directory) throws Exception {
        Path scenario = Files.writeString(directory.resolve("s.txt"), steps.replace(';', '\n'));
        Path data = directory.resolve("data");

        TestCluster.Run run = TestCluster.run(
                        Lab::run,
                        "--scenario",
                        "" + scenario,
                        "--runtime",
                        "embedded",
                        "--records",
                        "10",
                        "--data-dir",
                        "" + data,
                        "--out",
                        "" + directory.resolve("run"))
                .exits(Cli.USAGE);

        assertTrue(run.err().contains(message), run.err());
        assertFalse(Files.exists(data.resolve("kafka01")));
    }
}
