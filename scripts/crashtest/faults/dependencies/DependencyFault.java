package scripts.crashtest.faults.dependencies;

import java.time.Duration;
import java.util.List;
import scripts.crashtest.calls.Server;
import scripts.crashtest.faults.Stage;
import scripts.crashtest.history.RunClock;
import scripts.lib.faults.model.ApplicationFault;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.model.FaultSite;
import scripts.lib.faults.model.FaultTexts;
import scripts.lib.faults.model.Injection;
import scripts.lib.faults.model.ScenarioLine;

/** The faults on a server that the application depends on. They end by themselves, and may overlap other faults. */
public final class DependencyFault extends ApplicationFault {
    public static final DependencyFault DOWN = new DependencyFault("down", "down NAME for 3s", "Outage of ");
    public static final DependencyFault RESET = new DependencyFault("reset", "reset NAME", "Reset connections to ");
    public static final DependencyFault SLOW = new DependencyFault("slow", "slow NAME by 200ms for 3s", "Latency of ");
    public static final DependencyFault HANG = new DependencyFault("hang", "hang NAME for 3s", "No response from ");
    public static final DependencyFault DROP =
            new DependencyFault("drop", "drop NAME responses", "Lost responses from ");
    static final DependencyFault HANG_ONCE = new DependencyFault("hang-once", "hang NAME once", "One hung call to ");

    public static final List<Fault> ALL = List.of(DOWN, RESET, SLOW, HANG, DROP, HANG_ONCE);

    private static final String ONCE = "once";
    private static final String UNTIL = "until";
    private static final String RESPONSES = "responses";

    private final String example;
    private final String title;

    private DependencyFault(String kind, String example, String title) {
        super(example.substring(0, example.indexOf(' ')), kind + "-dependency");
        this.example = example;
        this.title = title;
    }

    /** Returns the step that the built-in scenarios use for an outage. */
    static String outageOf(String name) {
        return "down " + name + " for 3s";
    }

    /** A slow node has no delay, and a slow link has no duration. */
    @Override
    public boolean claims(ScenarioLine line) {
        if (this == HANG_ONCE) {
            return line.hasRemaining(ONCE) && !line.hasRemaining("for");
        }
        return this == DROP
                ? line.hasRemaining(RESPONSES) || line.hasRemaining("response")
                : line.hasRemaining("by")
                        && line.hasRemaining("for")
                        && !line.peek().matches("\\d.*");
    }

    @Override
    public Fault.Request parse(ScenarioLine line) {
        Fault.Request request = Fault.Request.of(this, line.take("the name of a dependency, as in '" + example + "'"));
        if (this == DROP || this == HANG_ONCE) {
            line.takeWord(this == DROP ? RESPONSES : ONCE, example);
            return request;
        }
        if (this == SLOW) {
            line.takeWord("by", example);
            request = request.withText(line.takeDurationAfter("by").toString());
        }
        if (this == RESET) {
            return request;
        }

        if (this == DOWN && line.peek().equals(UNTIL)) {
            line.take();
            line.takeWord("rebalance", "down NAME until rebalance");
            return request;
        }

        line.takeWord("for", example);
        return request.withDuration(line.takeDurationAfter("for"));
    }

    @Override
    public String title(FaultTexts texts, Fault.Request request) {
        return title + request.target();
    }

    @Override
    public Injection inject(FaultSite site, Fault.Request request) throws Exception {
        Stage stage = site.require(Stage.class);
        Server server = stage.calls.server(request.target());
        if (this == HANG_ONCE) {
            HungCall.inject(stage, server);
            return Injection.onClient();
        }

        if (this == DOWN && request.duration() == null) {
            return Injection.onClient().lastingAs(RebalanceOutage.begin(stage, server));
        }

        RunClock clock = stage.clock;
        Toxic toxic = switch (keyword()) {
            case "down" -> new Toxics.Down(server, clock, request.duration());
            case "reset" -> new Toxics.Reset(server, clock);
            case "slow" -> new Toxics.Latency(server, clock, request.duration(), Duration.parse(request.text()));
            case "hang" -> new Toxics.Hang(server, clock, request.duration());
            default -> new Toxics.LostResponses(server, clock, progressOf(stage));
        };
        toxic.start();
        return Injection.onClient().lastingAs(toxic);
    }

    private static Toxics.Dependent progressOf(Stage stage) {
        return new Toxics.Dependent(stage.instances::isAnyStarting, stage.progress::fed, stage.progress::handledPrefix);
    }
}
