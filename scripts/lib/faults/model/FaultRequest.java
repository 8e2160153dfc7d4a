package scripts.lib.faults.model;

import java.time.Duration;

/**
 * The arguments of a fault, as the scenario states them. A component is null if the fault doesn't have it.
 *
 * @param target what the fault acts on, such as a node, a role, a link or a group member
 * @param name the name that "as NAME" gives to the affected nodes
 * @param duration how long the fault lasts, or the delay on a link
 * @param text any further argument, such as the specification of a wire fault
 */
public record FaultRequest(Fault fault, String target, String name, Duration duration, String text) {
    public static FaultRequest of(Fault fault, String target) {
        return new FaultRequest(fault, target, null, null, null);
    }

    FaultRequest withName(String newName) {
        return new FaultRequest(fault, target, newName, duration, text);
    }

    public FaultRequest withDuration(Duration newDuration) {
        return new FaultRequest(fault, target, name, newDuration, text);
    }

    public FaultRequest withText(String newText) {
        return new FaultRequest(fault, target, name, duration, newText);
    }
}
