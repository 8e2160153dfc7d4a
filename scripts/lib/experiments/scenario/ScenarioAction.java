package scripts.lib.experiments.scenario;

import java.time.Duration;
import java.util.*;
import scripts.lib.faults.node.Faults;

/** An action; what its word does not take is null. The target is a node, a role, a name, a condition, or all. */
public record ScenarioAction(Place place, String word, String target, String name, Duration time, String text) {
    /** What is done to links between nodes. To slow a node is another word. */
    public static final List<String> OF_LINKS = List.of("cut", "slow-link", "heal");

    /** What is done to the messages between the producer and the brokers. */
    public static final List<String> OF_WIRE = List.of("delay", "drop", "swallow", "refuse", "silence");

    static final String TORN = "torn";
    /** What is done to the members of the consumer group. */
    public static final List<String> OF_MEMBERS = List.of("add-member", "stop-member", "kill-member", "pause-member");

    /** What 'cluster' changes while it runs, by the same words. */
    public static final List<String> OF_CLUSTER =
            List.of("add-controller", "remove-controller", "replace-controller", "upgrade", "upgrade-features");

    /** Where an action stands: its line, and which turn it is of a repeat; turns are 0 outside of one. */
    public record Place(int line, int turn, int turns) {}

    public static ScenarioAction of(int line, String word) {
        return new ScenarioAction(new Place(line, 0, 0), word, null, null, null, null);
    }

    public ScenarioAction on(String newTarget) {
        return new ScenarioAction(place, word, newTarget, name, time, text);
    }

    ScenarioAction as(String newName) {
        return new ScenarioAction(place, word, target, newName, time, text);
    }

    ScenarioAction lasting(Duration newTime) {
        return new ScenarioAction(place, word, target, name, newTime, text);
    }

    ScenarioAction saying(String newText) {
        return new ScenarioAction(place, word, target, name, time, newText);
    }

    ScenarioAction inTurn(int turn, int turns) {
        return new ScenarioAction(new Place(place.line, turn, turns), word, target, name, time, text);
    }

    public Optional<Faults.Kind> fault() {
        return Faults.Kind.of(word);
    }

    public boolean isFault() {
        return fault().isPresent();
    }

    /** Returns whether a power cut leaves the first lost batch in part. */
    public boolean isTorn() {
        return TORN.equals(text);
    }

    public boolean isHeading() {
        return word.equals("step");
    }

    /** Returns whether it begins a step of the notebook. What is awaited after it belongs to that step. */
    public boolean beginsStep() {
        return isFault()
                || OF_MEMBERS.contains(word)
                || OF_CLUSTER.contains(word)
                || OF_LINKS.contains(word)
                || OF_WIRE.contains(word)
                || List.of("start", "slow", "probe").contains(word);
    }
}
