package scripts.lib.clients.witness;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import scripts.lib.checks.delivery.ModelledVerdicts.VerdictSummary;
import scripts.lib.clients.witness.SimulatedCluster.SendResult;
import scripts.lib.clients.witness.SimulatedCluster.Topic;
import scripts.lib.clients.witness.SimulatedLog.Entry;
import scripts.lib.clients.witness.SimulatedLog.Record;

/** Computes the real anomalies of a finished simulation, and compares them with the verdicts of the checks. */
record SimulationOracle(SimulatedCluster cluster) {
    /** This upper bound exceeds the number of records in any scenario. */
    private static final long UNLIMITED = 1000;

    /**
     * Counts the acknowledged records that are missing from the log.
     *
     * @param includeUncertain whether to count a record if its acknowledgement didn't reach the client, or if its
     *     offset has since been deleted
     */
    long countLost(Topic topic, boolean includeUncertain) {
        Set<Record> stored = storedRecords(topic);
        Predicate<SendResult> isCertain =
                result -> result.offset() >= result.logIn(topic).startOffset && result.reachedClient();

        return sendResults(topic)
                .filter(includeUncertain ? SendResult::isAcknowledged : isCertain)
                .map(SendResult::record)
                .distinct()
                .filter(record -> !stored.contains(record))
                .count();
    }

    /** Counts the extra copies of the records that the simulated producers wrote. */
    static long countDuplicates(Topic topic) {
        return countDuplicates(topic, record -> record.producer() != Record.EXTERNAL_PRODUCER);
    }

    /** Returns true if a record is in the log, but not at its acknowledged offset. */
    boolean hasMisplacedRecord(Topic topic) {
        Set<Record> stored = storedRecords(topic);
        return sendResults(topic)
                .filter(result -> result.isAcknowledged() && result.reachedClient() && stored.contains(result.record()))
                .anyMatch(result -> recordAt(result.logIn(topic), result.offset()) != result.record());
    }

    /** Describes the wrong verdicts, or returns an empty string. An incomplete verdict may overlook anomalies. */
    String findMismatches(List<VerdictSummary> results) {
        Set<String> mismatches = new TreeSet<>();
        if (results.stream()
                .anyMatch(result -> result.isTopicDeleted() && result.verdict().equals("fail"))) {
            mismatches.add("false positive for a deleted topic");
        }

        for (Topic topic : cluster.topics.values()) {
            for (VerdictSummary result : resultsFor(results, topic.name(), topic)) {
                mismatches.add(compareProducerResult(result, topic));
            }
            for (SimulatedConsumerGroup group : cluster.groups) {
                long minSkipped = countSkipped(group, topic, false);
                long maxSkipped = countSkipped(group, topic, true);
                for (VerdictSummary result : resultsFor(results, group.name + " " + topic.name(), topic)) {
                    mismatches.add(compareCount(result, "SKIPPED", minSkipped, maxSkipped));
                }
            }
        }

        mismatches.remove("");
        return String.join("; ", mismatches);
    }

    /**
     * Returns the verdicts for a topic, or for a group and a topic. A missing verdict counts as a pass, unless the old
     * protocol prevents the proxy from distinguishing a recreated topic from its predecessor.
     */
    private List<VerdictSummary> resultsFor(List<VerdictSummary> results, String subject, Topic topic) {
        List<VerdictSummary> matching = results.stream()
                .filter(result -> !result.isTopicDeleted() && result.subject().equals(subject))
                .toList();

        boolean isTopicAmbiguous = cluster.setup.usesOldProtocol() && topic.isRecreated();
        if (matching.isEmpty() && !isTopicAmbiguous) {
            return List.of(new VerdictSummary(subject, false, "pass", Map.of(), List.of()));
        }
        return matching;
    }

    private String compareProducerResult(VerdictSummary result, Topic topic) {
        // A confirmed commit is undone only if a delayed, earlier EndTxn request ends the transaction, which loses
        // records. Without such a loss, the check must not report acknowledged records as aborted.
        if (result.counts().containsKey("ABORTED") && countLost(topic, true) == 0) {
            return result.subject() + " wrongly reported as aborted";
        }

        // If an aborted record is visible, Kafka itself misbehaved, and the check may fail.
        Set<Record> stored = storedRecords(topic);
        boolean hasVisibleAbortedRecord = sendResults(topic)
                .anyMatch(sent -> sent.offset() == SendResult.ABORTED && stored.contains(sent.record()));
        long minLost = countLost(topic, false);
        long maxLost = hasVisibleAbortedRecord ? UNLIMITED : countLost(topic, true);

        // The check can't distinguish identical records from resends, so only a false positive counts as wrong.
        if (cluster.setup.hasIdenticalRecords()) {
            minLost = 0;
            maxLost *= UNLIMITED;
        }

        String mismatch = compareCount(result, "LOST", minLost, maxLost);
        if (!mismatch.isEmpty() || result.verdict().equals("incomplete") || cluster.setup.hasIdenticalRecords()) {
            return mismatch;
        }
        return compareDuplicates(result, topic);
    }

    /**
     * A client retries if an acknowledgement doesn't reach it. The proxy has seen that acknowledgement, so it may count
     * the retry as a new, identical record instead of a duplicate.
     */
    private String compareDuplicates(VerdictSummary result, Topic topic) {
        Set<Record> missedAcknowledgements = sendResults(topic)
                .filter(sent -> sent.isAcknowledged() && !sent.reachedClient())
                .map(SendResult::record)
                .collect(Collectors.toSet());
        long max = countDuplicates(topic);
        long min = max - countDuplicates(topic, missedAcknowledgements::contains);

        long reported = result.count("DUPLICATE");
        return reported >= min && reported <= max ? "" : result.subject() + " wrong number of duplicates";
    }

    /** Checks the verdict and the reported count of an anomaly against the bounds of its real count. */
    private static String compareCount(VerdictSummary result, String anomaly, long min, long max) {
        if (result.verdict().equals("fail") && max == 0) {
            return result.subject() + " false positive: " + result.counts().keySet();
        }
        if (result.verdict().equals("pass") && min > 0) {
            return result.subject() + " false negative";
        }

        long reported = result.count(anomaly);
        boolean isComplete = result.incomplete().isEmpty() && !result.counts().containsKey("EXPIRED");
        return reported > max || (reported < min && isComplete) ? result.subject() + " wrong count" : "";
    }

    private Stream<SendResult> sendResults(Topic topic) {
        return cluster.sendResults.stream()
                .filter(result -> result.partition().topicId().equals(topic.id()));
    }

    /** Returns the committed records of the topic, including those that DeleteRecords has removed. */
    private static Set<Record> storedRecords(Topic topic) {
        return countCopies(topic, true).keySet();
    }

    private static Map<Record, Long> countCopies(Topic topic, boolean includeDeleted) {
        return topic.logs().stream()
                .flatMap(log -> log.entries.stream().skip(includeDeleted ? 0 : log.startOffset))
                .filter(entry -> entry.record() != null && entry.isCommitted())
                .collect(Collectors.groupingBy(Entry::record, Collectors.counting()));
    }

    private static long countDuplicates(Topic topic, Predicate<Record> filter) {
        Map<Record, Long> copies = countCopies(topic, false);
        return copies.keySet().stream()
                .filter(filter)
                .mapToLong(record -> copies.get(record) - 1)
                .sum();
    }

    private static long countSkipped(SimulatedConsumerGroup group, Topic topic, boolean includeUncertain) {
        return topic.logs().stream()
                .mapToLong(log -> group.countSkipped(log, includeUncertain))
                .sum();
    }

    /** Returns null for a transaction marker, and for an offset beyond the end of the log. */
    private static Record recordAt(SimulatedLog log, long offset) {
        return offset < log.entries.size() ? log.entries.get((int) offset).record() : null;
    }
}
