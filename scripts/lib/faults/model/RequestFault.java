package scripts.lib.faults.model;

import java.util.List;
import java.util.stream.Stream;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Invocation;
import scripts.lib.faults.wire.WireFault;
import scripts.lib.faults.wire.WireFaultParser;

/** The wire faults. Each one ends as its own specification says, and all of them share their messages. */
public final class RequestFault extends Fault {
    /** A workload whose requests go through a proxy. */
    public interface Proxied {
        void injectWireFault(WireFault fault) throws Exception;

        /** Waits until a request that a fault is delaying has reached its broker. */
        default void awaitLateRequest() throws Exception {}
    }

    static final List<Fault> ALL =
            WireFaultParser.keywords().stream().<Fault>map(RequestFault::new).toList();

    public static final Fault DROP = named("drop");
    public static final Fault DELAY = named("delay");
    public static final Fault REFUSE = named("refuse");

    private RequestFault(String keyword) {
        super(keyword, Effect.CLIENT);
    }

    private static Fault named(String keyword) {
        return ALL.stream()
                .filter(fault -> fault.name.equals(keyword))
                .findFirst()
                .orElseThrow();
    }

    /** The syntax is that of {@code witness --fault}. */
    @Override
    public Fault.Request parse(ScenarioLine line) {
        String specification = line.isAtEnd() ? line.keyword : line.keyword + " " + line.takeText();
        try {
            return Fault.Request.of(this, null)
                    .withText(WireFaultParser.parse(specification).text());
        } catch (Cli.Exit e) {
            throw line.error(e.getMessage());
        }
    }

    @Override
    public List<String> nodesOf(Fault.Request request) {
        return Stream.ofNullable(WireFaultParser.parse(request.text()).target().nodeId())
                .map(String::valueOf)
                .toList();
    }

    @Override
    public Injection inject(FaultSite site, Fault.Request request) throws Exception {
        Injection injection = Injection.onClient();
        site.require(Proxied.class).injectWireFault(WireFaultParser.parse(request.text()));
        return injection;
    }

    @Override
    public String command(FaultTexts texts, Fault.Request request) {
        return "witness --fault " + Invocation.quoteForNotebook(request.text());
    }

    @Override
    protected String messageKey(String part) {
        return part + ".wire";
    }
}
