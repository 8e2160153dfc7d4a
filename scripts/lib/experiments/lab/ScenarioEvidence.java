package scripts.lib.experiments.lab;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.protocol.ApiKeys;
import scripts.lib.cluster.embedded.LocalCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.Rig;
import scripts.lib.experiments.engine.ScenarioExpectations;
import scripts.lib.experiments.engine.ScenarioWireFaults;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.experiments.scenario.ScenarioAction;
import scripts.lib.faults.model.Fault;
import scripts.lib.faults.wire.WireFaultParser;

/**
 * Collects the evidence for a scenario whose outcome the write stalls don't explain. These are the scenarios with
 * transactions, expectations, power cuts or network partitions.
 */
final class ScenarioEvidence {
    private static final int MAX_STEPS = 12;

    private final Rig rig;
    private final LabJournal journal;
    private final LabScenario scenario;
    private final Optional<ReplicaHistory> history;
    private volatile boolean isRecording;

    ScenarioEvidence(Rig rig, LabScenario scenario) {
        this.rig = rig;
        this.scenario = scenario;
        journal = rig.journal();

        boolean isAboutCluster = has(Fault.Effect.POWER_LOSS) || has(Fault.Effect.PARTITION) || hasExpectations();
        boolean isShort =
                scenario.actions.stream().filter(ScenarioAction::startsStep).count() <= MAX_STEPS;
        history = rig.cluster()
                .dataDir()
                .filter(directory -> isAboutCluster && isShort && !scenario.hasTransactions())
                .map(directory -> new ReplicaHistory(rig, LabProducer.TOPIC, new LocalCluster(directory)));
    }

    private boolean has(Fault.Effect effect) {
        return scenario.actions.stream()
                .flatMap(action -> action.fault().stream())
                .anyMatch(fault -> fault.effect == effect);
    }

    private boolean affectsEndOfTransaction() {
        return scenario.actions.stream()
                .filter(ScenarioAction::isWireFault)
                .anyMatch(action ->
                        WireFaultParser.parse(action.text()).target().apis().contains(ApiKeys.END_TXN));
    }

    private boolean hasExpectations() {
        return scenario.actions.stream().anyMatch(action -> action.keyword().equals("expect"));
    }

    void start() {
        history.ifPresent(states -> {
            states.record(journal.text("evidence.start"));
            isRecording = true;
            journal.listen(event -> {
                if (isRecording && "phase".equals(event.get("type")) && "end".equals(event.get("state"))) {
                    states.record(String.valueOf(event.get("phase")));
                }
            });
        });
    }

    void stop() {
        isRecording = false;
    }

    /** The verdict doesn't depend on the evidence, so a cluster that doesn't respond causes only a warning. */
    void emit(TransactionHistory transactions, LabVerdict verdict, List<ScenarioWireFaults> wireFaults)
            throws InterruptedException {
        try {
            if (scenario.hasTransactions()) {
                transactions.compareWithLog(rig.cluster().session).emit(journal, explain(verdict, wireFaults));
            } else if (history.isPresent()) {
                boolean hasLoss = verdict.totalLost() > 0;
                boolean isAboutQuorum = hasExpectations() && !hasLoss && !has(Fault.Effect.POWER_LOSS);
                Evidence table = isAboutQuorum
                        ? history.get().controllers(verdict.hasFailed())
                        : history.get().replicas(hasLoss);
                table.emit(journal, explain(verdict, wireFaults));
            }
        } catch (InterruptException e) {
            throw new InterruptedException();
        } catch (ExecutionException | RuntimeException e) {
            rig.cluster().session.say("%s", journal.text("evidence.missing", Cli.reason(e)));
        }
    }

    private List<String> explain(LabVerdict verdict, List<ScenarioWireFaults> wireFaults)
            throws ExecutionException, InterruptedException {
        // Any of the scenario's explanations may assume that a wire fault has had its effect.
        if (wireFaults.stream().anyMatch(ScenarioWireFaults::hasMissed)) {
            return List.of();
        }

        List<String> sentences = new ArrayList<>(scenario.actions.stream()
                .filter(action -> action.keyword().equals("means"))
                .map(ScenarioAction::text)
                .distinct()
                .flatMap(explanation -> withStepTitle(explanation).stream())
                .toList());
        verdict.expectations.stream()
                .filter(ScenarioExpectations.Result::isMet)
                .forEach(result -> sentences.add(result.describe()));

        // After a failed step, the fault that the setting is about may never have been injected.
        if (verdict.scenarioFailure.isEmpty()) {
            describeDecisiveSetting().ifPresent(sentences::add);
        }
        return sentences;
    }

    private Optional<String> describeDecisiveSetting() throws ExecutionException, InterruptedException {
        if (affectsEndOfTransaction()) {
            return Optional.of(journal.text(
                    featureLevel("transaction.version") >= 2 ? "evidence.own-epochs" : "evidence.shared-epoch"));
        }
        if (!has(Fault.Effect.POWER_LOSS)) {
            return Optional.empty();
        }
        if (flushesEveryRecord()) {
            return Optional.of(journal.text("evidence.flushed"));
        }
        return Optional.of(journal.text(
                featureLevel("eligible.leader.replicas.version") >= 1 ? "evidence.elr" : "evidence.no-elr"));
    }

    /** Returns nothing unless the step was completed, and its expectations were met. */
    private Optional<String> withStepTitle(String explanation) {
        return journal.steps.stream()
                .filter(step -> step.meaning.contains(explanation))
                .findFirst()
                .map(step -> step.title + ": " + explanation);
    }

    private boolean flushesEveryRecord() throws ExecutionException, InterruptedException {
        try (Admin admin = rig.cluster().session.admin()) {
            ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, LabProducer.TOPIC);
            Config config = admin.describeConfigs(List.of(resource)).all().get().get(resource);
            return "1"
                    .equals(config.get(TopicConfig.FLUSH_MESSAGES_INTERVAL_CONFIG)
                            .value());
        }
    }

    private int featureLevel(String feature) throws ExecutionException, InterruptedException {
        try (Admin admin = rig.cluster().session.admin()) {
            var range = admin.describeFeatures()
                    .featureMetadata()
                    .get()
                    .finalizedFeatures()
                    .get(feature);
            return range == null ? 0 : range.maxVersionLevel();
        }
    }
}
