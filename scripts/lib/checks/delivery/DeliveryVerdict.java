package scripts.lib.checks.delivery;

import java.time.Instant;
import java.util.*;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import scripts.lib.checks.verdict.Check;
import scripts.lib.checks.verdict.CheckResult;
import scripts.lib.checks.verdict.Count;
import scripts.lib.checks.verdict.Findings;
import scripts.lib.checks.verdict.Quantity;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.ShortVerdict;
import scripts.lib.checks.verdict.StoredFields;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.cli.TextTable;
import scripts.lib.core.events.EventFields;

/**
 * What a check of resilient-producer's records says, and what it covers.
 *
 * @param lossTimesMs when the lost records were acknowledged
 * @param faults the count of anomalies that fall into each fault
 */
public record DeliveryVerdict(
        Verdict.Outcome<Anomaly> outcome,
        Scope scope,
        ProducerLedger.Counts ledger,
        LogCounts log,
        LongSummaryStatistics lossTimesMs,
        Map<FaultWindow, Long> faults)
        implements Verdict<Anomaly> {

    static final String NOTHING_ACKNOWLEDGED = "no record was acknowledged, so there is nothing to check";

    /** What the verdict covers. @param producers as run/producer */
    record Scope(String topic, List<String> producers, WitnessedClients clients) {}

    /**
     * Records of the log.
     *
     * @param other of other runs
     * @param unknown in no line of a ledger that is truncated
     * @param overwritten those lost at whose offset another record is: they are lost and inconsistent
     * @param deleted those acknowledged that a program has deleted itself since
     * @param equal those acknowledged that are equal to others: sent again after all, or meant so
     */
    public record LogCounts(long read, long other, long unknown, long overwritten, long deleted, long equal) {}

    public String topic() {
        return scope.topic;
    }

    public long acknowledged() {
        return ledger.acknowledged();
    }

    @Override
    public CheckResult checkResult() {
        Map<Count, Long> counts = new EnumMap<>(Count.class);
        counts.put(Count.ACKNOWLEDGED, ledger.acknowledged());
        counts.put(Count.FAILED, ledger.failed());
        counts.put(Count.INDETERMINATE, ledger.landed() + ledger.absent());
        counts.put(Count.INDETERMINATE_LANDED, ledger.landed());
        counts.put(Count.INDETERMINATE_ABSENT, ledger.absent());
        counts.put(Count.READ, log.read);
        counts.put(Count.OTHER, log.other);
        counts.put(Count.UNKNOWN, log.unknown);
        if (isWitnessed()) {
            counts.put(Count.DELETED, log.deleted);
            counts.put(Count.EQUAL, log.equal);
            counts.put(Count.REJECTED, scope.clients.rejected());
            counts.put(Count.COMMITTED_AFTER_REJECTION, scope.clients.commitsAfterRejection());
        }

        var subject = CheckResult.Subject.ofTopic(scope.topic, scope.producers);
        CheckResult result = outcome.toResult(Check.DELIVERY, subject, counts);
        return isWitnessed() || !reasons().isEmpty() ? result.withCauses(reasons()) : result;
    }

    @Override
    public EventFields storedFields() {
        List<EventFields> anomaliesByFault = faults.entrySet().stream()
                .map(fault -> fault.getKey().fields("anomalies", fault.getValue()))
                .toList();
        StoredFields fields = new StoredFields(this)
                .with("topic", scope.topic)
                .parts()
                .counts(Count.ACKNOWLEDGED, Count.FAILED)
                .counts(Count.INDETERMINATE, Count.INDETERMINATE_LANDED, Count.INDETERMINATE_ABSENT)
                .counts(Count.READ, Count.OTHER, Count.UNKNOWN)
                .findings()
                .doubts()
                .partitions()
                .with("faults", anomaliesByFault)
                .examples();

        if (lossTimesMs.getCount() > 0) {
            fields.with("lostFrom", Instant.ofEpochMilli(lossTimesMs.getMin()).toString());
            fields.with("lostTo", Instant.ofEpochMilli(lossTimesMs.getMax()).toString());
        }
        List<String> permitted = Stream.of(Anomaly.DUPLICATE, Anomaly.REORDERED, Anomaly.INCONSISTENT)
                .filter(anomaly -> count(anomaly) > 0 && !outcome.failed().contains(anomaly))
                .map(Anomaly::field)
                .toList();
        if (hasFailed() && !permitted.isEmpty()) {
            fields.with("permitted", permitted);
        }

        if (isWitnessed()) {
            fields.counts(Count.DELETED, Count.EQUAL, Count.REJECTED, Count.COMMITTED_AFTER_REJECTION);
            fields.with("clients", clientFields()).with("notes", notes());
        }
        if (checkResult().causes().isPresent()) {
            fields.with("reasons", Diagnosis.fields(reasons(), Diagnosis.ENGLISH));
        }
        return fields.toEvent();
    }

    /** Returns true if the witness proxy has seen the clients, so that their settings are known. */
    public boolean isWitnessed() {
        return !scope.clients.settings().isEmpty();
    }

    public List<EventFields> clientFields() {
        return scope.clients.fields();
    }

    // ---- Why ----

    /** Returns why records are lost, or there twice, as far as the evidence decides it. */
    public List<Diagnosis> reasons() {
        return scope.clients.diagnoses();
    }

    /** Returns the reasons for what fails the check: copies may be permitted. */
    public List<Diagnosis> reasonsOfFailure() {
        return reasons().stream()
                .filter(reason -> outcome.failed().contains(reason.cause().anomaly))
                .toList();
    }

    /** Returns what fails nothing, and a team should know: what may be lost another time, or was sent in vain. */
    public List<String> warnings(Messages words) {
        List<String> warnings = new ArrayList<>(scope.clients.warnings(words));
        if (outcome.result() == Result.PASS && scope.clients.anyUsesAcks1())
            warnings.add(words.text("warning.leader-alone"));
        return warnings;
    }

    /** Returns the fewest acknowledgements that a client asks for: of those that lost records, if any did. */
    public Optional<String> acks() {
        return scope.clients.acks();
    }

    /** Returns a sentence for each thing that is worth knowing. */
    public List<String> notes() {
        Messages words = Diagnosis.ENGLISH;
        List<String> notes = new ArrayList<>();
        scope.clients.describe().ifPresent(notes::add);
        reasons().forEach(reason -> notes.add(reason.describe(words)));
        notes.addAll(warnings(words));
        if (scope.clients.wasAutoCreated()) {
            notes.add("Topic " + topic() + " didn't exist when the program requested its metadata, so the broker"
                    + " created it with the cluster's default settings.");
        }
        return notes;
    }

    /** What is at the offset of a lost record has the same reason. */
    @Override
    public String explanation(Anomaly kind) {
        boolean isOfLoss = kind == Anomaly.INCONSISTENT && count(kind) == log.overwritten;
        Anomaly explained = isOfLoss ? Anomaly.LOST : kind;
        List<Diagnosis> reasons = reasons().stream()
                .filter(reason -> reason.cause().anomaly == explained)
                .toList();
        return Diagnosis.describe(reasons, Diagnosis.ENGLISH);
    }

    @Override
    public String limits() {
        return String.join("\n", notes());
    }

    @Override
    public List<String> tables() {
        EventFields numbers = new EventFields()
                .with("acknowledged", ledger.acknowledged())
                .with("failed", ledger.failed())
                .with("indeterminate, landed", ledger.landed())
                .with("indeterminate, absent", ledger.absent())
                .with("read", log.read)
                .with("of other runs", log.other);
        if (log.unknown > 0) numbers.with("not in the ledger", log.unknown);
        if (log.deleted > 0) numbers.with("deleted by a program itself", log.deleted);
        return List.of(counts(scope.topic, numbers), partitions(outcome.findings()), faultTable(), exampleTable());
    }

    /** Returns the table of partitions, with a column for each kind of anomaly that was found. */
    static String partitions(Findings<Anomaly> findings) {
        EventFields columns = new EventFields()
                .with("PARTITION", "partition")
                .with("ACKNOWLEDGED", "acknowledged")
                .with("READ", "read");
        findings.counts().forEach((kind, n) -> {
            if (n > 0) columns.with(kind.words().toUpperCase(Locale.ROOT), kind.field());
        });
        return Verdict.table(findings.partitions(), columns);
    }

    private String faultTable() {
        List<List<String>> rows = new ArrayList<>(List.of(List.of("FAULT", "FROM", "UNTIL", "ANOMALIES")));
        faults.forEach((fault, count) ->
                rows.add(List.of(Cli.printable(fault.name()), fault.beginText(), fault.endText(), count.toString())));
        return faults.isEmpty() ? "" : TextTable.of(rows);
    }

    private String exampleTable() {
        List<Map<String, Object>> rows = outcome.findings().rows();
        rows.forEach(row -> row.computeIfPresent("fault", (name, fault) -> sinceFault((Map<?, ?>) fault)));
        EventFields columns = Findings.columns()
                .with("EPOCH", "leaderEpoch")
                .with("TIME", "timestamp")
                .with("FAULT", "fault")
                .with("IDENTITY", "identity");
        return Verdict.table(rows, columns);
    }

    private static String sinceFault(Map<?, ?> fault) {
        double seconds = (Long) fault.get("sinceMs") / 1e3;
        return String.format(Locale.ROOT, "%s %s %+.2f s", fault.get("mode"), fault.get("node"), seconds);
    }

    @Override
    public String headline() {
        String records = Quantity.of(acknowledged(), "acknowledged record");
        if (count(Anomaly.LOST) > 0) {
            return topic() + " lost " + Quantity.of(count(Anomaly.LOST)) + " of " + records;
        }

        boolean isFlawless = !hasFindings() && log.deleted == 0 && log.equal == 0;
        return switch (outcome.result()) {
            case PASS ->
                isFlawless && acknowledged() > 1
                        ? "all " + records + " are in " + topic() + ", once and in order"
                        : "the check found no loss in " + topic() + " (" + records + ")";
            case FAIL ->
                outcome.failed().equals(Set.of(Anomaly.DUPLICATE))
                        ? topic() + " contains duplicates (" + records + ")"
                        : topic() + " doesn't match the ledger (" + records + ")";
            case INCOMPLETE -> "the check of " + topic() + " is inconclusive (" + records + ")";
        };
    }

    @Override
    public List<String> remarks() {
        List<String> remarks = new ArrayList<>(ShortVerdict.abridge(faults.entrySet().stream()
                .map(fault -> describeAnomaliesDuring(fault.getKey(), fault.getValue()))
                .toList()));

        if (log.equal > 0) {
            remarks.add(describeEqual() + ". The check can't tell whether the program meant to repeat them.");
        }
        if (log.unknown > 0) {
            remarks.add("The ledger has no entry for " + Quantity.of(log.unknown, "record") + " in the topic.");
        }
        if (log.deleted > 0) {
            remarks.add("A client deleted " + Quantity.of(log.deleted, "acknowledged record") + ".");
        }
        if (inVain() > 0) {
            remarks.add("The topic doesn't contain " + Quantity.of(inVain(), "unacknowledged record")
                    + ". Only acknowledged records can count as lost.");
        }
        return remarks;
    }

    private static String describeAnomaliesDuring(FaultWindow fault, long anomalies) {
        return Quantity.of(anomalies) + (anomalies == 1 ? " anomaly" : " anomalies") + " coincided with the "
                + fault.mode() + " fault on node " + fault.node() + ".";
    }

    @Override
    public String sentence() {
        int producers = scope.producers.size();
        String by = producers == 1 ? "producer " + scope.producers.get(0) : producers + " producers";
        String opening = by + " had " + Quantity.plain(acknowledged(), "record") + " acknowledged in " + topic();
        List<String> parts = new ArrayList<>(List.of(withFindings(opening)));

        if (!hasFindings() && incomplete().isEmpty()) {
            // An equal record may be one that was retried after it had been acknowledged.
            parts.add("no record was lost" + (log.equal == 0 ? ", duplicated" : "") + " or reordered");
        }
        if (log.equal > 0) {
            parts.add(describeEqual());
        }
        if (log.deleted > 0) {
            parts.add("a client deleted " + Quantity.plain(log.deleted, "acknowledged record"));
        }
        if (inVain() > 0) {
            parts.add(Quantity.plain(inVain(), "unacknowledged record isn't", "unacknowledged records aren't")
                    + " in the topic, which doesn't count as a loss");
        }
        return String.join("; ", parts);
    }

    private String describeEqual() {
        return Quantity.plain(log.equal, "record was", "records were")
                + " written more than once, with the same key and value";
    }

    @Override
    public List<String> notices() {
        List<String> notices = new ArrayList<>(Verdict.super.notices());
        if (log.equal > 0) {
            notices.add(describeEqual());
        }

        long rejected = scope.clients.rejected();
        long commits = scope.clients.commitsAfterRejection();
        if (rejected > 0) {
            notices.add(Quantity.plain(rejected, "write") + " to " + topic() + (rejected == 1 ? " was" : " were")
                    + " rejected and never retried"
                    + (commits == 0
                            ? ""
                            : ", and the program then committed " + Quantity.plain(commits, "more offset")));
        }
        return notices;
    }

    /** Returns how many records a producer sent in vain: they were promised to nobody, but somebody may miss them. */
    public long inVain() {
        return ledger.failed() + ledger.absent();
    }
}
