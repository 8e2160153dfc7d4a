package scripts.lib.experiments.lab;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import scripts.lib.cluster.embedded.ClusterShape;
import scripts.lib.cluster.embedded.DataDirs;
import scripts.lib.cluster.runtime.ClusterRoles;
import scripts.lib.cluster.runtime.ContainerCluster;
import scripts.lib.cluster.runtime.ExperimentCluster;
import scripts.lib.cluster.runtime.FoundCluster;
import scripts.lib.cluster.runtime.ProcessCluster;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.experiments.drill.ShippedCluster;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.experiments.scenario.ScenarioTargets;
import scripts.lib.faults.model.Fault;
import scripts.lib.steps.killnode.RuntimeKind;
import scripts.lib.teaching.mystery.MysteryFault;

/** Chooses the scenario and the cluster of a lab run, and refuses a pair that doesn't fit, before anything starts. */
final class LabPlan {
    final RuntimeKind runtime;

    /** This is null unless the run is a mystery. */
    final MysteryFault.Drawn riddle;

    /** The keywords of the scenario's faults that the user's commands can't inject. */
    List<String> skippedFaults = List.of();

    private final LabOptions choice;
    private final Cli.Common common;
    private final Messages words;

    LabPlan(LabOptions choice, Cli.Common common, Messages words) throws Exception {
        this.choice = choice;
        this.common = common;
        this.words = words;
        runtime = chooseRuntime();
        riddle = choice.mystery.draw(runtime);
    }

    /** A data directory names a cluster, so the containers must not be used in its place. */
    private RuntimeKind chooseRuntime() throws Exception {
        if (choice.runtime != RuntimeKind.AUTO) {
            return choice.runtime;
        }
        return common.isTyped("--data-dir") ? RuntimeKind.EMBEDDED : ContainerCluster.orProcesses();
    }

    LabScenario readScenario(ClusterRoles roles) {
        if (riddle != null) {
            return LabMystery.scenario(riddle, words, roles);
        }

        // A kill command without {mode} can't tell one fault from another.
        LabScenario read = LabScenario.draft(choice.scenarioName, words, roles);
        if (choice.isDrill()
                && choice.isExternal()
                && !String.valueOf(choice.killCommand).contains("{mode}")) {
            skippedFaults = read.leaveOut(fault -> fault.effect != Fault.Effect.CRASH);
        }
        return read;
    }

    /** Throws {@link Cli.Exit} if the cluster won't have what the scenario needs. */
    ExperimentCluster cluster(LabScenario scenario, ShippedCluster shipped, Path dataDir, Path run) throws Exception {
        var settings = new ExperimentCluster.Settings(
                runtime, Optional.ofNullable(choice.timeouts), dataDir, choice.killCommand, choice.startCommand, run);
        ExperimentCluster planned = switch (runtime) {
            case DOCKER -> new ContainerCluster(settings, common, words);
            case EXTERNAL -> new FoundCluster(settings, common, words);
            case AUTO, EMBEDDED -> embeddedCluster(scenario, shipped, settings);
        };

        // If only some mysteries had links, the links would reveal the fault.
        if ((riddle != null && runtime == RuntimeKind.EMBEDDED) || scenario.needsLinks(runtime)) {
            planned.needLinks();
        }
        if (planned.dataDir().isPresent()) {
            DiskSpaceCheck.require(planned.dataDir().get(), choice.records, words);
        }
        ScenarioTargets.checkMembers(scenario, LabConsumers.MEMBERS);
        if (planned instanceof ProcessCluster embedded) {
            checkTargets(scenario, embedded);
        } else if (planned instanceof FoundCluster) {
            planned.askRoles();
            checkNodes(scenario, planned.roles());
        } else {
            checkNodes(scenario, ClusterRoles.CLASSIC);
        }
        scenario.requireValid(common);
        return planned;
    }

    private void checkNodes(LabScenario scenario, ClusterRoles roles) {
        LabScenario expanded = readScenario(roles);
        expanded.checkNodes(roles);
        scenario.errors.addAll(expanded.errors);
    }

    private void checkTargets(LabScenario scenario, ProcessCluster planned) throws Exception {
        ClusterShape shape = planned.expectedShape();
        checkNodes(scenario, ProcessCluster.rolesOf(shape));
        ScenarioTargets.checkRacks(scenario, shape);

        // An existing cluster or the user's programs can have further topics and groups.
        if (planned.willBeNew() && choice.userProducer() == null && choice.userGroup() == null) {
            ScenarioTargets.checkTopics(scenario, LabTopics.of(scenario), LabTopics.PARTITIONS);

            // Kafka 3 names a coordinator even for a group that doesn't exist.
            if (choice.settings.kafka == null) {
                ScenarioTargets.checkGroup(scenario, LabConsumers.GROUP);
            }
        }
    }

    private ProcessCluster embeddedCluster(
            LabScenario scenario, ShippedCluster shipped, ExperimentCluster.Settings settings) throws IOException {
        ProcessCluster embedded = new ProcessCluster(settings, Set.copyOf(LabTopics.ALL), common, words)
                .require(shipped.topology(scenario.settings.clusterRequest(choice.settings.kafka)));
        if (shipped.hasFactor() && !embedded.willBeNew()) {
            String command = DataDirs.command(settings.dataDir(), "delete");
            throw new Cli.Exit(Cli.REFUSED, words.text("shipped.existing-cluster", settings.dataDir(), command));
        }

        embedded.brokerProperties =
                shipped.properties(embedded.expectedShape().brokers().size());
        if (choice.settings.batchReplication) {
            embedded.batchReplication();
        }
        return embedded;
    }
}
