package scripts.lib.checks.delivery;

import java.io.*;
import java.time.Instant;
import java.util.*;
import java.util.function.LongConsumer;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.events.EventReader;
import scripts.lib.core.events.FaultEvent;
import scripts.lib.core.events.RestoredEvent;

/**
 * A fault of the run's events, in milliseconds since 1970.
 *
 * @param until when every replica was in sync after it; without such an event, when it was restored; else never
 */
record FaultWindow(int node, String mode, long at, long until) {
    /**
     * A record that was acknowledged up to this long before a fault may be lost by it, or be sent again: a follower in
     * sync lags no longer (replica.lag.time.max.ms).
     */
    private static final long BEFORE_MS = 30_000;

    FaultWindow endsAt(long end) {
        return new FaultWindow(node, mode, at, end);
    }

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

    private boolean isDisconnectedBy(FaultWindow other) {
        return other.mode.equals("disconnect") && other.node == node && other.at <= until && at <= other.until;
    }

    /** Returns its fields in JSON, and one more. */
    EventFields fields(String name, long value) {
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
        private final List<FaultWindow> over = new ArrayList<>();
        private final Map<Integer, FaultWindow> open = new LinkedHashMap<>();
        private final Set<Integer> restored = new HashSet<>();
        private final CutLinks links = new CutLinks();
        private long damaged;

        private Reader() {}

        static List<FaultWindow> read(File file) throws IOException {
            return read(file, damaged -> {});
        }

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

        private List<FaultWindow> faults() {
            over.addAll(open.values());
            links.end(Long.MAX_VALUE);
            // kill-node --mode disconnect cuts links as well, and has an event of its own.
            over.removeIf(cut -> cut.mode.equals("cut") && over.stream().anyMatch(cut::isDisconnectedBy));
            over.sort(Comparator.comparing(FaultWindow::at));
            return over;
        }

        private void accept(Event event) {
            if (event.isOfLedger()) return;
            switch (event.type()) {
                case "fault" -> {
                    FaultEvent fault = FaultEvent.from(event);
                    begins(new FaultWindow(
                            fault.node(),
                            String.valueOf(fault.mode()),
                            fault.at().toEpochMilli(),
                            Long.MAX_VALUE));
                }
                case "restored" -> {
                    RestoredEvent restored = RestoredEvent.from(event);
                    restored(restored.node(), restored.at().toEpochMilli());
                }
                case "link" -> links.changes(event);
                case "isr" -> inSyncReplicas(event.value("inSync"), event.value("replicas"), ms(event));
                default -> {} // of no fault
            }
        }

        /** Links that are cut at one time are one fault, of the node that most of them lead to. */
        private final class CutLinks {
            private final Set<List<Integer>> cut = new HashSet<>();
            private final List<Integer> nodes = new ArrayList<>();
            private long since;

            private void changes(Event event) {
                List<Integer> link = List.of(event.id("from"), event.id("to"));
                if (!event.text("state", "").equals("cut")) {
                    if (cut.remove(link) && cut.isEmpty()) end(ms(event));
                } else if (cut.add(link)) {
                    if (nodes.isEmpty()) since = ms(event);
                    nodes.addAll(link);
                }
            }

            private void end(long at) {
                if (nodes.isEmpty()) return;
                int node = Collections.max(nodes, Comparator.comparing(id -> Collections.frequency(nodes, id)));
                nodes.clear();
                over.add(new FaultWindow(node, "cut", since, at));
            }
        }

        private static long ms(Event event) {
            return event.at() / 1000;
        }

        private void begins(FaultWindow fault) {
            FaultWindow before = open.put(fault.node(), fault);
            if (before != null) over.add(before.endsAt(fault.at()));
            restored.remove(fault.node());
        }

        /** Ends a fault for now: it lasts longer if a later event says when the node was back in every ISR. */
        private void restored(int node, long at) {
            if (open.computeIfPresent(node, (n, fault) -> fault.endsAt(at)) != null) restored.add(node);
        }

        private void inSyncReplicas(Object inSync, Object replicas, long at) {
            if (Objects.equals(inSync, replicas) && restored.containsAll(open.keySet())) {
                open.values().forEach(fault -> over.add(fault.endsAt(at)));
                open.clear();
            }
        }
    }
}
