package scripts.crashtest.checks;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.history.Period;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.VerdictRule;

/** The verdict of a crash test, which follows from its history alone. */
public final class Judgement {
    /**
     * The checks that families of faults bring.
     *
     * @param preconditions check whether the faults can reach the application at all
     * @param remarks only say what the faults have missed, and also apply to an interrupted run
     */
    public record FamilyChecks(
            List<HistoryCheck> preconditions, List<HistoryCheck> others, List<HistoryCheck> remarks) {
        public static FamilyChecks of(HistoryCheck... checks) {
            return new FamilyChecks(List.of(), List.of(checks), List.of());
        }

        /** The first failure, or else the first doubt, becomes the last line. */
        private List<HistoryCheck> withGeneralChecks() {
            List<HistoryCheck> all = new ArrayList<>(List.of(new EndingCheck()));
            all.addAll(preconditions);
            all.addAll(List.of(TableMisfit::check, KeyedTableCheck::check, HiddenDuplicates::check));
            all.addAll(List.of(new RequestCheck(), IdCheck::check, new ReferenceCheck(), OrderCheck::check));
            all.addAll(others);
            all.addAll(List.of(new StallCheck(), new DestinationCheck(), new RestartCheck(), new CommitCheck()));
            all.add(LastOffsetCheck::checkLastRecords);
            all.addAll(remarks);
            all.addAll(List.of(new FaultCheck(), new CoverageCheck(), MethodLimits::check, Clues::check));
            return all;
        }
    }

    /** Only these checks can notice a lost record. */
    private static final List<HistoryCheck> COMPARISONS =
            List.of(KeyedTableCheck::check, IdCheck::check, new ReferenceCheck());

    private static final HistoryCheck BLIND_SPOTS =
            new BlindSpots(changed -> new Judgement(changed, COMPARISONS).result() == Result.PASS);

    public final History history;

    private final List<Finding> findings = new ArrayList<>();

    public Judgement(History history, FamilyChecks families) {
        this(history, families.withGeneralChecks());
        if (result() == Result.PASS) {
            findings.addAll(0, BLIND_SPOTS.check(history));
        }
        if (history.has(Entry.End.class)) {
            findings.addAll(AvoidableDuplicates.find(history, differences()));
        }
    }

    private Judgement(History history, List<HistoryCheck> checks) {
        this.history = history;
        checks.forEach(check -> findings.addAll(check.check(history)));
    }

    /**
     * Returns true if the period without a fault already keeps the run from passing.
     *
     * @param isInputUniform true if all later input records will be like those so far
     */
    public static boolean isHopeless(History history, FamilyChecks families, boolean isInputUniform) {
        List<HistoryCheck> checks = new ArrayList<>(families.preconditions);
        checks.addAll(List.<HistoryCheck>of(new RequestCheck(), IdCheck::check));
        if (isInputUniform) {
            checks.add(new DestinationCheck());
        }

        Judgement first = new Judgement(history, checks);
        return first.doubt().isPresent()
                || first.differences()
                        .filter(found -> found.total(Differences.Kind.LOST) > 0)
                        .isPresent();
    }

    /** Returns why a run that goes on after the period without a fault can fail, but can't pass. */
    public static Optional<String> findBlindSpot(History history) {
        return new Judgement(history, List.of(HiddenDuplicates::check, BLIND_SPOTS)).doubt();
    }

    public <T> List<T> all(Class<T> kind) {
        return findings.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    /** Returns the causes of the failures, with the most precise one first. */
    public List<Explanation> explanations() {
        return Explanation.group(history, all(Finding.Cause.class));
    }

    /** A run that is still going on, or was interrupted, is judged by the periods that have ended. */
    public Result result() {
        return new VerdictRule()
                .failIf(!all(Finding.Failure.class).isEmpty() && !history.hasEnded(Entry.Ending.INTERRUPTED))
                .doubtIf(doubt().isPresent())
                .result();
    }

    /** Returns the first reason why the run can't pass, even if it found nothing. */
    public Optional<String> doubt() {
        return all(Finding.Doubt.class).stream().findFirst().map(Finding.Doubt::reason);
    }

    /** The result is empty if the output wasn't compared. */
    public Optional<Differences> differences() {
        return all(Finding.Counts.class).stream().findFirst().map(Finding.Counts::differences);
    }

    public boolean isFailing(Period period) {
        return all(Finding.Failure.class).stream()
                .anyMatch(failure -> failure.periods().contains(period.number));
    }

    public String lastLine() {
        if (history.hasEnded(Entry.Ending.INTERRUPTED)) {
            return "INTERRUPTED: The run was stopped before it had a result.";
        }
        return result() + ": "
                + switch (result()) {
                    case FAIL -> withCaveats(failures().get(0));
                    case INCOMPLETE -> doubt().orElseThrow();
                    case PASS -> withCaveats(describePass());
                };
    }

    /** A failure in the records comes before one that belongs to no period, such as an unmet expectation. */
    public List<String> failures() {
        return all(Finding.Failure.class).stream()
                .sorted(Comparator.comparing(failure -> failure.periods().isEmpty()))
                .map(Finding.Failure::sentence)
                .toList();
    }

    private String withCaveats(String sentence) {
        return sentence
                + all(Finding.Caveat.class).stream()
                        .map(caveat -> " " + caveat.text())
                        .collect(Collectors.joining())
                + all(Warning.class).stream()
                        .findFirst()
                        .map(warning -> " Warning: " + warning.brief())
                        .orElse("");
    }

    private String describePass() {
        Finding.Counts counts = all(Finding.Counts.class).get(0);
        if (history.header.faultless()) {
            return counts.subject() + ", so the options fit the application. No fault was injected.";
        }

        long faults = history.all(Entry.Injected.class).size()
                + all(Finding.FurtherFaults.class).stream()
                        .mapToLong(Finding.FurtherFaults::count)
                        .sum();
        String sentence = counts.subject() + " despite " + Quantity.of(faults, "fault");
        if (history.header.compare() == Compare.FINAL_VALUES) {
            return sentence + ".";
        }

        long duplicates = counts.differences().total(Differences.Kind.DUPLICATED);
        if (history.isKeyed()) {
            String inTopics = duplicates == 0 ? "" : ", with " + Quantity.of(duplicates, "duplicate") + " in topics";
            return sentence + inTopics + ". Duplicates in the sink weren't checked.";
        }
        if (duplicates == 0 && HiddenDuplicates.comparesReplacedRows(history)) {
            return sentence + ". Duplicates that leave the sink's rows unchanged weren't checked.";
        }
        return sentence + ", with " + (duplicates == 0 ? "no duplicates" : Quantity.of(duplicates, "duplicate")) + ".";
    }
}
