//RESOURCES fault-messages*.properties

package scripts.lib.faults.model;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import scripts.lib.core.cli.Messages;

/**
 * A kind of fault. Scenarios, random schedules, the matrix, mysteries and reports know a fault only through this class.
 * A family of faults parses its own lines, gives its own titles, and asks the {@link FaultSite} for what it needs.
 * {@link FaultCatalog} lists the built-in faults.
 */
public abstract class Fault {
    public static final String MESSAGES = "fault-messages";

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

    /**
     * The arguments of a fault, as the scenario states them. A component is null if the fault doesn't have it.
     *
     * @param target what the fault acts on, such as a node, a role, a link or a group member
     * @param name the name that "as NAME" gives to the affected nodes
     * @param duration how long the fault lasts, or the delay on a link
     * @param text any further argument, such as the specification of a wire fault
     */
    public record Request(Fault fault, String target, String name, Duration duration, String text) {
        public static Request of(Fault fault, String target) {
            return new Request(fault, target, null, null, null);
        }

        Request withName(String newName) {
            return new Request(fault, target, newName, duration, text);
        }

        public Request withDuration(Duration newDuration) {
            return new Request(fault, target, name, newDuration, text);
        }

        public Request withText(String newText) {
            return new Request(fault, target, name, duration, newText);
        }
    }

    /** Identifies the fault in events and in message keys. */
    public final String name;

    public final Effect effect;
    private final String keyword;
    private final Set<Need> needs;

    protected Fault(String name, Effect effect, Need... needs) {
        this(name, name, effect, needs);
    }

    protected Fault(String name, String keyword, Effect effect, Need... needs) {
        this.name = name;
        this.keyword = keyword;
        this.effect = effect;
        this.needs = Set.of(needs);
    }

    /** Returns the first word of the fault's line in a scenario. */
    public final String keyword() {
        return keyword;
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

    /**
     * Returns true if the rest of the line shows that it is meant for this fault, and not for another with its keyword.
     */
    public boolean claims(ScenarioLine line) {
        return false;
    }

    /** Returns the whole line of a fault that has no arguments, so that an error can list the choices. */
    public Optional<String> fixedStep() {
        return Optional.empty();
    }

    /** Consumes the arguments after the keyword. Throws the line's error if they are invalid. */
    public abstract Request parse(ScenarioLine line);

    /** Returns the nodes, roles and names that the request refers to, so that they can be checked in advance. */
    public List<String> nodesOf(Request request) {
        return List.of();
    }

    public abstract Injection inject(FaultSite site, Request request) throws Exception;

    /** Performs the whole step. A family overrides this if its step also waits, as for a "for" clause. */
    public Injection perform(FaultSite site, Request request) throws Exception {
        return site.record(inject(site, request));
    }

    /** The engine appends the duration. */
    public String title(FaultTexts texts, Request request) {
        return text(texts.words(), "title", request.text());
    }

    /** Returns the shell command that injects the fault by hand, or a note if there is none. */
    public String command(FaultTexts texts, Request request) {
        return Messages.of(texts.words().language, MESSAGES).text("command.none");
    }

    /** Returns a phrase such as "2.50 s after the kill", for the waits in the fault's step. */
    public String describeTimeAfter(FaultTexts texts, Request request, double seconds) {
        return texts.words().text("after.step", seconds);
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
