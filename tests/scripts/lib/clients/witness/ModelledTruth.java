package scripts.lib.clients.witness;

import java.util.*;
import java.util.function.Predicate;
import java.util.stream.*;
import scripts.lib.checks.delivery.ModelledVerdicts.Said;
import scripts.lib.clients.witness.ModelledCluster.*;
import scripts.lib.clients.witness.ModelledCluster.Topic;
import scripts.lib.clients.witness.ModelledLog.*;
import scripts.lib.clients.witness.ModelledLog.Record;

/** What is true of a modelled cluster when all clients have ended. */
record ModelledTruth(ModelledCluster cluster) {
    private static final long MANY = 1000;

    /** Returns how often each record is in a topic. @param orWas also of what is deleted by now */
    private static Map<Record, Long> copies(Topic topic, boolean orWas) {
        return topic.logs().stream()
                .flatMap(log -> log.entries.stream().skip(orWas ? 0 : log.start))
                .filter(entry -> entry.record() != null && entry.isCommitted())
                .collect(Collectors.groupingBy(Entry::record, Collectors.counting()));
    }

    private Stream<Told> told(Topic topic) {
        return cluster.told.stream().filter(told -> told.place().topicId().equals(topic.id()));
    }

    /** Returns how many acknowledged records are missing. @param orMaybe also if a client had left, or it is deleted */
    long lost(Topic topic, boolean orMaybe) {
        Set<Record> there = copies(topic, true).keySet();
        return told(topic)
                .filter(told -> told.offset() >= (orMaybe ? 0 : told.in(topic).start) && (orMaybe || told.isHeard()))
                .map(Told::record)
                .distinct()
                .filter(record -> !there.contains(record))
                .count();
    }

    /** Returns how many copies are there besides the records themselves. */
    static long further(Topic topic) {
        return further(topic, record -> record.by() >= 0);
    }

    private static long further(Topic topic, Predicate<Record> isMeant) {
        Map<Record, Long> copies = copies(topic, false);
        return copies.keySet().stream()
                .filter(isMeant)
                .mapToLong(record -> copies.get(record) - 1)
                .sum();
    }

    /** Returns whether a record is there, but not where it was acknowledged. */
    boolean hasMisplaced(Topic topic) {
        Set<Record> there = copies(topic, true).keySet();
        return told(topic)
                .filter(told -> told.offset() >= 0 && told.isHeard() && there.contains(told.record()))
                .anyMatch(told -> told.in(topic).entries.stream()
                                .skip(told.offset())
                                .findFirst()
                                .map(Entry::record)
                                .orElse(null)
                        != told.record());
    }

    // ---- The judges ----

    /** Returns what the judges are wrong about; empty: nothing. What they call incomplete proves nothing. */
    String compare(List<Said> said) {
        Set<String> faults = new TreeSet<>();
        if (said.stream().anyMatch(one -> one.isGone() && one.verdict().equals("fail"))) {
            faults.add("accused of what is gone");
        }
        for (Topic topic : cluster.topics.values()) {
            for (Said one : of(said, topic.name(), topic)) {
                faults.add(compareProducers(one, topic));
            }
            for (ModelledGroup group : cluster.groups) {
                long least = skipped(group, topic, false);
                long most = skipped(group, topic, true);
                for (Said one : of(said, group.name + " " + topic.name(), topic)) {
                    faults.add(compare(one, "SKIPPED", least, most));
                }
            }
        }
        faults.remove("");
        return String.join("; ", faults);
    }

    private static long skipped(ModelledGroup group, Topic topic, boolean orPerhaps) {
        return topic.logs().stream()
                .mapToLong(log -> group.skipped(log, orPerhaps))
                .sum();
    }

    /** Returns the verdicts about something. Silence lets it pass, if the topic can be told from an earlier one. */
    private List<Said> of(List<Said> said, String what, Topic topic) {
        List<Said> about = said.stream()
                .filter(one -> !one.isGone() && one.what().equals(what))
                .toList();
        boolean isUnknown = cluster.setup.isOld() && topic.isSuccessor();
        return about.isEmpty() && !isUnknown ? List.of(new Said(what, false, "pass", Map.of(), List.of())) : about;
    }

    private String compareProducers(Said said, Topic topic) {
        // A commit that was told of holds, unless an earlier end of its transaction, sent in vain, came late.
        boolean isDoubted = said.counts().containsKey("ABORTED") && lost(topic, true) == 0;
        if (isDoubted) {
            return said.what() + " doubted";
        }
        Set<Record> there = copies(topic, true).keySet();
        // Where a record is there that was told to be aborted, Kafka is at fault.
        boolean isRevived =
                told(topic).anyMatch(told -> told.offset() == Told.ABORTED && there.contains(told.record()));
        long least = lost(topic, false);
        long most = isRevived ? MANY : lost(topic, true);
        // An equal record may be another one, or one that the program sends again itself: how many are missing then?
        if (cluster.setup.hasEqual()) {
            least = 0;
            most *= MANY;
        }
        String fault = compare(said, "LOST", least, most);
        if (!fault.isEmpty() || said.verdict().equals("incomplete") || cluster.setup.hasEqual()) {
            return fault;
        }
        // Who has left before an acknowledgement sends a record again that the witness takes for an equal one.
        Set<Record> unheard = told(topic)
                .filter(told -> told.offset() >= 0 && !told.isHeard())
                .map(Told::record)
                .collect(Collectors.toSet());
        long copies = said.count("DUPLICATE");
        boolean isCounted = copies <= further(topic) && copies >= further(topic) - further(topic, unheard::contains);
        return isCounted ? "" : said.what() + " copies miscounted";
    }

    /** Compares how often an anomaly was found with how often it is there at least, and at most. */
    private static String compare(Said said, String anomaly, long least, long most) {
        long found = said.count(anomaly);
        boolean isWhole = said.incomplete().isEmpty() && !said.counts().containsKey("EXPIRED");
        if (said.verdict().equals("fail") && most == 0) {
            return said.what() + " accused: " + said.counts().keySet();
        }
        if (said.verdict().equals("pass") && least > 0) {
            return said.what() + " missed";
        }
        return found > most || found < least && isWhole ? said.what() + " miscounted" : "";
    }
}
