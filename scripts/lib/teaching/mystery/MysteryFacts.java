package scripts.lib.teaching.mystery;

import java.time.Instant;
import java.util.*;

/** What was done to the cluster, by the run's own events. */
public final class MysteryFacts {
    private final MysteryFault riddle;
    private final Set<Integer> broken = new TreeSet<>();
    private final List<Set<Integer>> links = new ArrayList<>();
    private Instant began;

    public MysteryFacts(MysteryFault riddle) {
        this.riddle = riddle;
    }

    /** Takes an event; those of faults count. */
    public synchronized void accept(Map<String, Object> event) {
        switch (String.valueOf(event.get("type"))) {
            case "fault" -> {
                broken.add((Integer) event.get("node"));
                begin(event.get("at"));
            }
            case "link" -> {
                if (event.get("state").equals("up")) {
                    return;
                }
                links.add(Set.of((Integer) event.get("from"), (Integer) event.get("to")));
                begin(event.get("ts"));
            }
            default -> {}
        }
    }

    private void begin(Object time) {
        Instant moment = Instant.parse(time.toString());
        if (began == null || moment.isBefore(began)) {
            began = moment;
        }
    }

    MysteryFault riddle() {
        return riddle;
    }

    /** Returns what would have helped most. @param lost acknowledged records that the checks did not find */
    Remedy remedy(long lost) {
        return lost > 0 ? Remedy.ACKS : riddle.remedy;
    }

    /** Returns the nodes that were broken; of links, those that all of them have in common. */
    synchronized Set<Integer> nodes() {
        if (links.isEmpty()) {
            return new TreeSet<>(broken);
        }
        Set<Integer> common = new TreeSet<>(links.get(0));
        links.forEach(common::retainAll);
        return common;
    }

    synchronized Instant began() {
        return began;
    }
}
