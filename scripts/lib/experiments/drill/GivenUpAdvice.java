package scripts.lib.experiments.drill;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.analysis.outage.OutageGate.Finding;
import scripts.lib.core.parsed.RunEvent.GivenUp;
import scripts.lib.experiments.engine.LabJournal;

/** Says why the producer gave up on records, as far as its errors and its settings show that. */
final class GivenUpAdvice {
    /** The client reports the end of delivery.timeout.ms with these words. */
    private static final String EXPIRY = "TimeoutException: Expiring ";

    /** The producer would have retried these errors if it had been allowed to. */
    private static final String RETRIABLE =
            "(?s)(NotLeaderOrFollower|Network|Disconnect|NotEnoughReplicas\\w*|UnknownTopic\\w*)Exception.*"
                    + "|TimeoutException: .*(request|[Dd]isconnected).*";

    private final List<GivenUp> records;
    private final LabJournal journal;

    GivenUpAdvice(List<Finding> misses, LabJournal journal) {
        this.journal = journal;

        // Several objectives can share the same records.
        records = misses.stream()
                .flatMap(miss -> miss.givenUp().stream())
                .collect(Collectors.toCollection(
                        () -> Collections.newSetFromMap(new IdentityHashMap<GivenUp, Boolean>())))
                .stream()
                .toList();
    }

    boolean hasUnexplained() {
        return records.stream().anyMatch(each -> causeOf(each).isEmpty());
    }

    /** Returns a paragraph for each cause. */
    List<String> paragraphs() {
        return Stream.of(
                        Optional.of(GoverningSetting.DELIVERY),
                        Optional.of(GoverningSetting.RETRIES),
                        Optional.<GoverningSetting>empty())
                .flatMap(cause -> describe(cause).stream())
                .toList();
    }

    private Optional<String> describe(Optional<GoverningSetting> cause) {
        long count = records.stream()
                .filter(each -> causeOf(each).equals(cause))
                .mapToLong(GivenUp::records)
                .sum();
        String reason = cause.map(setting -> journal.text(
                        setting == GoverningSetting.DELIVERY ? "change.delivery" : "change.retries",
                        setting.withValue(journal)))
                .orElseGet(() -> journal.text("slo.see-errors"));
        return Optional.of(journal.text("slo.given-up", count) + " " + reason).filter(_ -> count > 0);
    }

    private Optional<GoverningSetting> causeOf(GivenUp record) {
        GoverningSetting retries = GoverningSetting.RETRIES;
        boolean hasFewRetries = retries.valueIn(journal)
                .filter(value -> value < retries.defaultMs)
                .isPresent();
        if (record.error().startsWith(EXPIRY)) {
            return Optional.of(GoverningSetting.DELIVERY);
        }
        return Optional.of(retries).filter(_ -> hasFewRetries && record.error().matches(RETRIABLE));
    }
}
