package scripts.crashtest.faults.badrecords;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import scripts.crashtest.checks.Finding;
import scripts.crashtest.checks.SinkOutput;
import scripts.crashtest.checks.StallCheck;
import scripts.crashtest.checks.TopicOutput;
import scripts.crashtest.history.Entry;
import scripts.crashtest.history.History;
import scripts.crashtest.history.OutputRoles;
import scripts.crashtest.history.Period;
import scripts.lib.checks.verdict.Quantity;

/** Says what the application did with each bad record. The other checks cover the valid records around it. */
final class BadRecordCheck {
    private final History history;
    private final Map<Integer, List<String>> destinationsByInput = new HashMap<>();
    private final Map<Integer, Set<String>> destinationsWithoutFault = new HashMap<>();

    /** Output without an ID can only come from a bad record, if the application has none without a fault. */
    private final Map<Integer, String> unidentifiedByPeriod = new HashMap<>();

    private BadRecordCheck(History history) {
        this.history = history;
        TopicOutput.forEach(history, (record, period) -> add(record.input(), record.topic(), period));
        SinkOutput.forEach(
                history,
                (line, period) -> IntStream.range(0, line.change())
                        .forEach(copy -> add(line.input(), Entry.Header.SINK, period)));
        history.replay(Entry.Write.class, (write, period) -> {
            if (write.state().isStored() && !history.roles.isEnd(write.topic())) {
                write.inputs().forEach(index -> add(index, write.topic(), period));
            }
        });
    }

    static List<Finding> check(History history) {
        if (!history.has(FedBadRecord.class)) {
            return List.of();
        }

        BadRecordCheck fates = new BadRecordCheck(history);
        List<Finding> findings = new ArrayList<>();
        for (Period period : history.periods()) {
            for (FedBadRecord record :
                    period.end().isPresent() ? period.all(FedBadRecord.class) : List.<FedBadRecord>of()) {
                findings.add(new Finding.RowNote(period.number, fates.describe(record, period)));
            }
        }

        history.first(Entry.Stall.class)
                .filter(stall -> stall.kind() == Entry.StallKind.BAD_RECORD)
                .ifPresent(stall -> findings.add(
                        new Finding.Doubt("The input never drained. The application stopped at a bad record"
                                + StallCheck.placeOf(history, stall)
                                + ". That may be by design, but its offset couldn't be moved past the record.")));

        int stops = history.all(UnblockedGroup.class).size();
        if (stops > 0) {
            String sentence = "The application stopped at " + Quantity.of(stops, "bad record") + ".";
            findings.add(
                    history.header.unattended()
                            ? new Finding.Doubt(sentence + " Make it skip or dead-letter such a record. If an operator"
                                    + " moves it on in production, add --allow-rescue.")
                            : new Finding.Caveat(sentence));
            findings.add(new Finding.Note(
                    "Some frameworks stop at a bad record by design. crash-test moved the group past each such"
                            + " record, as an operator would have to. With --max-stall, the run fails instead."));
        }
        return findings;
    }

    private void add(int index, String destination, int period) {
        if (period == 0 && index != Entry.NO_INPUT) {
            destinationsWithoutFault
                    .computeIfAbsent(index, unused -> new HashSet<>())
                    .add(destination);
        }

        if (index == Entry.NO_INPUT) {
            unidentifiedByPeriod.put(period, destination);
        } else if (history.exemptions.isUnchecked(index) || history.exemptions.allowedCopies(index) > 1) {
            destinationsByInput
                    .computeIfAbsent(index, unused -> new ArrayList<>())
                    .add(destination);
        }
    }

    private String describe(FedBadRecord record, Period period) {
        if (period.all(UnblockedGroup.class).stream().anyMatch(stop -> stop.input() == record.input())) {
            return "stopped the application";
        }

        if (history.inputs.isRejected(record.input())) {
            return "rejected";
        }

        boolean hasIds = !unidentifiedByPeriod.containsKey(0);
        Optional<String> destination = destinationsOf(record).stream()
                .reduce((first, second) -> isFinal(first) && !isFinal(second) ? first : second)
                .or(() -> Optional.ofNullable(unidentifiedByPeriod.get(period.number))
                        .filter(name -> hasIds));
        if (destination.isEmpty()) {
            return hasIds ? "skipped" : "not traceable without IDs";
        }

        String name = destination.get();
        return switch (history.roles.of(name)) {
            case DESTINATION -> history.roles.isEnd(name) ? "passed on" : "sent to " + name;
            case DEAD_LETTERS -> "dead-lettered to " + name;
            case STEP -> "sent to " + name;
        };
    }

    /** A repeated event has the ID of its original, which accounts for one copy in each usual destination. */
    private List<String> destinationsOf(FedBadRecord record) {
        List<String> all = destinationsByInput.getOrDefault(record.copyOf().orElse(record.input()), List.of());
        if (record.copyOf().isEmpty()) {
            return all;
        }

        List<String> further = new ArrayList<>(all);
        all.stream().distinct().filter(this::isUsual).forEach(further::remove);
        return further.size() < all.size() ? further : all.stream().skip(1).toList();
    }

    private boolean isUsual(String destination) {
        return destinationsWithoutFault.values().stream().allMatch(reached -> reached.contains(destination));
    }

    /** Such a destination says more than a retry topic or an audit log that also got the record. */
    private boolean isFinal(String destination) {
        return history.roles.isEnd(destination) || history.roles.of(destination) == OutputRoles.Role.DEAD_LETTERS;
    }
}
