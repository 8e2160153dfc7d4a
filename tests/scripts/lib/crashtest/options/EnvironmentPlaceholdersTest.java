package scripts.lib.crashtest.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import scripts.lib.core.cli.Cli;

class EnvironmentPlaceholdersTest {
    @Test
    void insertsEachValueOnceAndAsItIs() {
        Map<String, String> environment = Map.of("PORT", "5433", "ODD", "$1 \\ {env.PORT}", "EMPTY", "");

        assertEquals(
                List.of("db=localhost:5433", "$1 \\ {env.PORT}", "", "${env.HOME} {db}"),
                EnvironmentPlaceholders.expand(
                        List.of("db=localhost:{env.PORT}", "{env.ODD}", "{env.EMPTY}", "${env.HOME} {db}"),
                        environment));
    }

    @Test
    void namesEveryMissingVariable() {
        Cli.Exit error = assertThrows(
                Cli.Exit.class, () -> EnvironmentPlaceholders.expand(List.of("{env.HOST}:{env.PORT}"), Map.of()));

        assertEquals(Cli.USAGE, error.code);
        assertEquals(
                "The environment variables HOST, PORT aren't set, but the options use {env.HOST}.", error.getMessage());
    }
}
