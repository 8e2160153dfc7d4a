package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Connection;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.LabJournal;
import support.PlantedBrokers;

class ReportedStoredStepTest {
    private final LabVerdict verdict = new LabVerdict();
    private final LabJournal journal =
            new LabJournal(new Cli.Common(), LabRun.messages("en"), Writer.nullWriter(), e -> {});

    @TempDir
    Path directory;

    @Test
    void theStepIsSkippedIfTheDeliveryCheckThrew() throws Exception {
        check("stored (.+)");

        assertEquals(List.of(), journal.steps);
        assertEquals(Cli.INCOMPLETE, verdict.exitCode());
    }

    @Test
    void theCommandQuotesAPatternWithAnApostrophe() throws Exception {
        verdict.delivery = new LabDelivery(List.of());
        check("it's (.+)");

        assertEquals("check-delivery producer.log --stored 'it'\\''s (.+)'", journal.steps.get(0).command);
    }

    private void check(String pattern) throws Exception {
        Files.createFile(directory.resolve("ledger.jsonl"));
        LabOptions options = new LabOptions();
        options.storedOptions.stored = Pattern.compile(pattern);
        journal.mute();

        try (PlantedBrokers brokers = new PlantedBrokers(PlantedBrokers.Kind.KAFKA_4, 0);
                LabFolder folder = new LabFolder(directory, LabRun.FILES)) {
            Cli.Common common =
                    Connection.of("lab", ExperimentCluster.quiet(), event -> {}, List.of("-b", brokers.address()));
            new ReportedStoredStep(options, journal, common).check(common, folder, verdict);
            common.logs.close();
        }
    }
}
