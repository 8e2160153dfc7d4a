package scripts.crashtest.options;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import scripts.lib.core.cli.Cli;

class ServiceOptionsTest {
    @Test
    void hiddenConnectionsAreRefusedUntilTheUserAllowsThem() {
        ServiceOptions options = new ServiceOptions();
        assertDoesNotThrow(() -> options.requireWatched(true));

        Cli.Exit refusal = assertThrows(Cli.Exit.class, () -> options.requireWatched(false));
        assertEquals(Cli.REFUSED, refusal.code);
        assertTrue(refusal.getMessage().contains("--allow-unwatched"));

        options.allowsUnwatched = true;
        assertDoesNotThrow(() -> options.requireWatched(false));
    }
}
