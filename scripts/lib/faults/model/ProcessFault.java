package scripts.lib.faults.model;

import scripts.lib.core.cli.Messages;
import scripts.lib.faults.model.FaultSite.Signal;

/** The faults that {@code kill-node} injects. */
public final class ProcessFault extends Fault {
    public static final Fault KILL = new ProcessFault("kill", Signal.KILL, Effect.CRASH);
    public static final Fault STOP = new ProcessFault("stop", Signal.STOP, Effect.SHUTDOWN, Need.NODE_SIGNALS);
    public static final Fault PAUSE = new ProcessFault("pause", Signal.PAUSE, Effect.UNRESPONSIVE, Need.NODE_SIGNALS);
    public static final Fault DISCONNECT =
            new ProcessFault("disconnect", Signal.DISCONNECT, Effect.UNRESPONSIVE, Need.LINKS);

    private final Signal signal;

    private ProcessFault(String name, Signal signal, Effect effect, Need... needs) {
        super(name, Target.NODE, effect, needs);
        this.signal = signal;
    }

    @Override
    public Injection inject(FaultSite site, FaultRequest request) throws Exception {
        return site.signalNodes(request.target(), signal);
    }

    @Override
    public String command(Messages language, String arguments) {
        return "kill-node " + (signal == Signal.KILL ? "" : "--mode " + name + " ") + arguments;
    }
}
