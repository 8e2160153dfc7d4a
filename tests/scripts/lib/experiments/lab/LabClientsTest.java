package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import scripts.lib.clients.group.GroupProtocol;
import scripts.lib.core.cli.ClientHints;
import scripts.lib.experiments.workload.BuiltInGroup;

class LabClientsTest {
    private static Properties file(String... lines) {
        Properties file = new Properties();
        file.putAll(ClientHints.parse(List.of(lines)));
        return file;
    }

    @ParameterizedTest
    @CsvSource({
        "client.id=shop, batch.size=16384 acks=1 linger.ms=50",
        "linger.ms=0, batch.size=16384 acks=1",
        "acks=all, batch.size=16384 linger.ms=50",
        "enable.idempotence=true, batch.size=16384 linger.ms=50"
    })
    void theLoadTestSetsOnlyWhatTheFileLeavesOpen(String line, String expected) {
        assertEquals(expected, String.join(" ", LabLoadTest.propertiesBeside(file(line))));
    }

    @Test
    void theGroupKeepsTheSessionTimeoutOfTheFile() {
        assertEquals(List.of("session.timeout.ms=10000"), BuiltInGroup.shortSession(GroupProtocol.CLASSIC, file()));
        assertEquals(List.of(), BuiltInGroup.shortSession(GroupProtocol.CLASSIC, file("session.timeout.ms=45000")));
    }
}
