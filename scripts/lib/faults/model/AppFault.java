package scripts.lib.faults.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import scripts.lib.faults.model.AppChange.Kind;

/** The faults on the application that {@code crash-test} runs. */
public final class AppFault extends Fault {
    /** Runs the application. */
    public interface Runner {
        /** Returns once the affected instance has been restarted, resumed, added or removed. */
        void changeApp(AppChange request) throws Exception;
    }

    /** The target in a scenario. A number after it selects an instance. */
    public static final String APP = "app";

    /** Selects the leader of the partition to which the application is writing. */
    public static final String WRITTEN_LEADER = "leader:" + APP;

    public static final List<AppFault> ALL = List.of(
            new AppFault("crash-app", Kind.CRASH),
            new AppFault("crash-app-with-writes-held", Kind.CRASH_WITH_WRITES_HELD),
            new AppFault("crash-app-before-commit", Kind.CRASH_BEFORE_COMMIT),
            new AppFault("crash-app-after-commit", Kind.CRASH_AFTER_COMMIT),
            new AppFault("crash-app-while-busy", Kind.CRASH_WHILE_BUSY),
            new AppFault("stop-app", Kind.STOP, Need.CLIENT_SIGNALS),
            new AppFault("pause-app", Kind.PAUSE, Need.CLIENT_SIGNALS),
            new AppFault("add-app", Kind.ADD),
            new AppFault("remove-app", Kind.REMOVE, Need.CLIENT_SIGNALS));

    public final Kind kind;

    private AppFault(String name, Kind kind, Need... needs) {
        super(name, kind.keyword, Effect.CLIENT, needs);
        this.kind = kind;
    }

    public static AppFault of(Kind kind) {
        return ALL.stream().filter(fault -> fault.kind == kind).findFirst().orElseThrow();
    }

    /** Returns the instance in a target such as "app 2". */
    public static OptionalInt instanceOf(String target) {
        String number = target.substring(APP.length()).strip();
        return number.isEmpty() ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(number));
    }

    /** A node that the scenario has named "app" takes precedence. */
    @Override
    public boolean claims(ScenarioLine line) {
        return line.peek().equals(APP) && !line.definedNames.contains(APP);
    }

    /** Parses a line such as "crash app 2 with writes held for 10s". The aim selects one of the keyword's faults. */
    @Override
    public Fault.Request parse(ScenarioLine line) {
        String target = line.take("the word 'app'");
        if (!target.equals(APP)) {
            throw line.error("'" + target + "' isn't a valid target for '" + line.keyword + "'. Use 'app'.");
        }
        if (line.peek().matches("[1-9]") && kind != Kind.ADD) {
            target += " " + line.take();
        }

        AppFault fault = parseAim(line);
        Fault.Request request = Fault.Request.of(fault, target);
        return fault.kind.acceptsDuration() && line.peek().equals("for")
                ? request.withDuration(line.takeDurationAfter(line.take()))
                : request;
    }

    private static AppFault parseAim(ScenarioLine line) {
        List<String> words = new ArrayList<>();
        while (!line.isAtEnd() && !line.peek().equals("for")) {
            words.add(line.take());
        }

        String aim = String.join(" ", words);
        List<AppFault> candidates = ALL.stream()
                .filter(fault -> fault.keyword().equals(line.keyword))
                .toList();
        String choices = candidates.stream()
                .map(fault -> "'" + (line.keyword + " app " + fault.kind.aim).strip() + "'")
                .collect(Collectors.joining(" or "));
        return candidates.stream()
                .filter(fault -> fault.kind.aim.equals(aim))
                .findFirst()
                .orElseThrow(() -> line.error("'" + aim + "' isn't expected here. Use " + choices + "."));
    }

    @Override
    public Injection inject(FaultSite site, Fault.Request request) throws Exception {
        site.require(Runner.class)
                .changeApp(new AppChange(kind, instanceOf(request.target()), Optional.ofNullable(request.duration())));
        return Injection.onClient();
    }

    @Override
    protected String messageKey(String part) {
        return part.equals("title") ? super.messageKey(part) : part + "." + APP;
    }
}
