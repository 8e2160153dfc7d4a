package scripts.lib.analysis.report;

import java.util.List;
import java.util.stream.Collectors;
import scripts.lib.checks.delivery.AnomalyCause;
import scripts.lib.checks.delivery.Diagnosis;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.EventFields;

/**
 * Presents diagnoses without the advice that the same run contradicts. If a run lost records despite acks=all, it must
 * not recommend acks=all for its other losses.
 *
 * @param runDiagnoses the diagnoses of all topics in the run
 */
public record RunAdvice(List<Diagnosis> runDiagnoses) {
    public String describe(Diagnosis diagnosis, Messages messages) {
        return isContradicted(diagnosis) ? diagnosis.explanation(messages) : diagnosis.describe(messages);
    }

    public String describe(List<Diagnosis> diagnoses, Messages messages) {
        return diagnoses.stream()
                .map(diagnosis -> describe(diagnosis, messages))
                .collect(Collectors.joining(" "));
    }

    /** Returns the JSON fields of each diagnosis. Contradicted advice is an empty string. */
    public List<EventFields> fields(List<Diagnosis> diagnoses, Messages messages) {
        List<EventFields> fields = Diagnosis.fields(diagnoses, messages);
        for (int i = 0; i < diagnoses.size(); i++) {
            if (isContradicted(diagnoses.get(i))) {
                fields.get(i).with("advice", "");
            }
        }
        return fields;
    }

    private boolean isContradicted(Diagnosis diagnosis) {
        return diagnosis.cause() == AnomalyCause.LEADER_ONLY_ACKS
                && runDiagnoses.stream().anyMatch(other -> other.cause() == AnomalyCause.NOT_THE_CLIENT);
    }
}
