package scripts.lib.experiments.scenario;

import java.time.Duration;
import java.util.*;
import scripts.lib.faults.node.Faults;

/**
 * One parsed action of a scenario. Components that don't apply to the keyword are null.
 *
 * @param target a node, role, name, link, group member or condition, or "all"
 * @param name the name that "as NAME" gives to the affected nodes
 * @param duration how long the action lasts, or the added delay for "slow-link"
 * @param text the free text of "step" and "means", the specification of a wire fault, or the "torn" modifier
 */
public record ScenarioAction(Place place, String word, String target, String name, Duration time, String text) {
    /** These actions affect the links between nodes. The "slow" action isn't listed, because it affects a node. */
    public static final List<String> OF_LINKS = List.of("cut", "slow-link", "heal");

    /** These actions inject faults into the traffic between the producer and the brokers. */
    public static final List<String> OF_WIRE = List.of("delay", "drop", "swallow", "refuse", "silence");

    /** These actions affect the members of the built-in consumer group. */
    public static final List<String> OF_MEMBERS = List.of("add-member", "stop-member", "kill-member", "pause-member");

    /** These actions reconfigure the running cluster. Each one matches a subcommand of {@code cluster}. */
    public static final List<String> OF_CLUSTER =
            List.of("add-controller", "remove-controller", "replace-controller", "upgrade", "upgrade-features");

    static final String TORN = "torn";

    /**
     * An action's position in the scenario.
     *
     * @param iteration the current iteration of a counted repeat block, starting at 1, or 0 outside such a block
     * @param iterations the block's total number of iterations, or 0 outside such a block
     */
    public record Place(int line, int turn, int turns) {}

    public static ScenarioAction of(int line, String actionKeyword) {
        return new ScenarioAction(new Place(line, 0, 0), actionKeyword, null, null, null, null);
    }

    public ScenarioAction on(String newTarget) {
        return new ScenarioAction(place, word, newTarget, name, time, text);
    }

    ScenarioAction withName(String newName) {
        return new ScenarioAction(place, word, target, newName, time, text);
    }

    ScenarioAction withDuration(Duration newDuration) {
        return new ScenarioAction(place, word, target, name, newDuration, text);
    }

    ScenarioAction withText(String newText) {
        return new ScenarioAction(place, word, target, name, time, newText);
    }

    ScenarioAction withIteration(int iteration, int iterations) {
        return new ScenarioAction(new Place(place.line, iteration, iterations), word, target, name, time, text);
    }

    public Optional<Faults.Kind> fault() {
        return Faults.Kind.of(word);
    }

    public boolean isFault() {
        return fault().isPresent();
    }

    /** Returns true if a power cut should simulate a torn write, which leaves part of the first lost batch on disk. */
    public boolean isTorn() {
        return TORN.equals(text);
    }

    public boolean isHeading() {
        return word.equals("step");
    }

    /** Returns true if the action starts a notebook step. The waits that follow it belong to the same step. */
    public boolean beginsStep() {
        return isFault()
                || OF_MEMBERS.contains(word)
                || OF_CLUSTER.contains(word)
                || OF_LINKS.contains(word)
                || OF_WIRE.contains(word)
                || List.of("start", "slow", "probe").contains(word);
    }
}
