//RESOURCES fault-messages*.properties

package scripts.lib.faults.model;

import java.util.Set;
import scripts.lib.core.cli.Messages;

/**
 * A kind of fault. Scenarios, random schedules, the matrix, mysteries and reports know a fault only through this class.
 * {@link FaultCatalog} lists the built-in faults.
 */
public abstract class Fault {
    public static final String MESSAGES = "fault-messages";

    /** What a fault acts on. This determines its syntax in a scenario. */
    public enum Target {
        /** A node, until the scenario starts it again: {@code kill controller as first for 5s}. */
        NODE,
        /** One node, a rack or all nodes: {@code power-off rack:a torn}. */
        MACHINES,
        /** A node, for a fixed time: {@code slow 2 for 20s}. */
        NODE_FOR_DURATION,
        /** Links between nodes, until the scenario heals them: {@code cut 1 from others}. */
        LINKS,
        /** Links between nodes, with a delay: {@code slow 1-2 by 200ms}. */
        LINKS_WITH_DELAY,
        /** The requests of a client: {@code drop produce once}. */
        REQUESTS,
        /** A member of the consumer group: {@code kill-member m-1}. */
        MEMBER,
        /** A member of the consumer group, for a fixed time: {@code pause-member for 15s}. */
        MEMBER_FOR_DURATION,
        /** An instance of the application under {@code crash-test}: {@code crash app 2 before commit}. */
        APP;

        /** Returns true if the fault lasts until a "start" step, and emits a {@code fault} event with its name. */
        public boolean isNode() {
            return this == NODE || this == MACHINES;
        }

        public boolean isLinks() {
            return this == LINKS || this == LINKS_WITH_DELAY;
        }

        public boolean isMember() {
            return this == MEMBER || this == MEMBER_FOR_DURATION;
        }
    }

    /** How a fault appears to the rest of the cluster. The outage analysis chooses its explanations by the effect. */
    public enum Effect {
        /** The process ends without a warning. */
        CRASH,
        /** The process ends without a warning, and loses the data that it hasn't flushed. */
        POWER_LOSS,
        /** The process hands over its partitions and exits. */
        SHUTDOWN,
        /** The process keeps running, but doesn't respond. */
        UNRESPONSIVE,
        /** Some nodes can't reach each other. */
        PARTITION,
        /** Everything works, but takes longer. */
        SLOWDOWN,
        /** Only a client is affected. */
        CLIENT;

        public boolean endsProcess() {
            return this == CRASH || this == POWER_LOSS || this == SHUTDOWN;
        }
    }

    /** A condition without which the fault is impossible. */
    public enum Need {
        /** The nodes are local processes. */
        EMBEDDED_NODES,
        /** Embedded nodes were started with links that can be cut. */
        LINKS,
        /** The operating system has signals, unless the nodes run elsewhere. */
        NODE_SIGNALS,
        /** The operating system has signals. */
        CLIENT_SIGNALS
    }

    /** Identifies the fault in events and in message keys. */
    public final String name;

    public final Target target;
    public final Effect effect;
    private final Set<Need> needs;

    protected Fault(String name, Target target, Effect effect, Need... needs) {
        this.name = name;
        this.target = target;
        this.effect = effect;
        this.needs = Set.of(needs);
    }

    /** Returns the first word of the fault's line in a scenario. */
    public String keyword() {
        return name;
    }

    public final boolean needs(Need need) {
        return needs.contains(need);
    }

    /**
     * Returns true if Kafka promises to keep acks=all writes even if other faults occur at the same time. A node that
     * loses data depends on the other replicas.
     */
    public final boolean isSurvivableWithOtherFaults() {
        return effect != Effect.POWER_LOSS;
    }

    public abstract Injection inject(FaultSite site, FaultRequest request) throws Exception;

    /** Ends the fault once its "for" clause has elapsed. */
    public void revert(FaultSite site, Injection injection) throws Exception {
        site.startNodes(injection.nodes());
    }

    /** Returns the shell command that injects the fault by hand, or a note if there is none. */
    public String command(Messages language, String arguments) {
        return Messages.of(language.language, MESSAGES).text("command.none");
    }

    /** Returns one of the fault's messages, such as its "title", in the same language as the given messages. */
    public final String text(Messages language, String part, Object... arguments) {
        return Messages.of(language.language, bundle()).text(messageKey(part), arguments);
    }

    protected String bundle() {
        return MESSAGES;
    }

    protected String messageKey(String part) {
        return part + "." + name;
    }

    @Override
    public final String toString() {
        return name;
    }
}
