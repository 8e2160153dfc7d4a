package scripts.lib.analysis.outage;

import static org.junit.jupiter.api.Assertions.*;

import java.time.*;
import java.util.*;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.stream.*;
import scripts.lib.analysis.events.RunEvidence;
import scripts.lib.core.events.Event;
import support.PlantedEvents;

/** An event stream that a test of outages writes by hand, at times in milliseconds, and what outages finds in it. */
abstract class OutageEvents extends PlantedEvents<OutageEvents> {
    private static final Instant START = Instant.parse("2026-11-24T12:00:00Z");

    OutageEvents() {
        super(START, 1000, "t");
    }

    @Override
    protected OutageEvents self() {
        return this;
    }

    static String time(double ms) {
        return UTC.format(START.plusNanos(Math.round(ms * 1e6)));
    }

    /** Adds a message that ended without an acknowledgement; usually it expired. */
    OutageEvents expired(int partition, double sent, double at) {
        event(at, "resilient-producer", "send-error", "seq", events.size(), "attempt", 1, "error", "TimeoutException");
        with("message", "Expiring 1 record(s) for t-" + partition, "outcome", "indeterminate");
        return with("topic", "t", "partition", partition, "latencyUs", Math.round((at - sent) * 1000));
    }

    /**
     * Adds a message every 100 ms to a partition, none of which is acknowledged before {@code to}; those that are older
     * than the timeout by then have expired.
     */
    OutageEvents silence(int partition, double from, double to, double timeout) {
        for (double sent = from; sent < to; sent += 100)
            if (sent + timeout < to) expired(partition, sent, sent + timeout);
            else ack(partition, sent, to);
        return this;
    }

    OutageEvents flow(int partition, double from, double to, double every) {
        for (double sent = from; sent < to; sent += every) ack(partition, sent, sent + 5);
        return this;
    }

    /** Adds that all is in sync on the brokers 1 to 3, and that the controllers are other nodes. */
    OutageEvents dedicated(double ms, Integer... controllers) {
        return isr(ms, 0, 1, 2, 3).with("controllers", List.of(controllers));
    }

    /**
     * Adds two partitions, led by nodes 1 and 2. Node 1 is the active controller. A message goes to each partition in
     * turn, every 100 ms, acknowledged after 5 ms.
     */
    OutageEvents healthy() {
        controller(0, 1, 7).led(0, 0, 1, 3, 1, 2, 3).led(0, 1, 2, 3, 1, 2, 3);
        for (int ms = 100; ms < 1000; ms += 100) ack(ms / 100 % 2, ms, ms + 5);
        return this; // the last message: partition 1, sent at 900, acknowledged at 905
    }

    /** Returns what outages finds in events, in whatever order they are. */
    static OutageFindings found(List<Map<String, Object>> events) {
        // The order of the lines says nothing about the clocks, because a test adds its events in any order.
        RunEvidence evidence = new RunEvidence();
        events.forEach(event -> evidence.add(new Object(), new Event(event)));
        return new OutageAnalysis(evidence).findings;
    }

    OutageFindings seen() throws Exception {
        OutageFindings seen = found(validate().events);
        for (Outage o : seen.outages()) {
            for (Gap g : o.partitions()) assertEquals(g.ms(), g.phases().sum(), 0.01, "phases of " + g);
            if (o.all() != null) assertEquals(o.all().ms(), o.all().phases().sum(), 0.01, "phases of " + o.all());
            for (GroupOutage group : o.consumers()) {
                for (Gap s : group.partitions()) assertEquals(s.ms(), s.phases().sum(), 0.01, "phases of " + s);
                if (group.all() != null)
                    assertEquals(group.all().ms(), group.all().phases().sum(), 0.01, "of " + group.all());
            }
        }
        return seen;
    }

    Outage only() throws Exception {
        List<Outage> outages = seen().outages();
        assertEquals(1, outages.size());
        return outages.get(0);
    }

    /** Returns the phases before/quorum/elect/lead/ack/open in milliseconds; - is an absent one. */
    static String phases(Gap gap) {
        return phases(gap, Gap.Phase.OF_PRODUCERS);
    }

    static String phases(Gap gap, List<Gap.Phase> phases) {
        return phases.stream()
                .map(p -> gap.phases().ms().get(p))
                .map(ms -> ms == null ? "-" : "" + Math.round(ms))
                .collect(Collectors.joining(" "));
    }

    static void noted(Outage outage, String... parts) {
        for (String part : parts)
            assertTrue(outage.notes().stream().anyMatch(n -> n.contains(part)), part + " in " + outage.notes());
    }

    /** Kills the controller at 1050. Partition 0 waits from 1000 on, partition 1 from 1100. */
    OutageEvents controllerKilled() {
        return healthy()
                .fault(1050, 1, "kill")
                .controller(1060, -1, 7)
                .controller(1750, 2, 8)
                .led(4750, 0, 3, 4, 2, 3)
                .led(4760, 1, 2, 4, 2, 3)
                .ack(0, 1000, 4800)
                .ack(1, 1100, 4780)
                .ack(0, 1200, 4801)
                .ack(1, 1300, 4781)
                .ack(0, 4900, 4905)
                .ack(1, 5000, 5005);
    }

    /** Asserts that the same is found whatever the order of the events is, and if each is there twice. */
    void assertFoundInAnyOrder(OutageFindings expected) {
        events.addAll(List.copyOf(events));
        for (int seed = 0; seed < 20; seed++) {
            Collections.shuffle(events, new Random(seed));
            assertEquals(outputLines(expected), outputLines(found(events)), "seed " + seed);
        }
    }

    /** Returns the events and tables that the {@code outages} command would print. */
    static List<String> outputLines(OutageFindings findings) {
        List<String> lines = new ArrayList<>();
        findings.emitTo((type, fields) -> lines.add(type + Arrays.asList(fields)));

        String tables = new OutageTable(findings, OutageTable.Gaps.ALL_PARTITIONS).text();
        lines.addAll(tables.lines().toList());
        return lines;
    }
}
