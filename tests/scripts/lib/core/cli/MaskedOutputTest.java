package scripts.lib.core.cli;

import static org.junit.jupiter.api.Assertions.*;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that masking finds a secret in every spelling, and that it damages nothing else. */
class MaskedOutputTest {
    private static final String PASSWORD = "Zq7 '\"<&>\\$\u00e9;x9Y";

    private static Secrets withPassword(String password) {
        return ProgramSecrets.in(List.of("ssl.key.password=" + password), Map.of());
    }

    @Test
    void aSecretIsFoundHoweverItWasEscaped(@TempDir Path directory) throws Exception {
        String shell = Invocation.quoteForNotebook(PASSWORD);
        List<String> spellings = List.of(
                PASSWORD,
                shell,
                Invocation.quoteForNotebook(shell),
                PASSWORD.replace("'", "'\"'\"'"),
                JSON.std.asString(JSON.std.asString(PASSWORD)),
                PASSWORD.replace("<", "\\u003c").replace("\u00e9", "\\u00E9"),
                PASSWORD.replace("&", "&amp;").replace("<", "&lt;").replace("\"", "&quot;"),
                URLEncoder.encode(PASSWORD, StandardCharsets.UTF_8));
        Secrets secrets = withPassword(PASSWORD);
        Path log = Files.write(directory.resolve("log"), spellings);
        MaskedLogsTest.mask(secrets, log);

        for (int i = 0; i < spellings.size(); i++) {
            String masked = secrets.hideInOwnText(spellings.get(i));
            assertTrue(masked.matches("['\"\\\\]*\\*\\*\\*['\"\\\\]*"), spellings.get(i) + " became " + masked);
            assertEquals(masked, Files.readAllLines(log).get(i));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"'a'\\''b cd&e'", "\"a'b c\"'d&e'", "a\\'b\\ cd\\&e"})
    void aShellCommandsSecretIsKnownAsTheProgramReceivesIt(String quoted) {
        Secrets secrets = ProgramSecrets.in(List.of("--kill-command", "PASSWORD=" + quoted + " tool"), Map.of());

        assertEquals("denied: ***", secrets.hideInOwnText("denied: a'b cd&e"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgres", "1234", "1234567", "kafka", "pass", "a"})
    void aCommonPasswordIsMaskedOnlyInItsPlace(String password) {
        Secrets secrets = withPassword(password);
        String harmless = "Sent: 1234, 1234567 records to a kafka node for postgres://db, which is a pass";

        assertEquals(harmless, secrets.hide(harmless));
        assertEquals(harmless, secrets.hideInOwnText(harmless));
        for (String place : List.of("PGPASSWORD=%s psql", "db://shop:%s@host", "'PASS='\\''%s'\\'' x'")) {
            assertEquals(place.formatted("***"), secrets.hideInOwnText(place.formatted(password)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"records", "FAIL", "lost"})
    void anOrdinaryWordStaysInOurOwnSentences(String password) {
        Secrets secrets = withPassword(password);

        assertEquals("FAIL: 3 records were lost.", secrets.hideInOwnText("FAIL: 3 records were lost."));
        assertEquals("password=***", secrets.hideInOwnText("password=" + password));
        assertEquals("login failed for ***", secrets.hide("login failed for " + password));
    }

    @Test
    void aPasswordThatStartsAnIdLeavesLongerIdsAlone() {
        assertEquals("*** order-12", withPassword("order-1").hide("order-1 order-12"));
    }

    @Test
    void jsonKeepsItsStructureItsNumbersAndItsIdentifiers() throws Exception {
        String json = """
            {"type":"Send-3rror","Send-3rror":1234567890123,"id":"1234567890123",\
            "lines":["a Send-3rror","b\\"1234567890123\\\\"],"text":"x\\",\\"y9z8 \\u001b"}\
            """;
        Secrets secrets =
                ProgramSecrets.in(List.of("password=Send-3rror", "token=1234567890123", "secret=x\",\"y9z8"), Map.of());

        assertEquals(
                Map.of(
                        "type", "Send-3rror",
                        "Send-3rror", 1234567890123L,
                        "id", "1234567890123",
                        "lines", List.of("a ***", "b\"***\\"),
                        "text", "*** \033"),
                JSON.std.mapFrom(secrets.hideInJson(json)));
    }

    @Test
    void aBrokersJaasUsersAreSecretButTheRestOfTheSettingIsNot() {
        String setting = "listener.name.a.plain.sasl.jaas.config=org.x.PlainLoginModule required username=\"svc-01\""
                + " user_admin=\"%s\" user_bob=%s;";
        String typed = setting.formatted("ab\\\"c&d-1", "hunt3r2");

        Secrets secrets = ProgramSecrets.in(List.of("--broker-property", typed), Map.of());
        assertEquals(setting.formatted("***", "***"), secrets.hideInOwnText(typed));
    }

    @Test
    void everyUnusualWordOfAMalformedJaasSettingIsSecret() {
        Secrets secrets =
                ProgramSecrets.in(List.of("sasl.jaas.config=a.PlainLoginModule required password=b c7d8e9"), Map.of());

        assertEquals("No value for key '***'", secrets.hideInOwnText("No value for key 'c7d8e9'"));
    }

    @Test
    void aNameStaysVisibleEvenIfItLooksLikeASecret() {
        String topic = "8f3a9c2b7d1e4f60a1b2c3d4";
        Secrets secrets = ProgramSecrets.in(List.of(topic, "password=orders-v2", "token=Other-42"), Map.of());
        secrets.typedNames.addAll(List.of(topic, "orders-v2"));

        assertEquals(topic + " orders-v2 ***", secrets.hideInOwnText(topic + " orders-v2 Other-42"));
        assertEquals("password=***", secrets.hideInOwnText("password=orders-v2"));
    }

    @Test
    void aSettingThatOnlyLooksSecretDamagesNoMessage(@TempDir Path directory) {
        Secrets secrets = ProgramSecrets.in(
                List.of("sasl.oauthbearer.scope=orders-service", "password=kafka01-secret"),
                Map.of("AUTH_DOMAIN", "example.com", "PROJECT_KEY", "my-shop", "CREDENTIALS", directory.toString()));
        String message = "kafka01 at b1.example.com has the group orders-service of my-shop in " + directory;

        assertEquals(message, secrets.hideInOwnText(message));
    }

    @Test
    void aQuotedPasswordMayLookLikeAVariable() {
        Secrets secrets =
                ProgramSecrets.in(List.of("--kill-command", "PASSWORD='$ECRET_1' TOKEN=$OTHER tool"), Map.of());

        assertEquals("*** $OTHER", secrets.hideInOwnText("$ECRET_1 $OTHER"));
    }

    @Test
    void aPlainWordIsMaskedAtTheEndOfALongJaasSetting() {
        String setting = "a.jaas.config=a.PlainLoginModule required" + " option=\"x\"".repeat(50) + " user_bob=\"%s\";";
        Secrets secrets = ProgramSecrets.in(List.of(setting.formatted("bobsecret")), Map.of());

        assertEquals(setting.formatted("***"), secrets.hideInOwnText(setting.formatted("bobsecret")));
    }

    @Test
    void aLongGapInALineDoesNotOverflowTheStack() {
        String line = "correct" + " ".repeat(100_000) + "answer";

        assertEquals(line, withPassword("correct horse").hideInOwnText(line));
    }

    @Test
    void aStepMasksTheSecretsOfItsCommandsFile(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("client.properties"), "ssl.key.password=hunt3r2\n");
        Path events = directory.resolve("events.jsonl");
        StringWriter err = new StringWriter();
        Cli.Common command = Connection.of(
                "lab",
                new PrintWriter(err),
                event -> {},
                List.of("--bootstrap-server=127.0.0.1:1", "--command-config=" + file, "--events=" + events));
        Cli.Common step = command.forStep("perf", new PrintWriter(err), event -> {});
        step.clients();

        step.say("a hunt3r2");
        command.err.printf("b %s%n", "hunt3r2");
        command.emit("note", "text", "c hunt3r2");

        assertEquals(List.of("a ***", "b ***"), err.toString().lines().toList());
        assertEquals("c ***", JSON.std.mapFrom(Files.readString(events)).get("text"));
    }
}
