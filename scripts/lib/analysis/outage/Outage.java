//RESOURCES outage-messages*.properties

package scripts.lib.analysis.outage;

import java.time.Instant;
import java.util.*;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import scripts.lib.analysis.outage.OutageObjective.Figure;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventFields;
import scripts.lib.faults.timeline.InjectedFault;
import scripts.lib.faults.timeline.LinkFault;

/**
 * A fault and what followed. What did not happen, or was not seen, is null; the remarks say which.
 *
 * @param number the fault's number in the stream, from 1
 * @param figures the range of each figure that a fault has; the stall is that of the writes
 * @param all the longest time in which no partition acknowledged anything
 * @param partitions the longest gap of each partition
 * @param consumers what it cost each consumer group
 */
public record Outage(
        int number,
        Fault fault,
        Moments moments,
        Map<Figure, Range> figures,
        Gap all,
        List<Gap> partitions,
        List<GroupOutage> consumers,
        List<Note> remarks) {
    /** The bundle of texts on outages, for {@link Messages}. */
    public static final String MESSAGES = "outage-messages";

    static final Messages ENGLISH = Messages.of("en", MESSAGES);

    /** Returns the remarks in English, as the stream has them. */
    public List<String> notes() {
        return remarks.stream().map(note -> note.in(ENGLISH)).toList();
    }

    public boolean hasRemark(String key) {
        return remarks.stream().anyMatch(remark -> remark.key.equals(key));
    }

    public Range figure(Figure figure) {
        return figures.get(figure);
    }

    /** Returns the longest stall of any consumer group. */
    public Range consumerStall() {
        Range unseen = Range.upTo(hasRemark("note.no-consumer") ? Long.MAX_VALUE : 0, Range.Lack.CONSUMERS);
        return consumers.stream().map(GroupOutage::stall).reduce(unseen, Range::max);
    }

    /** Returns this outage as if the wait were its only stall, for a client that the events don't cover. */
    public Outage withStall(Wait wait) {
        Division division = new Division(wait);
        division.until(Gap.Phase.BEFORE, Event.micros(fault.applied()));
        Optional.ofNullable(moments.elected)
                .filter(elected -> moments.restored == null || elected.at.isBefore(moments.restored))
                .ifPresent(elected -> division.until(Gap.Phase.ELECT, Event.micros(elected.at)));
        Optional.ofNullable(moments.led).ifPresent(led -> division.until(Gap.Phase.LEAD, Event.micros(led)));
        division.end(Gap.Phase.ACK);
        return new Outage(number, fault, moments, figures, all, List.of(division.gap(Gap.UNKNOWN)), consumers, remarks);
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
        EventFields ranges = new EventFields();
        figures.forEach((figure, range) -> ranges.with(figure.toString(), range.fields()));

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
                .with("ranges", ranges)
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
        public InjectedFault first() {
            return causes.get(0);
        }

        /** Returns the node that was broken or cut off, the first of several; else one that the links begin at. */
        public int node() {
            return first().node();
        }

        public List<Integer> nodes() {
            return causes.stream().map(InjectedFault::node).toList();
        }

        public String mode() {
            return first().mode();
        }

        public Instant applied() {
            return Event.instant(first().at());
        }

        /** Returns when the last of its nodes was broken: a step may wait for an election between two. */
        public Instant completed() {
            return Event.instant(causes.get(causes.size() - 1).at());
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

        String in(Messages words) {
            boolean isOnLinks = args.length > 0 && args[0] instanceof LinkFault;
            return words.text(isOnLinks ? key + ".links" : key, args);
        }
    }
}
