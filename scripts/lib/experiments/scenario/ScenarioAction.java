package scripts.lib.experiments.scenario;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import scripts.lib.faults.model.AppFault;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.model.FaultCatalog;
import scripts.lib.faults.model.LinkTarget;
import scripts.lib.faults.model.MemberFault;
import scripts.lib.faults.model.NetworkFault;
import scripts.lib.faults.model.RequestFault;

/**
 * One parsed action of a scenario. Components that don't apply to the keyword are null.
 *
 * @param keyword the first word of the line, or the name of a fault
 * @param target a node, role, name, link, group member or condition, or "all"
 * @param name the name that "as NAME" gives to the affected nodes
 * @param duration how long the action lasts, or the added delay for "slow-link"
 * @param text the free text of "step", "means" and "expect", the specification of a wire fault, or "torn"
 */
public record ScenarioAction(
        Position position,
        String keyword,
        String target,
        String name,
        Duration duration,
        String text,
        Optional<Fault> fault) {
    public static final ScenarioAction START_ALL = of(0, "start").withTarget("all");
    public static final ScenarioAction HEAL_ALL = of(0, "heal");

    /** These actions reconfigure the running cluster. Each one matches a subcommand of {@code cluster}. */
    public static final List<String> CLUSTER_ACTIONS =
            List.of("add-controller", "remove-controller", "replace-controller", "upgrade", "upgrade-features");

    /** In a "name" action, this selects the broker with the lowest ID that has no name yet. */
    public static final String ANOTHER = "another";

    static final String TRANSACTION = "transaction";

    /**
     * An action's position in the scenario.
     *
     * @param iteration the current iteration of a counted repeat block, starting at 1, or 0 outside such a block
     * @param iterations the block's total number of iterations, or 0 outside such a block
     */
    public record Position(int line, int iteration, int iterations) {}

    public static ScenarioAction of(int line, String actionKeyword) {
        return new ScenarioAction(
                new Position(line, 0, 0), actionKeyword, null, null, null, null, FaultCatalog.named(actionKeyword));
    }

    static ScenarioAction of(int line, Fault.Request request) {
        return new ScenarioAction(
                new Position(line, 0, 0),
                request.fault().name,
                request.target(),
                request.name(),
                request.duration(),
                request.text(),
                Optional.of(request.fault()));
    }

    public static ScenarioAction inject(Fault fault, String faultTarget) {
        return of(0, fault.name).withTarget(faultTarget);
    }

    public static ScenarioAction await(Condition condition) {
        return of(0, "await").withTarget(condition.toString());
    }

    public static ScenarioAction waitFor(Duration time) {
        return of(0, "wait").withDuration(time);
    }

    public ScenarioAction withTarget(String newTarget) {
        return new ScenarioAction(position, keyword, newTarget, name, duration, text, fault);
    }

    ScenarioAction withName(String newName) {
        return new ScenarioAction(position, keyword, target, newName, duration, text, fault);
    }

    ScenarioAction withDuration(Duration newDuration) {
        return new ScenarioAction(position, keyword, target, name, newDuration, text, fault);
    }

    public ScenarioAction withText(String newText) {
        return new ScenarioAction(position, keyword, target, name, duration, newText, fault);
    }

    ScenarioAction withIteration(int iteration, int iterations) {
        return new ScenarioAction(
                new Position(position.line, iteration, iterations), keyword, target, name, duration, text, fault);
    }

    /** Returns the arguments of an action that is a fault. */
    public Fault.Request request() {
        return new Fault.Request(fault.orElseThrow(), target, name, duration, text);
    }

    public boolean isFaultOf(Class<? extends Fault> family) {
        return fault.filter(family::isInstance).isPresent();
    }

    public boolean affectsLinks() {
        return keyword.equals("heal") || isFaultOf(NetworkFault.class);
    }

    public boolean affectsMembers() {
        return keyword.equals("add-member") || isFaultOf(MemberFault.class);
    }

    public boolean affectsApp() {
        return isFaultOf(AppFault.class);
    }

    /** Returns true if the action concerns the leader to which the application of crash-test is writing. */
    public boolean targetsWrittenLeader() {
        return nodes().contains(AppFault.WRITTEN_LEADER);
    }

    public boolean isWireFault() {
        return isFaultOf(RequestFault.class);
    }

    public boolean changesCluster() {
        return CLUSTER_ACTIONS.contains(keyword);
    }

    public boolean needs(Fault.Need need) {
        return fault.map(kind -> kind.needs(need)).orElseGet(() -> switch (need) {
            case EMBEDDED_NODES -> changesCluster() || affectsLinks();
            case LINKS -> affectsLinks();
            case NODE_SIGNALS -> keyword.equals("upgrade");
            case CLIENT_SIGNALS -> false;
        });
    }

    public boolean isTransaction() {
        return keyword.equals(TRANSACTION);
    }

    public boolean isHeading() {
        return keyword.equals("step");
    }

    /** Returns true if the action starts a notebook step. The waits that follow it belong to the same step. */
    public boolean startsStep() {
        return fault().isPresent()
                || changesCluster()
                || List.of("start", "heal", "add-member", "probe").contains(keyword);
    }

    /** Returns the nodes, roles and names that the action refers to. */
    List<String> nodes() {
        if (fault().isPresent()) {
            return fault().get().nodesOf(request());
        }
        if (target() == null) {
            return List.of();
        }
        if (!affectsLinks()) {
            return List.of(target());
        }

        LinkTarget link = LinkTarget.parse(target());
        return List.of(link.node(), link.peer());
    }
}
