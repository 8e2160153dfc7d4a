package scripts.lib.experiments.engine;

/**
 * A step of the scenario that failed or timed out.
 *
 * @param step the number of the step in the notebook
 * @param reason a sentence that says what went wrong
 */
public record ScenarioFailure(int step, String title, String reason) {}
