package scripts.lib.faults.model;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import scripts.lib.faults.model.AppChange.Kind;

/** The faults on the application that {@code crash-test} runs. */
public final class AppFault extends Fault {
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
        super(name, Target.APP, Effect.CLIENT, needs);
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

    @Override
    public String keyword() {
        return kind.keyword;
    }

    @Override
    public Injection inject(FaultSite site, FaultRequest request) throws Exception {
        site.changeApp(new AppChange(kind, instanceOf(request.target()), Optional.ofNullable(request.duration())));
        return Injection.onClient(List.of());
    }

    @Override
    protected String messageKey(String part) {
        return part.equals("title") ? super.messageKey(part) : part + "." + APP;
    }
}
