package scripts.lib.checks.delivery;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.Set;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventReader;

/**
 * Determines from a run's events whether at least min.insync.replicas nodes were without power at the same time. Such a
 * power cut can destroy every replica of an acknowledged record.
 */
public final class PowerCuts {
    private static final Set<String> LAB_LEDGER_NAMES = Set.of("ledger.jsonl", "load-ledger.jsonl", "consumers.jsonl");

    /** Kafka's default applies unless the events contain the setting. */
    private static final long DEFAULT_MIN_IN_SYNC_REPLICAS = 1;

    private final Set<Long> nodesWithoutPower = new HashSet<>();
    private int maxNodesWithoutPower;
    private boolean isLabRun;
    private long minInSyncReplicas = DEFAULT_MIN_IN_SYNC_REPLICAS;

    public void accept(Event event) {
        switch (event.text("type", "")) {
            case "experiment" -> {
                isLabRun = true;
                minInSyncReplicas = event.whole("minInSync", minInSyncReplicas);
            }
            case "power-cut" -> nodesWithoutPower.add(event.whole("node"));
            case "restored", "power-cut-undone" -> nodesWithoutPower.remove(event.whole("node"));
            default -> {}
        }
        maxNodesWithoutPower = Math.max(maxNodesWithoutPower, nodesWithoutPower.size());
    }

    public boolean mayAllHaveLostPower() {
        return maxNodesWithoutPower >= minInSyncReplicas;
    }

    /**
     * Reads a run's events and looks for such a power cut. Returns false unless the events come from the lab, because
     * other event streams don't record min.insync.replicas.
     *
     * @param eventsFrom the events file, or null to use the one next to the ledger if the lab wrote that ledger
     */
    public static boolean mayAllHaveLostPower(File ledger, File eventsFrom) {
        if (eventsFrom == null && !LAB_LEDGER_NAMES.contains(ledger.getName())) {
            return false;
        }
        File events = eventsFrom == null ? new File(ledger.getParentFile(), "events.jsonl") : eventsFrom;
        if (!events.isFile()) {
            return false;
        }

        PowerCuts powerCuts = new PowerCuts();
        try (InputStream in = TextFile.open(events)) {
            new EventReader(powerCuts::accept, damage -> {}).readAll(in);
        } catch (IOException e) {
            // The events only help to explain a loss. The verdict itself needs just the ledger.
            return false;
        }
        return powerCuts.isLabRun && powerCuts.mayAllHaveLostPower();
    }
}
