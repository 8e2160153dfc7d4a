package scripts.lib.experiments.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import scripts.lib.core.cli.InputParser;

class BatchedReplicationTest {
    @ParameterizedTest
    @CsvSource({
        "--timeouts default, true",
        "--records 500000 --acks all, true",
        "--records 499999, false",
        "--acks 1, false",
        "--scenario slow-follower, false",
        "--mystery, false",
        "--producer-command app, false",
        "--consumer-command app, false"
    })
    void isAllowedOnlyIfItCannotChangeTheOutcome(String arguments, boolean isAllowed) {
        LabOptions options = new LabOptions();
        new CommandLine(options)
                .registerConverter(Duration.class, InputParser::parseDuration)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .parseArgs(arguments.split(" "));

        assertEquals(isAllowed, options.allowsBatchedReplication());
    }
}
