package scripts.lib.experiments.engine;

import java.util.List;
import scripts.lib.core.cli.Messages;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.experiments.scenario.ScenarioAction;

/** Predicts how many steps a run will have, so that a step can be numbered as "9 of 19". */
public final class StepCount {
    private int totalSteps;
    private int finalSteps;
    private boolean isTotalShown;

    /** Expects a run that needs no recovery and skips no step. */
    public synchronized void expect(int stepsBefore, LabScenario scenario, int stepsAfter) {
        totalSteps = stepsBefore + countScenarioSteps(scenario.actions) + stepsAfter;
        finalSteps = stepsAfter;
    }

    private static int countScenarioSteps(List<ScenarioAction> actions) {
        int steps = 0;
        boolean isStepDue = true;
        for (ScenarioAction action : actions) {
            if (!action.isHeading() && (isStepDue || action.startsStep())) {
                steps++;
            }
            isStepDue = action.isHeading();
        }
        return steps;
    }

    public synchronized int total() {
        return totalSteps;
    }

    /** Replaces the rest of the scenario with one step that reverts its faults. */
    public synchronized void expectRecoveryAfter(int stepsSoFar) {
        totalSteps = stepsSoFar + 1 + finalSteps;
    }

    public synchronized void skipStep() {
        totalSteps--;
    }

    /** Adds the total to the headings. Only a terminal shows it, because programs may parse the piped output. */
    public synchronized void showTotal() {
        isTotalShown = true;
    }

    /** Returns a step's heading. The total grows if the run has more steps than expected. */
    public synchronized String heading(Messages messages, int number, String title) {
        return isTotalShown
                ? messages.text("screen.step", number, Math.max(number, totalSteps), title)
                : number + ". " + title;
    }
}
