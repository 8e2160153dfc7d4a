package scripts.lib.experiments.lab;

import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.EventFields;
import scripts.lib.experiments.engine.LabFolder;

/** Presents a lab run's results as its last line, its JUnit test cases and its verdict.json. */
public final class LabVerdict extends LabResults {
    @Override
    public String sentence(Messages words, LabFolder folder) {
        return new LabLastLine(this).sentence(words, folder);
    }

    @Override
    public void addTo(JUnitReport junit, String lastLine) {
        new LabTestCases(this).addTo(junit, lastLine);
    }

    @Override
    protected void addResults(EventFields json, Messages words) {
        new LabVerdictFields(this).addTo(json, words);
    }
}
