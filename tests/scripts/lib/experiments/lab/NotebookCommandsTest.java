package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.cluster.runtime.ProcessCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.ProgramSecrets;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.model.RequestFault;
import scripts.lib.steps.killnode.RuntimeKind;

/** A reader must be able to paste the notebook's commands into a shell. */
class NotebookCommandsTest {
    @Test
    void aScenarioFileIsQuoted() {
        LabOptions options = new LabOptions();
        options.runtime = RuntimeKind.EMBEDDED;
        options.records = 10;
        var noArguments = new CommandLine(CommandLine.Model.CommandSpec.create()).parseArgs();

        assertEquals(
                "lab --scenario 'my faults.txt' --records 10",
                options.command(noArguments, LabScenario.of("my faults.txt", List.of()), "", "en"));
    }

    @Test
    void aWireFaultWithAnApostropheIsQuoted() {
        var request = Fault.Request.of(RequestFault.DROP, null).withText("drop produce client ann's");

        assertEquals("witness --fault 'drop produce client ann'\\''s'", RequestFault.DROP.command(null, request));
    }

    @Test
    void brokerPropertiesAreQuotedAndMasked(@TempDir Path directory) throws Exception {
        var settings = new ExperimentCluster.Settings(
                RuntimeKind.EMBEDDED, Optional.empty(), directory, null, null, directory);
        ProcessCluster cluster = new ProcessCluster(settings, Set.of(), new Cli.Common(), LabRun.messages("en"));
        cluster.brokerProperties.values.put("super.users", "User:a;User:b");
        cluster.brokerProperties.values.put("ssl.key.password", "opensesame");

        Cli.Common common = new Cli.Common();
        common.out = ExperimentCluster.quiet();
        common.err = ExperimentCluster.quiet();
        common.secrets = ProgramSecrets.in(cluster.brokerProperties.toArguments(), Map.of());
        LabJournal journal = new LabJournal(common, LabRun.messages("en"), Writer.nullWriter(), e -> {});
        journal.begin("Boot the cluster", cluster.command());

        var run = new LabNotebook.Run("A run", "lab", false, 3);
        new LabReport(
                        common,
                        journal,
                        new LabFolder(directory, LabRun.FILES),
                        new LabVerdict(),
                        run,
                        TerminalWidth.NO_LIMIT)
                .write(new LabVerdict.End("classic", "INTERRUPTED", Duration.ofSeconds(1)));

        String written = Files.readString(directory.resolve("notebook.md"));
        assertFalse(written.contains("opensesame"), written);
        assertTrue(written.contains("super.users=User:a;User:b' "), written);
    }
}
