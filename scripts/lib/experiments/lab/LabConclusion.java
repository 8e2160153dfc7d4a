package scripts.lib.experiments.lab;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.analysis.outage.Gap;
import scripts.lib.analysis.outage.Outage;
import scripts.lib.cluster.embedded.Timeouts;
import scripts.lib.core.cli.Markdown;
import scripts.lib.core.cli.Messages;
import scripts.lib.experiments.drill.GoverningSetting;
import scripts.lib.experiments.drill.StallCause;
import scripts.lib.experiments.engine.LabJournal;

/**
 * Writes the notebook's conclusion. It lists the longest write stalls, names the phase that dominated each one, and
 * gives advice if it would have shortened that phase in this run.
 */
final class LabConclusion {
    private static final int MAX_LISTED_FAULTS = 5;

    /** A shorter stall doesn't justify a configuration change. */
    private static final int MIN_STALL_FOR_ADVICE_MS = 1000;

    private static final double MS_PER_SECOND = 1e3;

    private final LabJournal journal;
    private final Messages messages;
    private final Optional<Timeouts> timeouts;
    private final boolean isOverloaded;

    LabConclusion(LabJournal journal) {
        this.journal = journal;
        messages = journal.words;
        timeouts = journal.timeouts;
        isOverloaded = journal.machine.isOverloaded();
    }

    /** Returns the conclusion as Markdown, or an empty string if no fault stalled a partition. */
    String toMarkdown(List<Outage> outages) {
        List<Outage> listed = longestOutages(outages, MAX_LISTED_FAULTS);
        if (listed.isEmpty()) {
            return "";
        }

        String faultList = listed.stream()
                .map(outage -> listItem(outage, StallCause.of(outage, outages, journal)))
                .collect(Collectors.joining("\n"));
        List<StallCause> causes = listed.stream()
                .filter(outage -> outage.worst().ms() >= MIN_STALL_FOR_ADVICE_MS)
                .map(outage -> StallCause.of(outage, outages, journal))
                .toList();
        Stream<String> advice = adviceKeys(causes).map(key -> Markdown.sentence(messages.text(key)));

        return Stream.concat(Stream.of(faultList), advice).collect(Collectors.joining("\n\n"));
    }

    private String listItem(Outage outage, StallCause cause) {
        Gap gap = outage.worst();
        double mainPhaseMs = gap.phases().ms().get(StallCause.longestPhase(gap));
        String description = messages.text(
                "conclusion.fault",
                outage.number(),
                outage.fault().in(messages),
                gap.name(),
                gap.ms() / MS_PER_SECOND,
                mainPhaseMs / MS_PER_SECOND,
                messages.text(cause.descriptionKey));
        return "- " + Markdown.sentence(description);
    }

    private Stream<String> adviceKeys(List<StallCause> causes) {
        if (isOverloaded) {
            return Stream.of("change.overloaded");
        }

        boolean isAlreadyFast = timeouts.equals(Optional.of(Timeouts.FAST));
        Stream<String> keys = causes.stream()
                .map(cause -> isAlreadyFast && cause.isBrokerTimeout() ? "change.already-fast" : cause.adviceKey)
                .distinct();

        boolean wouldFastHelp = timeouts.equals(Optional.of(Timeouts.DEFAULT))
                && !journal.brokerSettings.containsKey(GoverningSetting.BROKER_SESSION.key)
                && causes.stream().anyMatch(StallCause::isBrokerTimeout);
        return wouldFastHelp ? Stream.concat(keys, Stream.of("change.try-fast")) : keys;
    }

    /** Returns the {@code max} outages with the longest partition stalls, in chronological order. */
    static List<Outage> longestOutages(List<Outage> outages, int max) {
        return outages.stream()
                .filter(outage -> outage.worst() != null)
                .sorted(Comparator.comparing((Outage outage) -> -outage.worst().ms()))
                .limit(max)
                .sorted(Comparator.comparing(Outage::number))
                .toList();
    }
}
