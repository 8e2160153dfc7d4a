package scripts.lib.checks.delivery;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.Set;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventReader;

/** Answers from a run's events whether as many nodes were without power at once as have to have a record. */
public final class PowerCuts {
    /** What the lab calls its ledgers. */
    private static final Set<String> OF_THE_LAB = Set.of("ledger.jsonl", "load-ledger.jsonl", "consumers.jsonl");

    private final Set<Long> withoutPower = new HashSet<>();
    private int most;
    private boolean isOfLab;
    /** Kafka's default, where the events do not say it. */
    private long minInSync = 1;

    public void accept(Event event) {
        switch (event.text("type", "")) {
            case "experiment" -> {
                isOfLab = true;
                minInSync = event.whole("minInSync", minInSync);
            }
            case "power-cut" -> withoutPower.add(event.whole("node"));
            case "restored", "power-cut-undone" -> withoutPower.remove(event.whole("node"));
            default -> {}
        }
        most = Math.max(most, withoutPower.size());
    }

    public boolean mayAllHaveLostPower() {
        return most >= minInSync;
    }

    /**
     * Returns the same of a lab's run. Of other events it is not known how many nodes have to have a record.
     *
     * @param eventsFrom null: those beside the ledger, if it is in a run's folder
     */
    public static boolean mayAllHaveLostPower(File ledger, File eventsFrom) {
        if (eventsFrom == null && !OF_THE_LAB.contains(ledger.getName())) {
            return false;
        }
        File events = eventsFrom == null ? new File(ledger.getParentFile(), "events.jsonl") : eventsFrom;
        if (!events.isFile()) {
            return false;
        }
        PowerCuts cuts = new PowerCuts();
        try (InputStream in = TextFile.open(events)) {
            new EventReader(cuts::accept, damage -> {}).readAll(in);
        } catch (IOException unreadable) {
            return false; // the verdict needs only the ledger
        }
        return cuts.isOfLab && cuts.mayAllHaveLostPower();
    }
}
