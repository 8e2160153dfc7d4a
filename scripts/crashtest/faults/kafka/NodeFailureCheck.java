package scripts.crashtest.faults.kafka;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import scripts.crashtest.checks.Finding;
import scripts.crashtest.checks.HistoryCheck;
import scripts.crashtest.history.Compare;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.Evidence;
import scripts.crashtest.history.History;
import scripts.crashtest.history.Period;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.analysis.outage.Range;
import scripts.lib.analysis.outage.SloCell;
import scripts.lib.analysis.outage.SloTable;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.cli.Messages;

/** Compares the application's stall after the failure of each single node with --max-stall. */
final class NodeFailureCheck implements HistoryCheck {
    private static final long MICROS_PER_MS = 1_000;
    private static final Messages WORDS = Messages.of("en", Outage.MESSAGES);

    /** The failure of a node in one period. */
    private record Failure(Period period, Entry.NodeFailure entry, Range range) {
        Result result() {
            if (entry.limitMs().isEmpty()) {
                return range.isBounded() ? Result.PASS : Result.INCOMPLETE;
            }

            // A test that was suspended has measured its own stall.
            Result measured = range.against(entry.limitMs().get() * MICROS_PER_MS);
            return measured == Result.FAIL && period.has(Entry.Suspended.class) ? Result.INCOMPLETE : measured;
        }

        String limit() {
            return BigDecimal.valueOf(entry.limitMs().orElseThrow(), 3)
                            .stripTrailingZeros()
                            .toPlainString() + "s";
        }

        String stall() {
            return SloTable.describe(range, WORDS);
        }
    }

    @Override
    public List<Finding> check(History history) {
        List<Failure> failures = history.periods().stream()
                .flatMap(period -> period.all(Entry.NodeFailure.class).stream()
                        .map(entry -> new Failure(period, entry, rangeOf(entry))))
                .toList();
        List<Finding> findings = new ArrayList<>(judge(history, failures));
        if (failures.isEmpty()) {
            return findings;
        }

        if (failures.getFirst().entry.limitMs().isEmpty()) {
            findings.add(Finding.Untested.ofOptions("A limit for the stalls. Add --max-stall 10s."));
        } else {
            List<FailoverSection.Fault> faults = failures.stream()
                    .map(failure ->
                            new FailoverSection.Fault(toCell(history, failure), adviceFor(history, failure.period)))
                    .toList();
            findings.add(new FailoverSection(faults, history.has(Entry.Drill.class)));
        }
        if (history.header.compare() != Compare.IDS && history.header.sink()) {
            findings.add(new Finding.Untested("A stall of the sink after the commit, because its rows have no IDs."));
        }
        return findings;
    }

    private static Range rangeOf(Entry.NodeFailure entry) {
        long mostMicros = entry.mostMs().map(ms -> ms * MICROS_PER_MS).orElse(Long.MAX_VALUE);
        return new Range(entry.leastMs() * MICROS_PER_MS, mostMicros, Range.Lack.PROCESSING);
    }

    private static List<Finding> judge(History history, List<Failure> failures) {
        List<Finding> findings = new ArrayList<>();
        List<Failure> missed = failures.stream()
                .filter(failure -> failure.result() == Result.FAIL)
                .toList();
        longest(missed)
                .ifPresent(worst -> findings.add(new Finding.Failure(
                        "The application exceeded --max-stall " + worst.limit() + " after " + missed.size() + " of "
                                + Quantity.of(failures.size(), "node failure") + ". Its longest stall was "
                                + worst.stall() + ".",
                        missed.stream().map(failure -> failure.period.number).collect(Collectors.toSet()))));
        missed.forEach(failure -> findings.add(new Finding.RowNote(failure.period.number, "stalled too long")));
        history.all(Evidence.StallAdvice.class).forEach(advice -> findings.add(new Finding.Advice(advice.text())));

        failures.stream()
                .filter(failure -> failure.result() == Result.INCOMPLETE
                        && failure.period.end().isPresent())
                .forEach(failure -> findings.add(new Finding.Doubt(describeDoubt(history, failure))));
        if (missed.isEmpty()) {
            longest(failures)
                    .ifPresent(worst -> findings.add(new Finding.Caveat(
                            "Its longest stall after the failure of a node was " + worst.stall() + ".")));
        }
        return findings;
    }

    private static Optional<Failure> longest(List<Failure> failures) {
        return failures.stream().max(Comparator.comparingLong(failure -> failure.range.least()));
    }

    private static String describeDoubt(History history, Failure failure) {
        String subject = failure.period.title() + ": ";
        if (!failure.range.isBounded()) {
            return subject
                    + "The run didn't see new records of every partition written and committed while the node was"
                    + " down.";
        }
        if (failure.period.has(Entry.Suspended.class)) {
            return subject + "The test itself was suspended during the stall, so repeat the run.";
        }

        String remedy = history.header.compare() == Compare.IDS
                ? "Give every partition more records, with a higher --rate or a larger input file."
                : "Without IDs in the output, only commits show the end of a stall, so let it commit more often.";
        return subject + "The stall was " + failure.range.describeBounds(WORDS, "outages.seconds")
                + ", which neither meets nor misses --max-stall " + failure.limit() + ". " + remedy;
    }

    private static SloCell toCell(History history, Failure failure) {
        int number = failure.period.number;
        String subject = WORDS.text("gate.fault", number);
        String objective = "stall=" + failure.limit();
        return new SloCell(
                new SloCell.Row(subject, Optional.of(number), failure.period.title(), List.of(failure.entry.node())),
                "service",
                objective + ", service",
                failure.range,
                failure.result(),
                Map.of(),
                failure.result() == Result.FAIL
                        ? WORDS.text("gate.missed", objective, subject, failure.stall())
                        : describeDoubt(history, failure));
    }

    private static String adviceFor(History history, Period period) {
        return history.all(Evidence.StallAdvice.class).stream()
                .filter(advice -> advice.periods().contains(period.number))
                .map(Evidence.StallAdvice::text)
                .collect(Collectors.joining(" "));
    }
}
