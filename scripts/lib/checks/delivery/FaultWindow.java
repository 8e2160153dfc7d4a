package scripts.lib.checks.delivery;

import java.io.*;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.*;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.events.EventReader;
import scripts.lib.core.parsed.EventParser;
import scripts.lib.core.parsed.RunEvent;
import scripts.lib.faults.model.NetworkFault;
import scripts.lib.faults.timeline.FaultTimeline;
import scripts.lib.faults.timeline.InjectedFault;
import scripts.lib.faults.timeline.LinkFault;

/**
 * A fault of the run's events, in milliseconds since 1970.
 *
 * @param until when every replica was in sync after it; without such an event, when it was restored; else never
 */
public record FaultWindow(int node, String mode, long at, long until) {
    /**
     * A record that was acknowledged up to this long before a fault may be lost by it, or be sent again: a follower in
     * sync lags no longer (replica.lag.time.max.ms).
     */
    private static final long BEFORE_MS = 30_000;

    /**
     * Returns the last fault that had begun at this time and was not over, else the one that followed soon.
     *
     * @param faults by their beginning
     * @return null: there is none
     */
    static FaultWindow around(long time, List<FaultWindow> faults) {
        FaultWindow during = null;
        FaultWindow following = null;
        for (FaultWindow fault : faults) {
            if (fault.at <= time && time < fault.until) during = fault;
            if (following == null && fault.at > time && fault.at - time <= BEFORE_MS) following = fault;
        }
        return during == null ? following : during;
    }

    private static FaultWindow ofMicros(int node, String mode, long atMicros, long untilMicros) {
        long untilMs = untilMicros == FaultTimeline.NEVER ? Long.MAX_VALUE : untilMicros / 1000;
        return new FaultWindow(node, mode, atMicros / 1000, untilMs);
    }

    private boolean overlapsOnSameNode(FaultWindow other) {
        return other.node == node && other.at <= until && at <= other.until;
    }

    /** Returns its fields in JSON, and one more. */
    public EventFields fields(String name, long value) {
        EventFields fields = new EventFields()
                .with("node", node)
                .with("mode", mode)
                .with("at", beginText())
                .with(name, value);
        if (hasEnd()) fields.with("until", endText());
        return fields;
    }

    String name() {
        return mode + " " + node;
    }

    String beginText() {
        return Instant.ofEpochMilli(at).toString();
    }

    String endText() {
        return hasEnd() ? Instant.ofEpochMilli(until).toString() : "the end";
    }

    private boolean hasEnd() {
        return until < Long.MAX_VALUE;
    }

    /** Reads the faults out of a run's events, in the order of their lines. Events of other types are ignored. */
    static final class Reader {
        /** A power cut counts as the kill with which it starts. */
        private static final Set<String> NEEDED_TYPES =
                Set.of("fault", "restored", "link", "isr", "leader", "node", "voter-back");

        private final FaultTimeline timeline = new FaultTimeline();

        /** At these times, no node had a fault and every replica was in sync. */
        private final NavigableSet<Long> inSyncMicros = new TreeSet<>();

        private long damaged;

        private Reader() {}

        /** Reads the faults of a file of events. Lines that cannot be read are left out and counted. */
        static List<FaultWindow> read(File file, LongConsumer damaged) throws IOException {
            Reader reader = new Reader();
            try (InputStream in = TextFile.open(file)) {
                new EventReader(reader::accept, damage -> reader.damaged++).readAll(in);
            } catch (IOException e) {
                String why = Cli.printable(TextFile.describeError(e));
                throw new Cli.Exit(2, "Cannot read --events-from " + Cli.printable(file) + ": " + why + ".");
            }
            if (reader.damaged > 0) damaged.accept(reader.damaged);
            return reader.faults();
        }

        private void accept(Event event) {
            if (event.isOfLedger() || !NEEDED_TYPES.contains(event.type())) {
                return;
            }

            RunEvent parsed = EventParser.parse(event);
            timeline.accept(parsed);
            if (parsed instanceof RunEvent.Isr seen
                    && seen.replicas().inSync() == seen.replicas().all()
                    && timeline.activeAt(FaultTimeline.NEVER).isEmpty()) {
                inSyncMicros.add(seen.at());
            }
        }

        private List<FaultWindow> faults() {
            List<FaultWindow> windows = new ArrayList<>();
            List<FaultWindow> partitions = partitions();
            List<InjectedFault> nodeFaults = timeline.nodeFaults();
            for (InjectedFault fault : nodeFaults) {
                long endMicros = endMicros(fault, timeline.nextFaultAt(fault));
                FaultWindow window = ofMicros(fault.node(), fault.mode(), fault.at(), endMicros);
                windows.add(window);
                if (fault.usesLinks()) {
                    partitions.removeIf(window::overlapsOnSameNode);
                }
            }

            windows.addAll(partitions);
            windows.sort(Comparator.comparing(FaultWindow::at));
            return windows;
        }

        private long endMicros(InjectedFault fault, long nextFaultMicros) {
            Optional<Long> reverted = timeline.revertedAt(fault).filter(at -> at < nextFaultMicros);
            long endMicros = Math.min(
                    nextFaultMicros, reverted.map(inSyncMicros::ceiling).orElse(FaultTimeline.NEVER));
            return endMicros == FaultTimeline.NEVER ? reverted.orElse(endMicros) : endMicros;
        }

        /** Merges overlapping cuts into one window, which belongs to the node that has the most cut links. */
        private List<FaultWindow> partitions() {
            Deque<InjectedFault> cuts = new ArrayDeque<>(timeline.faults(Set.of()));
            cuts.removeIf(fault -> !fault.isPartition());

            List<FaultWindow> windows = new ArrayList<>();
            while (!cuts.isEmpty()) {
                long startMicros = cuts.peek().at();
                long endMicros = startMicros;
                List<Integer> nodes = new ArrayList<>();
                do {
                    LinkFault cut = cuts.remove().links();
                    cut.links().forEach(link -> nodes.addAll(List.of(link.from(), link.to())));
                    endMicros = Math.max(endMicros, cut.endMicros());
                } while (!cuts.isEmpty() && cuts.peek().at() < endMicros);

                int node = Collections.max(nodes, Comparator.comparing(id -> Collections.frequency(nodes, id)));
                windows.add(ofMicros(node, NetworkFault.CUT.name, startMicros, endMicros));
            }
            return windows;
        }
    }
}
