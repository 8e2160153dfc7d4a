//RESOURCES outage-messages*.properties

package scripts.lib.analysis.outage;

import java.time.Instant;
import java.util.*;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventFields;
import scripts.lib.faults.timeline.FaultTimeline;
import scripts.lib.faults.timeline.InjectedFault;
import scripts.lib.faults.timeline.LinkFault;

/**
 * A fault and what followed. What did not happen, or was not seen, is null; the remarks say which.
 *
 * @param number the fault's number in the stream, from 1
 * @param all the longest time in which no partition acknowledged anything
 * @param partitions the longest gap of each partition
 * @param consumers what it cost each consumer group
 */
public record Outage(
        int number,
        Fault fault,
        Moments moments,
        Gap all,
        List<Gap> partitions,
        List<GroupOutage> consumers,
        List<Note> remarks) {
    /** The bundle of texts on outages, for {@link Messages}. */
    public static final String MESSAGES = "outage-messages";

    static final Messages ENGLISH = Messages.of("en", MESSAGES);

    /**
     * Returns what was done in one step, a fault for each node, as one: its cost is that of the node that kept the
     * producer waiting for longest, and it is over when all of them are back.
     */
    static Outage of(List<Outage> each) {
        if (each.size() == 1) return each.get(0);
        Outage worst = Collections.max(
                each,
                Comparator.comparing((Outage outage) ->
                                outage.worst() == null ? 0 : outage.worst().ms())
                        .thenComparing(outage -> outage.moments.elected != null));
        Moments moments = new Moments(
                last(each, Moments::restored),
                worst.moments.elected,
                worst.moments.led,
                worst.moments.firstAck,
                worst.moments.lastAck,
                last(each, Moments::inSync));
        Map<String, GroupOutage> consumers = new TreeMap<>();
        each.stream()
                .flatMap(outage -> outage.consumers.stream())
                .forEach(group -> consumers.merge(group.group(), group, GroupOutage::worse));
        List<GroupOutage> groups = List.copyOf(consumers.values());
        return new Outage(worst.number, Fault.of(each), moments, worst.all, worst.partitions, groups, worst.remarks);
    }

    /**
     * Reads an event {@code outage}: its fault, its moments, and the longest of its gaps.
     *
     * @throws IllegalArgumentException which says what is wrong with it
     */
    public static Outage of(Event event) {
        InjectedFault cause = new InjectedFault(event.id("node"), event.text("mode"), event.time("at"), null);
        Instant elected = after(event, "electedMs");
        Recovery writes = storedRecovery(event);
        Moments moments = new Moments(
                after(event, "restoredMs"),
                elected == null ? null : new Elected((int) event.whole("elected", -1), null, elected),
                after(event, "ledMs"),
                writes.first(),
                writes.last(),
                after(event, "inSyncMs"));
        List<Gap> worst =
                event.object("gap").map(gap -> Gap.of(gap, cause.at())).stream().toList();
        Fault fault = new Fault(List.of(cause), null, null, true);
        List<Note> remarks =
                event.list("noteKeys").stream().map(key -> new Note("" + key)).toList();
        List<Note> known = event.has("noteKeys") ? remarks : null; // Earlier releases have only sentences.
        return new Outage((int) event.whole("number", 0), fault, moments, null, worst, List.of(), known);
    }

    static Instant after(Event event, String field) {
        return event.has(field) ? Event.instant(event.time("at") + Math.round(event.number(field) * 1000)) : null;
    }

    /**
     * Returns it with the moments and gaps of another account of the same fault, whose author knew every
     * acknowledgement.
     */
    public Outage with(Outage measured) {
        Moments seen = measured.moments;
        Moments both = new Moments(moments.restored, seen.elected, seen.led, seen.firstAck, seen.lastAck, seen.inSync);
        List<Note> known = Objects.requireNonNullElse(measured.remarks, remarks);
        return new Outage(number, fault, both, measured.all, measured.partitions, consumers, known);
    }

    /** Returns it with the time at which its nodes came back, where only later events have that. */
    public Outage restoredBy(FaultTimeline later) {
        List<Long> times = fault.causes.stream()
                .flatMap(cause -> later.revertedAt(cause, FaultTimeline.NEVER).stream())
                .toList();
        if (moments.restored != null || times.size() < fault.causes.size()) {
            return this;
        }

        Instant restored = Event.instant(Collections.max(times));
        Moments both =
                new Moments(restored, moments.elected, moments.led, moments.firstAck, moments.lastAck, moments.inSync);
        List<Note> others = remarks.stream()
                .filter(remark -> !remark.key.equals("note.not-restored"))
                .toList();
        return new Outage(number, fault, both, all, partitions, consumers, others);
    }

    /** Returns the last of some moments; null if one of them was not seen. */
    private static Instant last(List<Outage> each, Function<Moments, Instant> moment) {
        List<Instant> all =
                each.stream().map(outage -> moment.apply(outage.moments)).toList();
        return all.contains(null) ? null : Collections.max(all);
    }

    /** Returns the remarks in English, as the stream has them. */
    public List<String> notes() {
        return remarks.stream().map(note -> note.in(ENGLISH)).toList();
    }

    public boolean hasRemark(String key) {
        return remark(key).isPresent();
    }

    Optional<Note> remark(String key) {
        return remarks.stream().filter(remark -> remark.key.equals(key)).findFirst();
    }

    /** Returns the longest gap of a partition, or null. */
    public Gap worst() {
        return partitions.stream().max(Comparator.comparing(Gap::ms)).orElse(null);
    }

    /** Returns whether the longest gap began when writes had gone on again: nothing that was seen says why. */
    public boolean isWorstALaterWait() {
        Gap worst = worst();
        return worst != null
                && !fault.first().isSlowness()
                && moments.firstAck != null
                && !worst.from().isBefore(moments.firstAck)
                && worst.phases().ms().keySet().equals(Set.of(Gap.Phase.ACK));
    }

    /** Returns how many milliseconds after the fault a moment was; null for null. */
    public Double since(Instant moment) {
        return GroupOutage.since(fault.applied(), moment);
    }

    /** Returns the fields of the event {@code outage}. */
    public EventFields fields() {
        Optional<Elected> elected = Optional.ofNullable(moments.elected);
        EventFields fields = new EventFields()
                .with("number", number)
                .with("node", fault.node())
                .with("nodes", fault.causes.size() > 1 ? fault.nodes() : null)
                .with("mode", fault.mode())
                .with("links", fault.links().orElse(null))
                .with("at", fault.applied().toString())
                .with("restoredMs", since(moments.restored))
                .with("during", fault.during)
                .with("elected", elected.map(Elected::node).orElse(null))
                .with("epoch", elected.map(Elected::epoch).orElse(null))
                .with("electedMs", elected.map(e -> since(e.at)).orElse(null))
                .with("ledMs", since(moments.led))
                .with("moved", fault.moved)
                .with("hasReplicas", fault.hasReplicas ? null : false)
                .with("firstAckMs", since(moments.firstAck))
                .with("lastAckMs", since(moments.lastAck))
                .with("inSyncMs", since(moments.inSync))
                .with("gap", Optional.ofNullable(worst()).map(Gap::fields).orElse(null))
                .with("all", Optional.ofNullable(all()).map(Gap::fields).orElse(null))
                .with("partitions", partitions().stream().map(Gap::fields).toList())
                .with("notes", notes())
                .with("noteKeys", remarks.stream().map(Note::key).toList());
        if (!consumers.isEmpty()) {
            List<EventFields> groups = consumers.stream()
                    .map(group -> group.fields(fault.applied()))
                    .toList();
            fields.with("consumers", groups);
        }
        return fields;
    }

    /**
     * What was done to a node, or to links between nodes.
     *
     * @param causes one for each node of a step
     * @param during the number of the fault whose outage still lasted
     * @param moved how many partitions the node led that was broken or cut off
     * @param hasReplicas false only where it is known that the node has none, as a dedicated controller
     */
    public record Fault(List<InjectedFault> causes, Integer during, Integer moved, boolean hasReplicas) {
        private static Fault of(List<Outage> each) {
            List<Fault> all = each.stream().map(Outage::fault).toList();
            List<Integer> moved =
                    all.stream().map(Fault::moved).filter(Objects::nonNull).toList();
            return new Fault(
                    all.stream().flatMap(fault -> fault.causes.stream()).toList(),
                    all.get(0).during,
                    moved.isEmpty()
                            ? null
                            : (Integer) moved.stream().mapToInt(n -> n).sum(),
                    all.stream().anyMatch(Fault::hasReplicas));
        }

        public InjectedFault first() {
            return causes.get(0);
        }

        /** Returns the node that was broken or cut off, the first of several; else one that the links begin at. */
        public int node() {
            return first().node();
        }

        /** Returns whether the other one is this, or a part of it. */
        public boolean includes(Fault other) {
            return causes.stream()
                    .anyMatch(cause -> cause.node() == other.node()
                            && Math.abs(cause.at() - other.first().at()) < 1_000);
        }

        public List<Integer> nodes() {
            return causes.stream().map(InjectedFault::node).toList();
        }

        public String mode() {
            return first().mode();
        }

        public Instant applied() {
            return OutageStream.instant(first().at());
        }

        /** Returns when the last of its nodes was broken: a step may wait for an election between two. */
        public Instant completed() {
            return OutageStream.instant(causes.get(causes.size() - 1).at());
        }

        /** Returns the links that were cut or slowed, as scenarios name them; nothing if a node was. */
        public Optional<String> links() {
            return first().subject() instanceof LinkFault links ? Optional.of(links.toString()) : Optional.empty();
        }

        /** Returns by how much its links were slow; 0 for any other fault. */
        public long delayMs() {
            return first().subject() instanceof LinkFault links ? links.delayMs() : 0;
        }

        public String in(Messages words) {
            String nodes = nodes().stream().map(String::valueOf).collect(Collectors.joining(", "));
            long count = first().subject() instanceof LinkFault links ? links.countPairs() : causes.size();
            return first().text(words, "outage", links().orElse(nodes), count, delayMs())
                    .orElse(mode() + " " + nodes);
        }
    }

    /**
     * When the cluster had recovered, step by step.
     *
     * @param led when every partition had a live leader and no failed replica in its ISR
     */
    public record Moments(
            Instant restored, Elected elected, Instant led, Instant firstAck, Instant lastAck, Instant inSync) {}

    public record Elected(int node, Long epoch, Instant at) {}

    /** Something that a reader has to know, in any language. What is said of a node has other words for links. */
    public record Note(String key, Object... args) {
        /** The majority of the voters was not back when the stream ended. */
        public static final String NO_QUORUM = "note.no-quorum";

        // These mark a moment as an upper bound. Their first argument is the lower bound, in seconds after the fault.
        static final String ELECTED_BY = "note.elected-by";
        static final String LED_BY = "note.led-by";
        static final String IN_SYNC_BY = "note.in-sync-by";

        String in(Messages words) {
            boolean isOnLinks = args.length > 0 && args[0] instanceof LinkFault;
            return words.text(isOnLinks ? key + ".links" : key, args);
        }
    }

    /**
     * Reads the producer's recovery from an {@code outage} event. A stored event can claim a recovery in the middle of
     * a stall that started before the failover. In that case, the times come from the event's gaps instead.
     */
    private static Recovery storedRecovery(Event outage) {
        Recovery stored = new Recovery(storedMicros(outage, "firstAckMs"), storedMicros(outage, "lastAckMs"));
        if (!outage.has("ledMs")) {
            return stored;
        }

        long faultMicros = outage.time("at");
        long ledMicros = storedMicros(outage, "ledMs");
        List<Recovery> partitions = new ArrayList<>();
        for (Event fields : outage.objects("partitions")) {
            Gap gap = Gap.of(fields, faultMicros);
            long fromMicros = Math.max(Event.micros(gap.from()), faultMicros);
            long toMicros = Event.micros(gap.to());
            if (fromMicros < ledMicros && toMicros - fromMicros >= Gap.MIN_NOTICEABLE_MICROS) {
                partitions.add(Recovery.at(gap.ended() ? toMicros : OutageStream.NEVER));
            }
        }

        boolean isContradicted =
                partitions.stream().anyMatch(partition -> partition.lastMicros() > stored.lastMicros());
        return isContradicted ? Recovery.ofPartitions(partitions) : stored;
    }

    private static long storedMicros(Event outage, String field) {
        Instant time = after(outage, field);
        return time == null ? OutageStream.NEVER : Event.micros(time);
    }
}
