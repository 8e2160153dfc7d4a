package scripts.lib.experiments.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.experiments.engine.StepCount;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.options.checks.StoredOptions;
import support.PlantedRun;

/** Tests the dashboard that the lab serves. */
class LabDashboardTest {
    @TempDir
    Path directory;

    @Test
    void showsHowManyStepsTheClassicLabHas() throws Exception {
        new PlantedRun().phase(0, "Boot the cluster", "start").write(directory);
        LabScenario classic = LabScenario.of("classic", LabRun.messages("en"), ClusterRoles.CLASSIC);

        try (LabDashboard dashboard = new LabDashboard(directory, 0)) {
            StepCount steps = new StepCount();
            LabRun.expectSteps(steps, classic, new StoredOptions(), true);
            dashboard.plan(steps.total());
            try (InputStream page = URI.create(dashboard.address()).toURL().openStream()) {
                assertTrue(new String(page.readAllBytes(), UTF_8).contains(">Step 1 of 19: Boot the cluster<"));
            }
        }
    }
}
