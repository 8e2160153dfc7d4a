package scripts.lib.experiments.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import scripts.lib.cluster.probe.ProbeAnswer;
import scripts.lib.cluster.runtime.ClusterWatch;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.events.EventFields;
import scripts.lib.experiments.scenario.ScenarioAction;

/** Evaluates a scenario's "expect" actions. An unmet expectation fails the run, but the scenario continues. */
public final class ScenarioExpectations {
    /**
     * The result of one "expect" action.
     *
     * @param condition the condition as the scenario states it
     * @param observation a sentence about the actual result
     * @param explanation the scenario's text for an unmet expectation, or an empty string
     */
    public record Result(String condition, boolean isMet, String observation, String explanation) {
        public String describe() {
            return isMet ? observation : (observation + " " + explanation).strip();
        }

        EventFields fields() {
            return new EventFields()
                    .with("condition", condition)
                    .with("met", isMet)
                    .with("text", describe());
        }
    }

    private final LabJournal journal;
    private final ClusterWatch watch;
    private final List<Result> results = new ArrayList<>();
    private long epochBeforeLatestChange;
    private List<ProbeAnswer> latestProbe = List.of();

    ScenarioExpectations(LabJournal journal, ClusterWatch watch) {
        this.journal = journal;
        this.watch = watch;
    }

    /** Call this before an action injects or reverts a fault. */
    void beforeChange() {
        epochBeforeLatestChange = watch.highestEpoch();
    }

    void onProbe(List<ProbeAnswer> answers) {
        latestProbe = answers;
    }

    List<Result> results() {
        return List.copyOf(results);
    }

    Result evaluate(ScenarioAction action) throws Exception {
        String explanation = Objects.requireNonNullElse(action.text(), "");
        Result result = action.target().startsWith("epoch ")
                ? evaluateEpoch(action.target(), explanation)
                : evaluateProbe(action.target(), explanation);

        results.add(result);
        journal.say(result.isMet ? "expect.met" : "expect.unmet", result.condition, result.observation);
        journal.emit("expectation", "condition", result.condition, "met", result.isMet);
        return result;
    }

    private Result evaluateEpoch(String condition, String explanation) throws Exception {
        // The first snapshot may have been begun before this step, and only the second one is certainly fresh.
        watch.await("controller", snapshot -> true);
        watch.await("controller", snapshot -> true);

        long epoch = watch.highestEpoch();
        boolean hasChanged = epoch != epochBeforeLatestChange;
        String observation = hasChanged
                ? journal.text("expect.new-epoch", epochBeforeLatestChange, epoch)
                : journal.text("expect.same-epoch", epoch);
        return new Result(condition, hasChanged == condition.equals("epoch changed"), observation, explanation);
    }

    private Result evaluateProbe(String condition, String explanation) {
        String check = condition.substring("probe ".length(), condition.lastIndexOf(' '));
        String expected = condition.substring(condition.lastIndexOf(' ') + 1);

        // Some checks have one result for each broker.
        List<String> outcomes = latestProbe.stream()
                .filter(answer -> answer.question().equals(check) && answer.outcome() != ProbeAnswer.Outcome.NOT_ASKED)
                .map(answer -> answer.outcome().toString())
                .distinct()
                .toList();
        if (outcomes.isEmpty()) {
            throw new Cli.Exit(Cli.INCOMPLETE, journal.text("expect.not-probed", check));
        }

        String observation = journal.text("expect.probed", check, String.join(", ", outcomes));
        return new Result(condition, outcomes.equals(List.of(expected)), observation, explanation);
    }
}
