package scripts.lib.faults.model;

import java.util.List;
import scripts.lib.core.cli.Messages;
import scripts.lib.faults.wire.WireFaultParser;

/** The wire faults. Each one ends as its own specification says, and all of them share their messages. */
public final class RequestFault extends Fault {
    static final List<Fault> ALL =
            WireFaultParser.keywords().stream().<Fault>map(RequestFault::new).toList();

    public static final Fault DROP = named("drop");
    public static final Fault DELAY = named("delay");
    public static final Fault REFUSE = named("refuse");

    private RequestFault(String keyword) {
        super(keyword, Target.REQUESTS, Effect.CLIENT);
    }

    private static Fault named(String keyword) {
        return ALL.stream()
                .filter(fault -> fault.name.equals(keyword))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public Injection inject(FaultSite site, FaultRequest request) throws Exception {
        Injection injection = Injection.onClient(List.of());
        site.injectIntoRequests(WireFaultParser.parse(request.text()));
        return injection;
    }

    @Override
    public String command(Messages language, String arguments) {
        return "witness --fault '" + arguments + "'";
    }

    @Override
    protected String messageKey(String part) {
        return part + ".wire";
    }
}
