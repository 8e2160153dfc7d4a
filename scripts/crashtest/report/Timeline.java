package scripts.crashtest.report;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import scripts.lib.core.events.Event;

/** The progress of the application and the changes of its instances. Times are in microseconds. */
final class Timeline {
    private static final int MAX_SAMPLES = 2_000;
    private static final int MAX_INSTANCE_CHANGES = 2_000;

    record Sample(long time, long input, long output, long lag) {}

    record InstanceChange(long time, String state) {}

    final List<Sample> samples = new ArrayList<>();
    final SortedMap<Integer, List<InstanceChange>> instances = new TreeMap<>();

    private int instanceChanges;

    void onProgress(Event event) {
        samples.add(new Sample(event.time(), event.whole("input"), event.whole("output"), event.whole("lag")));
        if (samples.size() > MAX_SAMPLES) {
            // Of each two samples, the one with the higher lag stays, so that no peak disappears.
            for (int i = 0; i + 1 < samples.size(); i++) {
                samples.remove(samples.get(i).lag < samples.get(i + 1).lag ? i : i + 1);
            }
        }
    }

    void onInstance(Event event) {
        if (instanceChanges++ < MAX_INSTANCE_CHANGES) {
            instances
                    .computeIfAbsent(event.id("instance"), number -> new ArrayList<>())
                    .add(new InstanceChange(event.time(), event.text("state")));
        }
    }
}
