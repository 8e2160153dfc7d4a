package scripts.lib.analysis.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** The true history of an invented cluster with three nodes and one topic. All times are seconds. */
final class InventedCluster {
    static final List<Integer> NODES = List.of(1, 2, 3);

    private static final double FIRST_FAULT = 40;
    private static final double FAULT_INTERVAL = 110;

    /**
     * A kill. The other times count from it.
     *
     * @param elected is 0 if the node wasn't the active controller
     * @param led when every partition has a usable leader again
     * @param clientDelays how much longer a client needs to find each partition's leader
     */
    record Fault(
            double at,
            int node,
            double elected,
            double led,
            List<Double> clientDelays,
            double restored,
            double inSync) {
        double writable(int partition) {
            return led + clientDelays.get(partition);
        }
    }

    /**
     * What a watcher can see at one time.
     *
     * @param controller is -1 during an election
     * @param members the unfenced brokers that are in the ISRs
     */
    record State(int controller, int epoch, List<Integer> answering, List<Integer> members) {}

    final List<Fault> faults = new ArrayList<>();
    final int partitions;
    final double seconds;

    InventedCluster(Random random) {
        partitions = 1 + random.nextInt(4);
        int count = 1 + random.nextInt(2);
        seconds = FIRST_FAULT + count * FAULT_INTERVAL - 40;
        for (int i = 0; i < count; i++) {
            double at = FIRST_FAULT + i * FAULT_INTERVAL + random.nextDouble(10);
            int node = 1 + random.nextInt(NODES.size());
            double elected = node == stateAt(at).controller ? random.nextDouble(0.3, 4) : 0;
            double led = elected + random.nextDouble(1, 12);
            double maxDelay = random.nextInt(4) == 0 ? 2 : 0.2;
            List<Double> delays =
                    random.doubles(partitions, 0, maxDelay).boxed().toList();
            double restored = led + random.nextDouble(3, 15);
            faults.add(new Fault(at, node, elected, led, delays, restored, restored + random.nextDouble(3, 12)));
        }
    }

    State stateAt(double at) {
        var state = new State(1, 1, NODES, NODES);
        for (Fault fault : faults) {
            double since = at - fault.at;
            if (since >= 0) {
                boolean isElected = fault.elected > 0 && since >= fault.elected;
                int controller = isElected ? fault.node % NODES.size() + 1 : state.controller;
                List<Integer> others =
                        NODES.stream().filter(node -> node != fault.node).toList();
                state = new State(
                        since < fault.elected ? -1 : controller,
                        state.epoch + (isElected ? 1 : 0),
                        since < fault.restored + 1 ? others : NODES,
                        since >= fault.led && since < fault.inSync ? others : NODES);
            }
        }
        return state;
    }

    /** Returns the time from which a partition acknowledges a record that would otherwise be acknowledged now. */
    double writableFrom(int partition, double at) {
        return faults.stream()
                .filter(fault -> at >= fault.at)
                .mapToDouble(fault -> fault.at + fault.writable(partition))
                .reduce(at, Math::max);
    }

    IntStream partitions() {
        return IntStream.range(0, partitions);
    }
}
