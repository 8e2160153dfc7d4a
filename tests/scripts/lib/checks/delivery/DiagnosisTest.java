package scripts.lib.checks.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import scripts.lib.core.events.Event;
import scripts.lib.core.events.EventFields;

/** Tests that a diagnosis fits the client's settings and survives being stored. */
class DiagnosisTest {
    @Test
    void readsTheFieldsThatItWrote() {
        for (AnomalyCause cause : AnomalyCause.values()) {
            Diagnosis diagnosis = new Diagnosis(cause, 7);
            EventFields stored =
                    Diagnosis.fields(List.of(diagnosis), Diagnosis.ENGLISH).get(0);

            assertEquals(Optional.of(diagnosis), Diagnosis.parse(new Event(stored.asMap())));
        }
    }

    @Test
    void skipsACauseFromALaterRelease() {
        assertEquals(Optional.empty(), Diagnosis.parse(new Event(Map.of("cause", "new", "records", 1))));
    }

    @Test
    void explainsDuplicatesOnlyIfTheIdempotenceSettingIsKnown() {
        assertEquals(List.of(), causesOfDuplicates(null));
        assertEquals(List.of(AnomalyCause.RETRIED), causesOfDuplicates(new ClientSettings("", "all", false)));
        assertEquals(
                List.of(AnomalyCause.DESPITE_IDEMPOTENCE), causesOfDuplicates(new ClientSettings("", "all", true)));
    }

    private static List<AnomalyCause> causesOfDuplicates(ClientSettings client) {
        Evidence producer = new Evidence(
                "all", client, Map.of(Anomaly.DUPLICATE, 2L), Evidence.Unacknowledged.NONE, 0, PowerLoss.HARMLESS);
        return Diagnosis.diagnose(List.of(producer)).stream()
                .map(Diagnosis::cause)
                .toList();
    }
}
