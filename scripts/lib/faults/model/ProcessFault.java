package scripts.lib.faults.model;

import java.math.BigDecimal;
import scripts.lib.faults.model.ClusterSite.Signal;

/** The faults that {@code kill-node} injects. */
public final class ProcessFault extends NodeFault {
    public static final Fault KILL = new ProcessFault("kill", Signal.KILL, Effect.CRASH);
    public static final Fault STOP = new ProcessFault("stop", Signal.STOP, Effect.SHUTDOWN, Need.NODE_SIGNALS);
    public static final Fault PAUSE = new ProcessFault("pause", Signal.PAUSE, Effect.UNRESPONSIVE, Need.NODE_SIGNALS);
    public static final Fault DISCONNECT =
            new ProcessFault("disconnect", Signal.DISCONNECT, Effect.UNRESPONSIVE, Need.LINKS);

    private final Signal signal;

    private ProcessFault(String name, Signal signal, Effect effect, Need... needs) {
        super(name, effect, needs);
        this.signal = signal;
    }

    @Override
    protected Injection breakNodes(ClusterSite cluster, Fault.Request request) throws Exception {
        return cluster.signalNodes(request.target(), signal);
    }

    /** To lose the majority, a user would break the active controller repeatedly. */
    @Override
    public String command(FaultTexts texts, Fault.Request request) {
        boolean targetsMajority = request.target().equals(NodeSyntax.MAJORITY);
        StringBuilder command = new StringBuilder("kill-node ")
                .append(signal == Signal.KILL ? "" : "--mode " + name + " ")
                .append(targetsMajority ? "controller" : texts.toArguments(request.target()));
        if (request.duration() != null) {
            BigDecimal seconds =
                    BigDecimal.valueOf(request.duration().toMillis(), 3).stripTrailingZeros();
            command.append(" --for ").append(seconds.toPlainString()).append('s');
        }
        if (texts.wouldLeaveNoQuorum(request.target())) {
            command.append(" --force");
        }

        int repetitions = targetsMajority ? texts.votersToLose() : 1;
        return repetitions > 1
                ? texts.words().text("command.times", command.toString(), repetitions)
                : command.toString();
    }
}
