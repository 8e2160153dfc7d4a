package scripts.lib.teaching.mystery;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Extracts the solution of a mystery from the events of the run: the affected nodes and the time of the fault. */
public final class MysteryFacts {
    private final MysteryFault fault;
    private final Set<Integer> faultedNodes = new TreeSet<>();

    /** Each element contains the node that opens the connections of a link, and the node that accepts them. */
    private final List<List<Integer>> faultedLinks = new ArrayList<>();

    private Instant startTime;

    public MysteryFacts(MysteryFault fault) {
        this.fault = fault;
    }

    /** Records a node or link fault, and ignores all other events. */
    public synchronized void accept(Map<String, Object> event) {
        Object type = event.get("type");
        if ("fault".equals(type)) {
            faultedNodes.add((Integer) event.get("node"));
            updateStartTime(event.get("at"));
        } else if ("link".equals(type) && !event.get("state").equals("up")) {
            faultedLinks.add(List.of((Integer) event.get("from"), (Integer) event.get("to")));
            updateStartTime(event.get("ts"));
        }
    }

    private void updateStartTime(Object timestamp) {
        Instant time = Instant.parse(timestamp.toString());
        if (startTime == null || time.isBefore(startTime)) {
            startTime = time;
        }
    }

    MysteryFault fault() {
        return fault;
    }

    /** Returns the most effective remedy. Preventing data loss takes priority over shortening the outage. */
    Remedy remedy(long lostRecords) {
        return lostRecords > 0 ? Remedy.ACKS : fault.remedy;
    }

    /** Returns the faulted nodes. For a link fault, returns the nodes that all faulted links have in common. */
    synchronized Set<Integer> affectedNodes() {
        if (faultedLinks.isEmpty()) {
            return new TreeSet<>(faultedNodes);
        }

        Set<Integer> sharedNodes = new TreeSet<>(faultedLinks.get(0));
        faultedLinks.forEach(sharedNodes::retainAll);
        return sharedNodes;
    }

    /** Returns the node that couldn't connect and the node that it couldn't reach, if only one direction failed. */
    synchronized Optional<List<Integer>> oneWayLink() {
        return faultedLinks.stream().findFirst().filter(link -> fault == MysteryFault.ONE_WAY);
    }

    synchronized Instant startTime() {
        return startTime;
    }
}
