package scripts.lib.experiments.lab;

import java.util.List;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.scenario.LabScenario;
import scripts.lib.steps.killnode.RuntimeKind;

/** Rejects the options that don't apply to a run of the lab, and warns about such settings of its scenario. */
final class UnusedSettings {
    private UnusedSettings() {}

    static void report(LabOptions options, LabScenario scenario, Cli.Common common) {
        if (options.runtime == RuntimeKind.DOCKER && common.isTyped("--data-dir")) {
            throw Cli.unusedOption("--data-dir", "it applies only to embedded nodes");
        }

        // A mystery's error must not depend on its hidden fault.
        boolean hasPlainWait = !options.mystery.isEnabled
                && scenario.actions.stream()
                        .anyMatch(action -> action.keyword().equals("wait") && action.duration() == null);
        if (common.isTyped("--wait-duration") && !hasPlainWait) {
            throw Cli.unusedOption("--wait-duration", "the scenario has no 'wait' step without a duration");
        }

        if (options.isExternal() && scenario.settings.get("timeouts").isPresent()) {
            common.warnAboutScenarioSetting("timeouts", "an external cluster keeps its own timeouts");
        }
        for (String setting : List.of("acks", "rate")) {
            if (options.producerCommand != null
                    && scenario.settings.get(setting).isPresent()) {
                common.warnAboutScenarioSetting(setting, "it applies only to the built-in producer");
            }
        }
    }
}
