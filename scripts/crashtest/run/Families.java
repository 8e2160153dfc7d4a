package scripts.crashtest.run;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import scripts.crashtest.checks.Finding;
import scripts.crashtest.checks.HistoryCheck;
import scripts.crashtest.checks.Judgement;
import scripts.crashtest.faults.Family;
import scripts.crashtest.faults.Stage;
import scripts.crashtest.faults.badrecords.BadRecords;
import scripts.crashtest.faults.dependencies.Dependencies;
import scripts.crashtest.faults.downtime.Downtimes;
import scripts.crashtest.faults.eachcall.CallFaults;
import scripts.crashtest.faults.kafka.KafkaFaults;
import scripts.crashtest.faults.process.ProcessFaults;
import scripts.crashtest.history.EntryCodec;
import scripts.crashtest.history.History;
import scripts.crashtest.history.HistoryFile;
import scripts.crashtest.report.CrashResult;
import scripts.crashtest.report.CrashTestModel;
import scripts.crashtest.report.ResultBuilder;
import scripts.lib.experiments.explore.FaultKind;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.model.FaultCatalog;

/** Every family of faults that crash-test knows. To add one, list it here. */
public final class Families {
    /** This is the order of their steps in the built-in scenarios. */
    static final List<Family> ALL = List.of(
            new CallFaults(),
            new ProcessFaults(),
            new KafkaFaults(),
            new Dependencies(),
            new BadRecords(),
            new Downtimes());

    public static final EntryCodec CODEC = new EntryCodec(collect(Family::entries));

    static final Judgement.FamilyChecks CHECKS = new Judgement.FamilyChecks(
            collect(family -> family.checks().preconditions()),
            collect(family -> family.checks().others()),
            remarks());

    /** If no fault claims a line, the first one with its keyword parses it, so the lab's order comes first. */
    public static final List<Fault> FAULTS = Stream.concat(
                    FaultCatalog.all().stream(), Families.<Fault>collect(Family::faults).stream())
            .distinct()
            .toList();

    private Families() {}

    static <T> List<T> collect(Function<Family, List<? extends T>> part) {
        return ALL.stream().<T>flatMap(family -> part.apply(family).stream()).toList();
    }

    private static List<HistoryCheck> remarks() {
        List<HistoryCheck> remarks =
                new ArrayList<>(collect(family -> family.checks().remarks()));
        remarks.add(Families::describeOmittedFaults);
        return remarks;
    }

    private static List<Finding> describeOmittedFaults(History history) {
        List<String> omitted = collect(family -> family.describeOmitted(history));
        if (omitted.isEmpty() || history.header.faultless()) {
            return List.of();
        }
        return List.of(Finding.Untested.ofOptions(
                "These faults, which are part of --scenario all: " + String.join(", ", omitted) + "."));
    }

    /** The action must be a fault. */
    static Family of(ScenarioAction action) {
        Fault fault = action.fault().orElseThrow();
        return ALL.stream()
                .filter(family -> family.faults().contains(fault))
                .findFirst()
                .orElseThrow();
    }

    static int reservedRecords(ScenarioAction action) {
        return of(action) instanceof CallFaults ? CallFaults.RESERVED_RECORDS : 0;
    }

    static void onFirstRecords(Stage stage) {
        Dependencies.recordUse(stage);
    }

    public static Judgement judge(History history) {
        return new Judgement(history, CHECKS);
    }

    public static List<FaultKind> randomFaults(Family.RandomScope scope) {
        return collect(family -> family.randomFaults(scope));
    }

    /** Returns the report for a run that may turn out to be a crash test. */
    public static CrashTestModel newPage() {
        return new CrashTestModel(CallFaults::readSections);
    }

    /** Judges a stored run again, if it has a history. */
    public static Optional<CrashResult> judgeStored(Path directory) {
        return HistoryFile.existsIn(directory)
                ? Optional.of(ResultBuilder.from(judge(HistoryFile.read(directory, CODEC))))
                : Optional.empty();
    }
}
