package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.core.cli.Messages;
import scripts.lib.experiments.engine.StepCount;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.options.checks.StoredOptions;

/** Tests how the lab numbers its steps. */
class LabPlanTest {
    private static final Messages ENGLISH = LabRun.messages("en");

    private final StepCount plan = new StepCount();

    @BeforeEach
    void planTheClassicLab() {
        LabRun.expectSteps(plan, LabScenario.of("classic", ENGLISH, ClusterRoles.CLASSIC), new StoredOptions(), true);
    }

    @Test
    void totalAppearsOnlyOnRequest() {
        assertEquals("9. Kill", plan.heading(ENGLISH, 9, "Kill"));

        plan.showTotal();
        assertEquals("9 of 19. Kill", plan.heading(ENGLISH, 9, "Kill"));
        assertEquals("9 \u0438\u0437 19. Kill", plan.heading(LabRun.messages("ru"), 9, "Kill"));
    }

    @Test
    void totalFollowsTheRunAndIsNeverExceeded() {
        plan.showTotal();
        assertEquals("20 of 20. Check", plan.heading(ENGLISH, 20, "Check"));

        plan.expectRecoveryAfter(7);
        assertEquals("8 of 15. Recover", plan.heading(ENGLISH, 8, "Recover"));

        plan.skipStep();
        assertEquals("14 of 14. Check", plan.heading(ENGLISH, 14, "Check"));
    }
}
