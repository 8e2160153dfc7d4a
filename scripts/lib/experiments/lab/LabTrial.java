package scripts.lib.experiments.lab;

import scripts.lib.core.parsed.RunEvent;
import scripts.lib.experiments.drill.SettingsTrial;
import scripts.lib.experiments.drill.ShippedCluster;
import scripts.lib.experiments.engine.LabJournal;
import scripts.lib.experiments.engine.Rig;
import scripts.lib.experiments.scenario.LabScenario;

/** Tells the user what a lab that tests their settings has applied, what it is doing, and what it won't test. */
final class LabTrial {
    final SettingsTrial settings;

    private final LabJournal journal;
    private final LabVerdict verdict;
    private int faults;

    LabTrial(Rig rig, LabVerdict verdict) {
        journal = rig.journal();
        this.verdict = verdict;
        settings = new SettingsTrial(rig, () -> reportUnchecked("lost host", journal.text("failover.only-paused")));
    }

    /** Prints a line for each fault instead of the steps, which remain in the notebook. */
    void printOnlyFaults(LabScenario scenario) {
        long total = scenario.actions.stream()
                .filter(action -> action.fault().isPresent())
                .count();
        journal.mute();
        journal.follow(event -> {
            if (event instanceof RunEvent.NodeChange change && change.kind() == RunEvent.NodeChange.Kind.FAULT) {
                String title = journal.titleOf(journal.steps.size());
                journal.announce(journal.text("failover.fault", ++faults, total, title, change.node()));
            }
        });
    }

    void reportSetup(ShippedOptions files, ShippedCluster shipped) {
        settings.describeSetup(files.files(), shipped).forEach(journal::notice);
        if (!verdict.skippedFaults.isEmpty()) {
            String skipped = String.join(", ", verdict.skippedFaults);
            reportUnchecked(skipped, journal.text("failover.skipped", skipped, "{mode}"));
        }
    }

    private void reportUnchecked(String subject, String sentence) {
        journal.line(sentence);
        journal.emit("unchecked", "kind", "fault", "subject", subject, "text", sentence);
        verdict.unchecked.add(sentence);
    }
}
