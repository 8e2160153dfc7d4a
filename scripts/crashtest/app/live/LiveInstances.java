package scripts.crashtest.app.live;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import scripts.crashtest.app.Instance;
import scripts.crashtest.app.Instances;
import scripts.crashtest.calls.Call;
import scripts.crashtest.calls.Treatment;

/** The real instances of the application, each with its proxy and its supervisor. This class is thread-safe. */
final class LiveInstances implements Instances {
    private final List<AppInstance> instances = new CopyOnWriteArrayList<>();
    private final AtomicInteger exits = new AtomicInteger();
    private final IntFunction<AppInstance> factory;
    private final Consumer<AppInstance> supervision;

    /** @param factory creates the instance with a number, without starting it */
    LiveInstances(IntFunction<AppInstance> factory, Consumer<AppInstance> supervision) {
        this.factory = factory;
        this.supervision = supervision;
    }

    /** The list shows later instances too. */
    @Override
    public List<AppInstance> all() {
        return instances;
    }

    AppInstance create() {
        AppInstance instance = factory.apply(instances.size() + 1);
        instances.add(instance);
        supervision.accept(instance);
        return instance;
    }

    @Override
    public void add() throws IOException {
        instances.stream()
                .filter(instance -> !instance.isWanted())
                .findFirst()
                .orElseGet(this::create)
                .start();
    }

    @Override
    public Instance busiest() {
        return instances.stream()
                .max(Comparator.comparing(AppInstance::isWanted)
                        .thenComparingLong(instance -> instance.traffic.productiveAtNanos))
                .orElseThrow();
    }

    @Override
    public int exits() {
        return exits.get();
    }

    void onExit() {
        exits.incrementAndGet();
    }

    Optional<AppInstance> starting() {
        return instances.stream().filter(AppInstance::isStarting).findFirst();
    }

    List<Integer> readyNumbers() {
        return wanted().stream()
                .filter(instance -> !instance.isStarting())
                .map(Instance::number)
                .toList();
    }

    /** Discards a container's calls once an aimed crash has hit it. */
    Treatment discardIfCallerDies(Call call) {
        return instances.get(call.instance() - 1).diesMeanwhile() ? Treatment.Plain.DISCARD : Treatment.Plain.FORWARD;
    }
}
