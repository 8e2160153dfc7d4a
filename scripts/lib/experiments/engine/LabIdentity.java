package scripts.lib.experiments.engine;

import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Output;
import scripts.lib.core.events.EventFields;
import scripts.lib.core.os.LocalMachine;

/**
 * Identifies a run, its student and its machine. These values appear in the HTML report, the notebook and the run's
 * data files.
 *
 * @param runId the run's ID, which is also the prefix of every record key that the built-in producer writes
 * @param student the student's name, or an empty string if none was given
 * @param machine the host name, or an empty string if it is unknown
 */
public record LabIdentity(String runId, String student, String machine) {
    /** Creates the identity of a run that starts now. */
    public static LabIdentity forNewRun(String student) {
        String compactTimestamp = Cli.timestamp().replaceAll("[^0-9T]", "");
        return new LabIdentity(compactTimestamp, Cli.printable(student.strip()), LocalMachine.name());
    }

    /** Adds the known values, and the version of kraft-lab, to an event or a JSON file. */
    public EventFields addTo(EventFields fields) {
        fields.with("run", runId).with("kraftLabVersion", Output.VERSION);
        if (!student.isEmpty()) {
            fields.with("student", student);
        }
        return machine.isEmpty() ? fields : fields.with("machine", machine);
    }
}
