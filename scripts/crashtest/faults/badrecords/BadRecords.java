package scripts.crashtest.faults.badrecords;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import scripts.crashtest.checks.Judgement.FamilyChecks;
import scripts.crashtest.faults.AppTraits;
import scripts.crashtest.faults.Family;
import scripts.crashtest.faults.Injector;
import scripts.crashtest.faults.Stage;
import scripts.crashtest.faults.StageFault;
import scripts.crashtest.faults.Step;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.input.InputPlan;

/** The steps that feed a bad record, such as "feed tombstone". */
public final class BadRecords implements Family {
    /** These are in the order of {@link BadRecordKind}. */
    private static final List<StageFault> FAULTS = Stream.of(BadRecordKind.values())
            .map(kind -> new StageFault("feed " + kind.words, kind.title, stage -> new BadRecordRun(stage).feed(kind)))
            .toList();

    @Override
    public List<StageFault> faults() {
        return FAULTS;
    }

    @Override
    public Map<String, Function<AppTraits, List<Step>>> scenarios() {
        return Map.of("bad-records", app -> steps(Scope.ALL, app));
    }

    @Override
    public List<String> describeOmitted(History history) {
        return history.has(FedBadRecord.class) ? List.of() : List.of("malformed records");
    }

    @Override
    public List<Step> steps(Scope scope, AppTraits app) {
        return scope == Scope.ALL
                ? FAULTS.stream().map(fault -> Step.of(fault.step)).toList()
                : List.of();
    }

    @Override
    public Injector join(Stage stage) {
        return (action, app) -> {
            BadRecordKind kind =
                    BadRecordKind.values()[FAULTS.indexOf(action.fault().orElseThrow())];
            return whyImpossible(kind, app.plan().input());
        };
    }

    private static Optional<String> whyImpossible(BadRecordKind kind, InputPlan input) {
        if (input.isHttp()) {
            boolean needsTopic = kind == BadRecordKind.KEYLESS || kind == BadRecordKind.TOMBSTONE;
            return needsTopic ? Optional.of(AppTraits.NO_INPUT_TOPIC) : Optional.empty();
        }
        return kind == BadRecordKind.LARGE && input.topics().get(0).schema().isPresent()
                ? Optional.of("the input's schema has no field for padding")
                : Optional.empty();
    }

    @Override
    public List<Class<? extends Entry>> entries() {
        return List.of(FedBadRecord.class, UnblockedGroup.class);
    }

    @Override
    public FamilyChecks checks() {
        return FamilyChecks.of(BadRecordCheck::check);
    }
}
