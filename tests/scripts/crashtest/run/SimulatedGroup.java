package scripts.crashtest.run;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import scripts.crashtest.app.Instance;
import scripts.crashtest.app.Instances;

/** The instances of a simulated application, and the consumer group that divides the partitions among them. */
final class SimulatedGroup implements Instances {
    final List<SimulatedInstance> instances = new ArrayList<>();

    /** Creates the instance with a number. */
    IntFunction<SimulatedInstance> factory;

    private List<SimulatedInstance> members = List.of();
    private int generation;

    SimulatedInstance create() {
        SimulatedInstance instance = factory.apply(instances.size() + 1);
        instances.add(instance);
        return instance;
    }

    void tick() {
        List<SimulatedInstance> current =
                instances.stream().filter(SimulatedInstance::isMember).toList();
        if (instances.size() > 1 && !current.equals(members)) {
            members.stream().filter(current::contains).forEach(member -> member.service.onRevoke());
            members = current;
            generation++;
        }
        instances.forEach(SimulatedInstance::tick);
    }

    int generation() {
        return generation;
    }

    boolean isOwner(int instance, int partition) {
        return instances.size() == 1
                || (!members.isEmpty()
                        && members.get(partition % members.size()).number() == instance);
    }

    @Override
    public List<SimulatedInstance> all() {
        return instances;
    }

    @Override
    public void add() {
        instances.stream()
                .filter(instance -> !instance.isWanted())
                .findFirst()
                .orElseGet(this::create)
                .start();
    }

    @Override
    public Instance busiest() {
        return instances.get(0);
    }

    @Override
    public int exits() {
        return instances.stream().mapToInt(instance -> instance.exits).sum();
    }
}
