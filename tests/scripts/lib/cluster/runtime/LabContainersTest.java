package scripts.lib.cluster.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class LabContainersTest {
    /** The last line is from podman-compose, which doesn't set the label. */
    @Test
    void onlyOneOffContainersAreLeftOut() {
        assertEquals(
                List.of("fast", "", "fast"), LabContainers.valuesOfNodes("True:default\nFalse:fast\nFalse:\n:fast\n"));
    }
}
