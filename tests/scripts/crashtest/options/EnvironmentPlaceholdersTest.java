package scripts.crashtest.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import scripts.lib.core.cli.Cli;
import scripts.lib.experiments.scenario.TypedOptions.Typed;

class EnvironmentPlaceholdersTest {
    private final EnvironmentPlaceholders placeholders = new EnvironmentPlaceholders();

    private static Typed option(String name, String value) {
        return new Typed(name, Optional.of(value));
    }

    @Test
    void aRepeatedCommandGetsItsPlaceholdersBack() {
        placeholders.expand(
                List.of(
                        "--dependency=db=h:{env.PORT}",
                        "--keys",
                        "{env.N}",
                        "--instances",
                        "2",
                        "--",
                        "app",
                        "2",
                        "{env.N}"),
                Map.of("PORT", "5433", "N", "2"));

        assertEquals(
                List.of(
                        option("--dependency", "db=h:{env.PORT}"),
                        option("--keys", "{env.N}"),
                        option("--instances", "2")),
                placeholders.restoreOptions(List.of(
                        option("--dependency", "db=h:5433"), option("--keys", "2"), option("--instances", "2"))));
        assertEquals(List.of("app", "2", "{env.N}"), placeholders.restoreCommand(List.of("app", "2", "2")));
    }

    @Test
    void insertsEachValueOnceAndAsItIs() {
        Map<String, String> environment = Map.of("PORT", "5433", "ODD", "$1 \\ {env.PORT}", "EMPTY", "");

        assertEquals(
                List.of("db=localhost:5433", "$1 \\ {env.PORT}", "", "${env.HOME} {db}"),
                placeholders.expand(
                        List.of("db=localhost:{env.PORT}", "{env.ODD}", "{env.EMPTY}", "${env.HOME} {db}"),
                        environment));
    }

    @Test
    void namesEveryMissingVariable() {
        Cli.Exit error =
                assertThrows(Cli.Exit.class, () -> placeholders.expand(List.of("{env.HOST}:{env.PORT}"), Map.of()));

        assertEquals(Cli.USAGE, error.code);
        assertEquals(
                "The environment variables HOST, PORT aren't set, but the options use {env.HOST}, {env.PORT}.",
                error.getMessage());
    }
}
