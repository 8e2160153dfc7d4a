package scripts.lib.experiments.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.Lab;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.experiments.lab.LabRun;
import support.TestCluster;

/** Tests the keywords set, name, expect and transaction, and the options of the lab that belong to them. */
class ScenarioDeclarationsTest {
    private static final Messages ENGLISH = LabRun.messages("en");

    private static LabScenario parse(String lines) {
        return LabScenario.parse("f", List.of(lines.split(";")), ENGLISH, ClusterRoles.CLASSIC);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "set color red | line 1: 'color' isn't a setting.",
                "set nodes 10 | line 1: '10' isn't valid for 'nodes'.",
                "set acks 1;set acks all | line 2: The scenario already sets 'acks'.",
                "set nodes 3;set brokers 3 | line 2: You can't combine 'nodes'",
                "name controller | line 1: 'controller' must be followed by 'as NAME'.",
                "kill another | line 1: 'another' isn't a valid target",
                "expect rain | line 1: 'expect' must be followed by",
                "expect probe create topic ok | line 1: 'expect probe' examines the latest probe.",
                "probe;expect probe make coffee ok | line 2: 'make coffee' isn't one of the probe's checks.",
                "expect epoch changed otherwise | line 1: 'otherwise' must be followed by some text.",
                "transaction commit | line 1: No transaction is open here.",
                "transaction write 8 | line 1: '8' isn't a valid partition."
            })
    void invalidLinesAreRejectedWithTheirNumber(String lines, String problem) {
        Cli.Exit exit = assertThrows(Cli.Exit.class, () -> parse(lines));

        assertEquals(Cli.USAGE, exit.code);
        assertTrue(exit.getMessage().contains(problem), exit.getMessage());
    }

    @Test
    void commandLineOverridesTheDeclaredSettings() {
        LabScenario scenario = parse("set timeouts fast;set records 500;set acks 1;set rate 7;kill 1");
        Lab lab = new Lab();
        lab.common.configure(lab, TestCluster.quiet(), event -> {}, List.of("--acks", "all", "--records", "9"));

        lab.choice.applyDefaults(
                scenario.settings, lab.common.spec.commandLine().getParseResult());

        assertEquals(
                List.of(Timeouts.FAST, 9L, "all", 7.0),
                List.of(lab.choice.timeouts, lab.choice.records, lab.choice.settings.acks, lab.choice.rate));
    }

    @Test
    void wireFaultsGoToTheTransactionalProducerIfThereIsOne() {
        assertTrue(parse("delay produce by 1s").needsWitness());
        assertFalse(parse("delay produce by 1s;transaction write 0").needsWitness());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--kafka latest | --kafka needs a version",
                "--kafka 2.8.1 | Kafka 2.8.1 is too old.",
                "--kafka 3.9.1 --runtime docker | --kafka works only with embedded nodes.",
                "--acks 0 | --acks must be 1 or all.",
                "--acks 1 --mystery | --mystery chooses its own acks setting.",
                "--unsafe | Add --explore.",
                "--explore 1m --schedules 0 | --schedules must be greater than 0.",
                "--explore 1m --scenario zombie | Remove either --explore or --scenario."
            })
    void conflictingOptionsAreRejected(String options, String problem, @TempDir Path directory) {
        String[] args = TestCluster.with(
                options.split(" "),
                "--out",
                directory.resolve("run").toString(),
                "--data-dir",
                directory.resolve("cluster").toString());

        TestCluster.Run run = TestCluster.run(Lab::run, args).exits(Cli.USAGE);

        assertTrue(run.err().contains(problem), run.err());
        assertFalse(Files.exists(directory.resolve("run")));
    }
}
