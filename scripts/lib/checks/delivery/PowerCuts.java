package scripts.lib.checks.delivery;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import scripts.lib.cluster.embedded.BrokerJars;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.events.EventReader;
import scripts.lib.core.parsed.EventParser;
import scripts.lib.core.parsed.RunEvent;
import scripts.lib.faults.model.Fault.Effect;
import scripts.lib.faults.timeline.FaultTimeline;

/**
 * Determines from a run's events whether a power cut can explain the loss of records that were written with acks=all.
 */
public final class PowerCuts {
    private static final Set<String> LAB_LEDGER_NAMES =
            Set.of("ledger.jsonl", "load-ledger.jsonl", "consumers.jsonl", "transactions.jsonl");

    /** Kafka's default applies unless the events contain the setting. */
    private static final long DEFAULT_MIN_IN_SYNC_REPLICAS = 1;

    private final FaultTimeline timeline = new FaultTimeline();

    private PowerLoss worst = PowerLoss.HARMLESS;
    private boolean isLabRun;
    private boolean lacksEligibleLeaders;
    private long minInSyncReplicas = DEFAULT_MIN_IN_SYNC_REPLICAS;

    public void accept(RunEvent event) {
        switch (event) {
            case RunEvent.Experiment experiment -> {
                isLabRun = true;
                minInSyncReplicas = experiment.minInSync().orElse(minInSyncReplicas);
                // New clusters have Eligible Leader Replicas since Kafka 4.1.
                lacksEligibleLeaders = Stream.of(experiment.kafka().split(", "))
                        .anyMatch(version -> BrokerJars.isBefore(version, 4, 1));
            }
            case RunEvent.NodeChange change -> timeline.accept(change);
            default -> {
                return;
            }
        }
        worst = Collections.max(List.of(worst, current()));
        timeline.forgetPast();
    }

    private PowerLoss current() {
        if (countNodes(Effect.POWER_LOSS) == 0) {
            return PowerLoss.HARMLESS;
        }
        if (countNodes(Effect.POWER_LOSS) >= minInSyncReplicas) {
            return PowerLoss.ALL_REPLICAS;
        }
        if (countNodes(Effect.CRASH) > 0) {
            return PowerLoss.WITH_KILL;
        }
        return lacksEligibleLeaders && countNodes(Effect.SHUTDOWN) >= minInSyncReplicas
                ? PowerLoss.LAST_REPLICA
                : PowerLoss.HARMLESS;
    }

    private long countNodes(Effect effect) {
        return timeline.activeAt(FaultTimeline.NEVER).stream()
                .filter(fault -> fault.has(effect))
                .count();
    }

    public PowerLoss worst() {
        return worst;
    }

    /**
     * Reads a run's events. Returns HARMLESS unless the events come from the lab, because
     * other event streams don't record min.insync.replicas.
     *
     * @param eventsFrom the events file, or null to use the one next to the ledger if the lab wrote that ledger
     */
    public static PowerLoss read(File ledger, File eventsFrom) {
        if (eventsFrom == null && !LAB_LEDGER_NAMES.contains(ledger.getName())) {
            return PowerLoss.HARMLESS;
        }
        File events = eventsFrom == null ? new File(ledger.getParentFile(), "events.jsonl") : eventsFrom;
        if (!events.isFile()) {
            return PowerLoss.HARMLESS;
        }

        PowerCuts powerCuts = new PowerCuts();
        try (InputStream in = TextFile.open(events)) {
            new EventReader(event -> powerCuts.accept(EventParser.parse(event)), damage -> {}).readAll(in);
        } catch (IOException e) {
            // The events only help to explain a loss. The verdict itself needs just the ledger.
            return PowerLoss.HARMLESS;
        }
        return powerCuts.isLabRun ? powerCuts.worst : PowerLoss.HARMLESS;
    }
}
