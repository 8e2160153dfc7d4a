package scripts.lib.experiments.lab;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import scripts.lib.checks.delivery.Anomaly;
import scripts.lib.checks.delivery.DeliveryCheck;
import scripts.lib.checks.delivery.DeliveryVerdict;
import scripts.lib.checks.delivery.LoadVerdict;
import scripts.lib.checks.delivery.TopicFilter;
import scripts.lib.checks.delivery.UncheckedTraffic;
import scripts.lib.checks.processing.ProcessingAnomaly;
import scripts.lib.checks.processing.ProcessingChecker;
import scripts.lib.checks.processing.ProcessingVerdict;
import scripts.lib.checks.replicas.ReplicaCheck;
import scripts.lib.checks.replicas.ReplicaVerdict;
import scripts.lib.checks.stored.ReplicaResultWriter;
import scripts.lib.checks.stored.ResultWriter;
import scripts.lib.checks.stored.UncheckedTrafficWriter;
import scripts.lib.checks.verdict.CheckContext;
import scripts.lib.checks.verdict.Result;
import scripts.lib.checks.verdict.Verdict;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.cluster.runtime.ProcessCluster;
import scripts.lib.core.cli.Session;
import scripts.lib.experiments.engine.Experiment;
import scripts.lib.experiments.engine.LabFolder;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.Rig;
import scripts.lib.experiments.workload.UserGroup;
import scripts.lib.steps.resilientproducer.SendSummary;

/** The last steps of the lab: whether each acknowledged record is there, and whether it was processed. */
public final class LabChecks {
    private static final List<String> COMPARED_TOPICS = List.of(LabLoadTest.TOPIC, LabProducer.TOPIC);

    private final ExperimentCluster cluster;
    private final LabJournal journal;
    private final LabFolder folder;
    private final LabVerdict verdict;
    private final ReportedStoredStep word;
    private final ReportedProcessedStep processed;
    private final EarlyReplicaCheck early = new EarlyReplicaCheck();

    /** @param verdict gets what the checks find */
    public LabChecks(
            Rig rig, LabFolder folder, LabVerdict verdict, ReportedStoredStep word, ReportedProcessedStep processed) {
        cluster = rig.cluster();
        journal = rig.journal();
        this.folder = folder;
        this.verdict = verdict;
        this.word = word;
        this.processed = processed;
    }

    /** Returns the checks in the order in which they run. */
    List<Experiment.Check> all(
            LabProducer producer, LabConsumers consumers, LabTransactions transactions, LabSurvivor survivor) {
        return List.of(
                consumers::end,
                this::startIfEmbedded,
                survivor::explain,
                () -> checkDelivery(producer),
                () -> word.check(connection("check-delivery"), folder, verdict),
                () -> transactions.check(connection("check-delivery"), verdict),
                () -> checkConsumers(consumers),
                this::checkLoad,
                this::checkReplicas,
                producer.wireFaults::requireEffect,
                () -> Stream.of(producer.failure(), consumers.failure())
                        .flatMap(Optional::stream)
                        .forEach(verdict.failures::add));
    }

    /** Cancels the work that the checks do in the background. */
    void close() {
        early.close();
    }

    /** Only embedded nodes have disks that can be read without slowing the brokers down. */
    private void startIfEmbedded() {
        if (cluster instanceof ProcessCluster) {
            Session silent = cluster.connection("check-replicas", ExperimentCluster.quiet(), event -> {});
            early.start(new ReplicaCheck(silent, silent, COMPARED_TOPICS, cluster.settings.dataDir())::compareAll);
        }
    }

    private void checkDelivery(LabProducer producer) throws Exception {
        journal.begin(journal.text("check.title"), "check-delivery ledger.jsonl");
        journal.ask("check.question");
        LabDelivery delivery =
                new LabDelivery(producer.client.check(connection("check-delivery"), journal.powerCuts.worst()));
        for (DeliveryVerdict topic : delivery.verdicts()) topic.requireNotInterrupted();
        verdict.delivery = delivery;
        if (verdict.program.isPresent()) verdict.sent = withOutcomes(verdict.sent, delivery.worst());
        for (DeliveryVerdict topic : delivery.verdicts()) {
            journal.line(delivery.topicPrefix(topic) + counts(topic));
        }
        if (verdict.program.isPresent()) {
            checkOtherTraffic("ledger.jsonl");
        }
        journal.end(meaning(delivery));

        // The user's producer may consume records too.
        if (verdict.program.isPresent()) {
            CheckContext context = ResultWriter.recordingIn(connection("check-delivery"));
            List<File> ledgers = List.of(file("ledger.jsonl"));
            var readers = new ArrayList<>(DeliveryCheck.checkGroups(context, ledgers));
            DeliveryCheck.checkCoverage(context, ledgers, LabProducer.TOPIC).ifPresent(readers::add);
            verdict.readers = readers.isEmpty() ? null : new LabGroupResult(readers);
        }
    }

    /** Checks the transactions of the user's program, and reports the traffic that no check covers. */
    private void checkOtherTraffic(String ledgerName) throws Exception {
        LabTransactions.checkLedger(connection("check-delivery"), journal, folder.file(ledgerName), verdict);

        List<String> sentences = UncheckedTrafficWriter.emit(
                UncheckedTraffic.find(List.of(file(ledgerName))), journal.words, connection("check-delivery"));
        sentences.forEach(journal::line);
        verdict.unchecked.addAll(sentences);
    }

    private String counts(DeliveryVerdict delivery) {
        return journal.text(
                "check.counts",
                delivery.acknowledged(),
                delivery.log().read(),
                delivery.count(Anomaly.LOST),
                delivery.count(Anomaly.DUPLICATE),
                delivery.count(Anomaly.REORDERED),
                delivery.count(Anomaly.INCONSISTENT),
                delivery.count(Anomaly.PHANTOM));
    }

    /** Returns what a program did, with what became of its records: it sends some again, which the ledger tells. */
    private static SendSummary withOutcomes(SendSummary sent, DeliveryVerdict delivery) {
        var records = delivery.ledger();
        long indeterminate = records.landed() + records.absent();
        return new SendSummary(
                records.acknowledged() + records.failed() + indeterminate,
                records.acknowledged(),
                records.failed(),
                indeterminate,
                sent.errors(),
                sent.duplicates(),
                sent.gaps());
    }

    /** Returns what the check of the producer comes to, for the notebook. */
    String meaning(LabDelivery delivery) {
        String reasons = delivery.describeCauses(journal.words);
        if (delivery.hasFailed()) {
            return verdict.checkAdvice == CheckAdvice.SHOWN
                    ? (reasons + " " + journal.text("check.details")).strip()
                    : reasons;
        }
        if (delivery.worst().result() != Result.PASS) {
            return (journal.text("check.incomplete", String.join("; ", delivery.incompleteReasons())) + " " + reasons)
                    .strip();
        }
        String warnings = delivery.describeWarnings(journal.words);
        if (verdict.acks.equals("1")) warnings = journal.text("warning.leader-alone");
        if (!warnings.isEmpty()) return journal.text("check.lucky", (reasons + " " + warnings).strip());
        if (!reasons.isEmpty()) return reasons;
        ClusterRoles roles = cluster.roles();
        return journal.text(
                journal.topicReplicas.orElse(roles.replicas()) == 1 ? "check.pass-one" : "check.pass",
                journal.minInSync(roles));
    }

    private void checkConsumers(LabConsumers consumers) throws Exception {
        if (consumers.own().isPresent()) checkGroup(consumers.own().get());
        else checkProcessing();
    }

    private void checkProcessing() throws Exception {
        journal.begin(journal.text("check-processing.title"), "check-processing consumers.jsonl");
        journal.ask("check-processing.question");
        ProcessingVerdict processing = ProcessingChecker.check(
                ResultWriter.recordingIn(connection("check-processing")), List.of(file("consumers.jsonl")));
        processing.requireNotInterrupted();
        verdict.group = LabGroupResult.of(processing);
        journal.say(
                "check-processing.counts",
                processing.counts().committed(),
                processing.count(ProcessingAnomaly.SKIPPED),
                processing.count(ProcessingAnomaly.TWICE),
                processing.count(ProcessingAnomaly.OUT_OF_ORDER));
        journal.end(
                journal.text("check-processing." + processing.verdict(), String.join("; ", processing.incomplete())));
    }

    /** Checks a group of the user's own: what it committed, and whether it was delivered that. */
    private void checkGroup(UserGroup own) throws Exception {
        journal.begin(journal.text("check-group.title"), "check-delivery consumers.jsonl");
        journal.ask("check-group.question");
        List<Verdict<?>> verdicts = new ArrayList<>(own.check(connection("check-delivery"), journal.powerCuts.worst()));
        verdicts.addAll(processed.check(connection("check-delivery"), own, verdicts));
        for (Verdict<?> each : verdicts) {
            each.requireNotInterrupted();
            journal.line(each.sentence());
            if (each instanceof DeliveryVerdict written) {
                written.warnings(journal.words).forEach(journal::line);
            }
        }
        verdict.group = new LabGroupResult(verdicts);
        checkOtherTraffic("consumers.jsonl");
        String meaning = journal.text("check-group." + verdict.group.explanationKey());
        journal.end((meaning + " " + verdict.group.describeFailureCauses(journal.words)).strip());
    }

    private void checkLoad() throws Exception {
        if (!verdict.hasLoadTest) {
            return;
        }

        journal.begin(journal.text("check-load.title"), "check-delivery load-ledger.jsonl");
        boolean isAcksAll = verdict.loadAcks.equals("all");
        journal.ask(isAcksAll ? "check-load.question-acks-all" : "check-load.question");
        LoadVerdict load = DeliveryCheck.checkLoad(
                        ResultWriter.recordingIn(connection("check-delivery")),
                        List.of(file("load-ledger.jsonl")),
                        TopicFilter.ALL,
                        journal.powerCuts.worst())
                .get(0);
        load.requireNotInterrupted();
        verdict.load = load;
        journal.say(
                "check-load.counts",
                load.counts().found(),
                load.counts().acknowledged(),
                load.lost(),
                load.count(Anomaly.UNSEEN),
                load.count(Anomaly.EXPIRED));
        String key = "check-load." + load.verdict();
        if (isAcksAll && key.equals("check-load.pass")) {
            key = "check-load.pass-acks-all";
        }

        String meaning = journal.text(key, String.join("; ", load.incomplete()));
        journal.end((meaning + " " + verdict.describeCauses(load.reasons(), journal.words)).strip());
    }

    private void checkReplicas() throws Exception {
        String command = "check-replicas --topic " + String.join(" --topic ", COMPARED_TOPICS);
        journal.begin(journal.text("check-replicas.title"), command);
        journal.ask("check-replicas.question");
        Session common = connection("check-replicas");
        Optional<ReplicaVerdict> passed = early.awaitPass();
        ReplicaVerdict replicas = passed.isPresent()
                ? passed.get()
                : new ReplicaCheck(common, common, COMPARED_TOPICS, cluster.settings.dataDir()).compareAll();
        ReplicaResultWriter.emit(replicas, common);
        verdict.replicas = replicas;
        replicas.findings().forEach(finding -> journal.line(finding.sentence()));
        journal.say("check-replicas.counts", replicas.same(), replicas.replicas());
        journal.end(journal.text("check-replicas." + replicas.verdict()));
    }

    /** Returns what a check needs. @param command the source that its events name */
    private Session connection(String command) {
        return cluster.connection(command, cluster.session.err(), journal::record);
    }

    private File file(String name) {
        return folder.file(name).toFile();
    }
}
