package scripts.lib.faults.model;

import scripts.lib.core.cli.Messages;

/** Kills nodes, and removes the data that they haven't flushed to disk. */
public final class PowerFault extends Fault {
    public static final Fault POWER_OFF = new PowerFault();

    private PowerFault() {
        super("power-off", Target.MACHINES, Effect.POWER_LOSS, Need.EMBEDDED_NODES);
    }

    @Override
    public Injection inject(FaultSite site, FaultRequest request) throws Exception {
        return site.powerOff(request.target(), FaultRequest.TORN.equals(request.text()));
    }

    @Override
    public String command(Messages language, String arguments) {
        return name + " " + arguments;
    }
}
